// Why a process does not lead yet.
'use strict';

const QUIET_NS = 60e9; // Most causes pass sooner, as at the start of a mesh.
const QUIET_AFTER_JOIN_NS = 5e9; // A daemon that has just started has not heard its peers yet.

// Follows the lines of one stream. The daemon sends one every second, so this needs no timer.
class Cause {
  constructor(isJob, waitsSince, complain, isLock = false) {
    Object.assign(this, { isJob, complain });
    this.quietUntil = waitsSince + QUIET_NS;
    this.text = 'the daemon does not answer'; // Empty if the daemon names nothing that is wrong.
    this.goal = isLock ? 'for the lock' : 'to lead';
    this.logged = '';
  }

  hear({ event, reason, text }, now) {
    if (event === 'pending') this.text = this.isJob || !['not_leading', 'held'].includes(reason) ? text : '';
    if (event === 'joined' || event === 'granted') this.text = '';
    if (event === 'joined') this.quietUntil = Math.max(this.quietUntil, now + QUIET_AFTER_JOIN_NS);
    // A job is silent until it gives up, because cron mails each line.
    if (event === 'lost' || this.text === this.logged || this.isJob || now < this.quietUntil) return;
    this.logged = this.text;
    this.complain(this.text ? `waiting ${this.goal}: ${this.text}` : 'the cause of the wait has ended');
  }
}

module.exports = { Cause };
