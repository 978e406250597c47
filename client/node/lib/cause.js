// Why a process does not lead yet.
'use strict';

const QUIET_NS = 60e9; // Most causes pass sooner, as at the start of a mesh.

// Follows the lines of one stream. The daemon sends one every second, so this needs no timer.
class Cause {
  constructor(isJob, waitsSince, complain, isLock = false) {
    Object.assign(this, { isJob, waitsSince, complain });
    this.text = 'the daemon does not answer'; // Empty if the daemon names nothing that is wrong.
    this.goal = isLock ? 'for the lock' : 'to lead';
    this.logged = '';
  }

  hear({ event, reason, text }, now) {
    if (event === 'pending') this.text = this.isJob || !['not_leading', 'held'].includes(reason) ? text : '';
    if (event === 'joined' || event === 'granted') this.text = '';
    // A job is silent until it gives up, because cron mails each line.
    if (event === 'lost' || this.text === this.logged || this.isJob || now < this.waitsSince + QUIET_NS) return;
    this.logged = this.text;
    this.complain(this.text ? `waiting ${this.goal}: ${this.text}` : 'the cause of the wait has ended');
  }
}

module.exports = { Cause };
