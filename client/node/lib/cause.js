// Why a process does not lead yet.
'use strict';

const { SILENCE, lacksDescriptor } = require('./http');

const NO_DAEMON = 'no_daemon';
const QUIET_NS = 60e9; // Most causes pass sooner, as at the start of a mesh.
const QUIET_AFTER_JOIN_NS = 5e9; // A daemon that has just started has not heard its peers yet.
const LONGEST_GAP_NS = 1e9; // A busy lock is free for a moment between two holders, and still counts as held.

// The word for `error.reason` that this line names.
function wordOf({ event, reason }) {
  const isCause = event === 'pending' ? reason !== 'not_leading' : ['limit', 'paused'].includes(reason);
  return isCause ? reason : '';
}

// The error that ends one session of a wait, with the word for `error.reason`.
const causeError = (reason, text) => Object.assign(new Error(text), { reason });

// Each answer of a daemon gives a word. After another error no daemon was found or the connection has ended, unless the
// process could not even open a connection.
const reasonOf = (error) => error.reason ?? (lacksDescriptor(error) ? '' : NO_DAEMON);

// Follows the lines of one stream. The daemon sends one every second, so this needs no timer.
class Cause {
  constructor(isJob, waitsSince, complain, isLock = false) {
    Object.assign(this, { isJob, complain });
    this.quietUntil = waitsSince + QUIET_NS;
    this.text = 'the daemon does not answer'; // Empty if the daemon names nothing that is wrong.
    this.goal = isLock ? 'for the lock' : 'to lead';
    this.logged = '';
    this.named = { word: '', endsAt: Infinity }; // The last cause that the daemon has named.
    this.heardAt = -Infinity;
  }

  // The cause that stands now.
  word(now) {
    return now < this.named.endsAt ? this.named.word : '';
  }

  // Takes a line that names a cause or ends one.
  name(line, now) {
    const word = wordOf(line);
    if (word || line.event === 'lost' || this.named.word !== 'held') this.named = { word, endsAt: Infinity };
    else this.named.endsAt = Math.min(this.named.endsAt, now + LONGEST_GAP_NS);
  }

  // The error of a call that has given up for `word`. Without a word, the cause may have arrived since then. The last
  // word of a daemon that hangs is out of date.
  failure(word, now) {
    return causeError(now - this.heardAt >= 1e6 * SILENCE ? NO_DAEMON : word || this.word(now), this.text);
  }

  hear({ event, reason, text, circle }, now) {
    this.heardAt = now;
    if (['pending', 'granted', 'lost'].includes(event)) this.name({ event, reason }, now);
    if (event === 'lost' && this.word(now)) this.text = text; // A call may give up in the moment of this refusal.
    if (event === 'pending') this.text = this.isJob || circle || !['not_leading', 'held'].includes(reason) ? text : '';
    if (event === 'joined' || event === 'granted') this.text = '';
    if (event === 'joined') this.quietUntil = Math.max(this.quietUntil, now + QUIET_AFTER_JOIN_NS);
    if (circle) this.quietUntil = now;
    // A job is silent until it gives up, because cron mails each line.
    if (event === 'lost' || this.text === this.logged || this.isJob || now < this.quietUntil) return;
    this.logged = this.text;
    this.complain(this.text ? `waiting ${this.goal}: ${this.text}` : 'the cause of the wait has ended');
  }
}

module.exports = { Cause, causeError, reasonOf, wordOf };
