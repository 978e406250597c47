// When a call gives up its wait, and what it says then.
'use strict';

const { RETRY_AFTER } = require('./http');
const { LONGEST_TIMER } = require('./options');
const { monotonicNs } = require('./platform');

// Milliseconds.
const LATE_NEWS = 200; // A host may hear so late that another host has released a lock.
const LEAST_WAIT = 1000; // A free lock may need an election.
const TRY_WAIT = 5000; // The same for a try-lock.
const LONGEST_PAUSE = 2000;
const DEFAULT_WAIT = 60000;

// One wait of lead() or once(), through all its sessions.
class Wait {
  constructor(timeout = Infinity) {
    this.timeout = timeout;
    this.check();
    this.since = monotonicNs();
  }

  check() {
    if (!(this.timeout > 0)) throw new RangeError('timeout must be a positive number of milliseconds');
  }

  waited() {
    return (monotonicNs() - this.since) / 1e6;
  }

  // How long the call waits in all, for what it knows now.
  limit() {
    return this.timeout;
  }

  // Calls `onEnd` when the time is over. Without that function, it stops watching.
  watch(onEnd) {
    this.onEnd = onEnd;
    clearTimeout(this.timer);
    const left = this.limit() - this.waited();
    if (onEnd && left <= LONGEST_TIMER) this.timer = setTimeout(onEnd, Math.max(0, Math.ceil(left)));
  }

  // Takes each line of the daemon.
  hear() {}

  // Takes the error that has ended a session, and returns the one for pauser().
  judge(error) {
    return error;
  }

  // `cause` has ended the last session. If that `wasOpen` to the end, it is what the session has waited for.
  complaint(cause) {
    return `this process did not lead within ${this.timeout} ms${cause && `: ${cause}`}`;
  }
}

// The wait of a job whose caller has set no timeout. It begins anew while the daemon says that it stops.
class DefaultWait extends Wait {
  constructor() {
    super(DEFAULT_WAIT);
  }

  hear({ wait_up_to_s: longest }) {
    if (!longest) return;
    this.timeout = Math.max(DEFAULT_WAIT, Math.min(1000 * longest, Math.round(this.waited()) + DEFAULT_WAIT));
    this.watch(this.onEnd);
  }
}

// A short timeout holds only while the daemon names an obstacle, so that a call does not miss a free lock.
class LockWait extends Wait {
  constructor(timeout) {
    super(timeout);
    this.isHindered = false;
    this.firstHinderedAfter = Infinity;
    this.lastObstacle = '';
  }

  check() {
    if (!(typeof this.timeout === 'number' && this.timeout >= 0)) {
      throw new RangeError('timeout must be a number of milliseconds, or 0 for a try-lock');
    }
  }

  limit() {
    if (this.isHindered) return Math.max(this.timeout, this.firstHinderedAfter + LATE_NEWS);
    return this.timeout ? Math.max(this.timeout, LEAST_WAIT) : TRY_WAIT;
  }

  hear({ event, reason, text }) {
    const isLimit = event === 'lost' && reason === 'limit'; // The lock may be free, so a try-lock goes on.
    if (!isLimit && !['joined', 'pending', 'granted'].includes(event)) return;
    this.isHindered = event === 'pending' && reason !== 'not_leading';
    if (this.isHindered || isLimit) this.lastObstacle = text;
    if (this.isHindered) this.firstHinderedAfter = Math.min(this.firstHinderedAfter, this.waited());
    this.watch(this.onEnd);
  }

  // Thousands of calls may wait at a limit of the daemon.
  judge(error) {
    if (error.reason !== 'limit') return error;
    const pause = Math.min(Math.max(this.waited() / 2, RETRY_AFTER), LONGEST_PAUSE);
    return Object.assign(error, { pause, isOrdinary: true });
  }

  complaint(cause, wasOpen, reason) {
    const when = this.timeout ? `within ${this.timeout} ms` : 'at this try';
    const why = (wasOpen && reason && this.lastObstacle) || cause;
    return `this call did not get the lock ${when}${why && `: ${why}`}`;
  }
}

module.exports = { DefaultWait, LockWait, Wait };
