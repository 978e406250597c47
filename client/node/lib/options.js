// Checks the options of a call.
'use strict';

const { warn } = require('./http');

const LONGEST_TIMER = 2 ** 31 - 1; // Milliseconds. A longer one would fire at once.

const OF_ALL = ['runDir', 'signal', 'log'];
const OF_WORK = [...OF_ALL, 'metadata', 'forks', 'grace', 'stuckAfter', 'exitWhenStuck'];
const OF_SINGLE = [...OF_WORK, 'priority', 'timeout'];
const KNOWN = {
  lead: [...OF_SINGLE, 'releaseOnError'], leadShards: [...OF_WORK, 'releaseOnError'],
  lock: [...OF_WORK, 'timeout', 'releaseOnError'],
  once: [...OF_SINGLE, 'at', 'timeZone', 'makeUp', 'again'],
  leader: OF_ALL, owner: [...OF_ALL, 'wait'], watch: OF_ALL,
};
const OF_ANY = new Set(Object.values(KNOWN).flat());
const warned = new Set();

// A program may pass one object to all its calls, so only the calls that lead warn of the options of other calls.
function check(call, election, options) {
  const known = KNOWN[call];
  const leads = known.includes('stuckAfter');
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined || known.includes(name) || (!leads && OF_ANY.has(name))) continue;
    const text = `${call}() ignores the option ${name}: it knows ${known.join(', ')}`;
    if (!warned.has(text)) warn(election, options, text);
    warned.add(text);
  }
  if (leads) checkPace(options);
}

function checkPace({ grace = 0, stuckAfter, exitWhenStuck, releaseOnError, forks }) {
  if (releaseOnError && forks) {
    throw new TypeError('releaseOnError cannot be used with forks, because child processes outlive an exception: ' +
      'leave releaseOnError out');
  }
  if (!(Number.isFinite(grace) && grace >= 0)) {
    throw new RangeError('grace must be a finite number of milliseconds, 0 or more');
  }
  if (stuckAfter !== undefined && !(typeof stuckAfter === 'number' && stuckAfter > 0)) {
    throw new RangeError('stuckAfter must be a positive number of milliseconds');
  }
  if (exitWhenStuck && stuckAfter === undefined) {
    throw new TypeError('exitWhenStuck needs stuckAfter, which says when the work is stuck');
  }
}

// The parameters that a service, a job and a set of shards have in common.
const wishesOf = ({ forks, grace }) => ({ forks: forks ? 1 : 0, ...(grace && { grace_ms: Math.ceil(grace) }) });

// Those with which a service, a lock or a set says what it reports of each run.
const promisesOf = ({ stuckAfter }) => ({ reports_end: 1, ...(Number.isFinite(stuckAfter) && { reports_start: 1 }) });

module.exports = { LONGEST_TIMER, check, promisesOf, wishesOf };
