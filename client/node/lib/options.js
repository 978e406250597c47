// Checks the options of a call.
'use strict';

const { warn } = require('./http');

const LONGEST_TIMER = 2 ** 31 - 1; // Milliseconds. A longer one would fire at once.

const OF_ALL = ['runDir', 'signal', 'log'];
const OF_SHARDS = [...OF_ALL, 'metadata', 'forks', 'stuckAfter'];
const OF_LEAD = [...OF_SHARDS, 'priority', 'timeout'];
const KNOWN = {
  lead: OF_LEAD, once: [...OF_LEAD, 'at', 'timeZone'], leadShards: OF_SHARDS,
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
  const { stuckAfter = Infinity } = options;
  if (leads && !(typeof stuckAfter === 'number' && stuckAfter > 0)) {
    throw new RangeError('stuckAfter must be a positive number of milliseconds');
  }
}

module.exports = { LONGEST_TIMER, check };
