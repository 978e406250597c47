// The deadline of one token.
'use strict';

const os = require('node:os');
const { BellwetherError } = require('./error');

const monotonicNs = () => Number(process.hrtime.bigint());

// The milliseconds until a tenth of the lease before the deadline of this line, so that the work has time to notice.
// The exact clock stands still while the host sleeps. The uptime goes on, but is coarse. So both are asked.
function timeLeftOf(line) {
  const left = Math.min(line.monotonic_valid_until_ns - monotonicNs(), line.valid_until_ns - os.uptime() * 1e9);
  return Math.max(0, left - (line.valid_until_ns - line.clock_ns) / 10) / 1e6;
}

class Lease {
  constructor(grant) {
    this.token = grant.token;
    this.ending = new AbortController();
    this.extend(grant);
  }

  extend(line) {
    this.line = line;
    clearTimeout(this.expiry);
    this.expiry = setTimeout(() => this.end('expired'), this.timeLeft());
  }

  // No step may begin. One that has begun may go on until the deadline.
  end(reason) {
    this.ending.abort(new BellwetherError(reason, `the leadership has ended: ${reason}`));
  }

  // No step may go on, either.
  drop(reason) {
    this.line = null;
    clearTimeout(this.expiry);
    this.end(reason);
  }

  timeLeft() {
    return this.line ? timeLeftOf(this.line) : 0;
  }

  mayAct() {
    if (this.timeLeft() === 0) this.end('expired');
    return !this.ending.signal.aborted;
  }
}

module.exports = { Lease, monotonicNs, timeLeftOf };
