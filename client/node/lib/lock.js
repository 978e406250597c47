// Runs a function in one place at a time.
'use strict';

const { setImmediate: nextTurn } = require('node:timers/promises');
const { BellwetherError } = require('./error');
const { warn } = require('./http');
const { campaign, release } = require('./lead');
const { Nest } = require('./nesting');
const { check, promisesOf } = require('./options');
const { hasOwnError } = require('./outcome');
const { LockWait } = require('./wait');

async function lock(name, work, options = {}) {
  if (typeof name !== 'string' || typeof work !== 'function') {
    throw new TypeError('write lock(name, work, options), with a name such as "migrate" and a function');
  }
  check('lock', name, options);
  const wishes = { lock: 1, ...promisesOf(options) };
  const nest = new Nest();
  const wait = new LockWait(options.timeout);
  if (nest.outermost) await nextTurn(); // A call that the holder only starts as its last act is no inner one.
  const marks = () => nest.marks(wait.timeout === Infinity);
  const session = await campaign(name, { ...options, priority: undefined }, wishes, { wait, marks });
  if (!session) throw options.signal.reason;
  let value;
  const result = await session.hold(async (leadership) => {
    value = await nest.runAsHolder(name, work, leadership);
  }, options, (text) => warn(name, options, text));
  const isReleased = await release(session, result, options);
  const { ended, error } = result;
  if (hasOwnError(result, options)) throw error;
  if (ended || !isReleased) {
    const why = ended ? ended.code : 'the daemon did not take it back';
    throw new BellwetherError('interrupted', `the lock was lost while the work ran: ${why}`);
  }
  return value;
}

module.exports = { lock };
