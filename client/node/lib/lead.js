// Leads through the daemon of this host.
'use strict';

const { BellwetherError } = require('./error');
const { find } = require('./find');
const { onAbort, pauser, warn } = require('./http');
const { LONGEST_TIMER, check, promisesOf, wishesOf } = require('./options');
const { CLEAN_STOP, FAILED, isStopped, mayGoOn } = require('./outcome');
const { Session, requestOf } = require('./session');

// Opens one session after the other, and returns the first that leads; or null after `options.signal`.
async function campaign(election, options, wishes) {
  const { priority, runDir, signal, timeout = Infinity } = options;
  if (!(timeout > 0)) throw new RangeError('timeout must be a positive number of milliseconds');
  const query = new URLSearchParams({ ...wishes, ...wishesOf(options) });
  if (priority !== undefined) query.set('priority', priority);
  const request = requestOf(election, query, options);

  const waiting = new AbortController();
  const pause = pauser(election, options, waiting.signal);
  const forget = onAbort(signal, () => waiting.abort());
  const timer = timeout <= LONGEST_TIMER ? setTimeout(() => waiting.abort(), timeout) : undefined;
  let obstacle = '';
  try {
    while (!waiting.signal.aborted) {
      try {
        const session = new Session(await find(runDir), request);
        await session.awaitGrant(waiting.signal, signal);
        return session;
      } catch (error) {
        if (error instanceof BellwetherError) throw error;
        obstacle = error.message;
        await pause(error);
      }
    }
  } finally {
    clearTimeout(timer);
    forget();
  }
  if (signal && signal.aborted) return null;
  throw new BellwetherError('timeout', `this process did not lead within ${timeout} ms${obstacle && `: ${obstacle}`}`);
}

// Work that had to stop has not failed.
function outcomeOf({ ended, failed }, session, { signal }) {
  if (!ended) return failed ? FAILED : undefined;
  return ended.code === 'cancelled' && isStopped(signal) && session.reportsEnd ? CLEAN_STOP : undefined;
}

async function lead(election, work, options = {}) {
  if (typeof work !== 'function') throw new TypeError('write lead(election, work, options), with a function as work');
  check('lead', election, options);
  const complain = (text) => warn(election, options, text);
  for (;;) {
    const session = await campaign(election, options, promisesOf(options));
    if (!session) return;
    const result = await session.hold(work, options, complain);
    const { ended, failed, error, isStuck } = result;
    const outcome = outcomeOf(result, session, options);
    if (!isStuck) await (mayGoOn(result, options) ? session.reportEnd(outcome) : session.report('stopped', outcome));
    session.close();
    if (failed && !ended) throw error;
    if (failed) complain(`the work failed after its leadership had ended (${ended.code}): ${error}`);
    if (!ended) return;
  }
}

module.exports = { campaign, lead };
