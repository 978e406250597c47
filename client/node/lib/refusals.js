// What every daemon refuses, and which of its refusals are final, so that the fake node does the same.
'use strict';

const NAME_RULE = 'the name of an election has 1 to 64 of [a-zA-Z0-9_-]';
const SET_RULE = 'the name of a set of shards may have 60 characters';
const PERIOD_RULE = 'once_per must divide an hour (1s, 90s, 15m, 1h), divide a day (2h, 12h), or be 1 to 7 whole ' +
  'days (1d, 7d): take the longest one that is not above the shortest gap between two calls';
const METADATA_RULE = 'the body is the metadata: one JSON object without fractions';
const FINAL_REASONS = new Set(['exists', 'node_stands', 'observer', 'forbidden', 'bad_request', 'overlap', 'clock',
  'interrupted', 'other_command', 'running', 'no_run', 'ambiguous', 'done', 'unable', 'succeeded', 'not_known',
  'not_past', 'deadlock']);

const SECOND = 1e9; // Nanoseconds.
const HOUR = 3600 * SECOND;
const DAY = 24 * HOUR;
const UNITS = new Map([
  [7 * DAY, 'w week weeks'], [DAY, 'd day days'], [HOUR, 'h hr hrs hour hours'],
  [60 * SECOND, 'm min mins minute minutes'], [SECOND, 's sec secs second seconds'],
  [1e6, 'ms msec'], [1e3, 'us usec \u00b5s \u03bcs'], [1, 'ns nsec'],
].flatMap(([length, names]) => names.split(' ').map((name) => [name, length])));

// Reads whole seconds, or numbers with falling units, such as "1m30s" or "1.5 min". Returns 0 for other text.
function nanosecondsOf(text) {
  if (/^\d+$/.test(text)) return Number(text) * SECOND;
  let [total, unit] = [0, Infinity];
  for (const [, whole, fraction = '', name] of text.matchAll(/(?=.)(\d*)(?:\.(\d*))? *([^ .\d]*) */gs)) {
    if (whole + fraction === '' || !(UNITS.get(name) < unit)) return 0;
    unit = UNITS.get(name);
    total += Number(BigInt(whole + fraction) * BigInt(unit) / 10n ** BigInt(fraction.length));
  }
  return total;
}

function isPeriod(length) {
  if (length <= 0 || length > 7 * DAY || length % SECOND !== 0) return false;
  return length <= HOUR ? HOUR % length === 0 : DAY % length === 0 || length % DAY === 0;
}

function refusalOf(name, query, metadata) {
  const bad = (error) => ({ status: 400, code: 'bad_request', error });
  // No name means the election "default".
  if (!/^[a-zA-Z0-9_-]{0,64}$/.test(name)) return { status: 404, code: 'bad_name', error: NAME_RULE };
  if ('shards' in query && name.length > 60) return bad(SET_RULE);
  if ('once_per' in query && !isPeriod(nanosecondsOf(query.once_per))) return bad(PERIOD_RULE);
  if (/\d[.eE]/.test(metadata.replace(/"(\\.|[^"\\])*"/g, ''))) return bad(METADATA_RULE);
  return undefined;
}

module.exports = { FINAL_REASONS, NAME_RULE, refusalOf };
