// Leads through the daemon of this host.
'use strict';

const { reasonOf } = require('./cause');
const { BellwetherError } = require('./error');
const { find } = require('./find');
const { onAbort, pauser, warn } = require('./http');
const { check, promisesOf, wishesOf } = require('./options');
const { CLEAN_STOP, FAILED, isStopped, mayGoOn } = require('./outcome');
const { Session, requestOf } = require('./session');
const { Wait } = require('./wait');

// Opens one session after the other, and returns the first that leads; or null after `options.signal`.
// `marks` gives the further headers of a session. An older daemon would refuse a parameter that it does not know.
async function campaign(election, options, wishes, { wait = new Wait(options.timeout), marks = () => ({}) } = {}) {
  const { priority, runDir, signal } = options;
  const query = new URLSearchParams({ ...wishes, ...wishesOf(options) });
  if (priority !== undefined) query.set('priority', priority);
  const request = { ...requestOf(election, query, options), onLine: (line) => wait.hear(line) };

  const waiting = new AbortController();
  const pause = pauser(election, options, waiting.signal);
  const forget = onAbort(signal, () => waiting.abort());
  wait.watch(() => waiting.abort());
  let complaint, reason;
  try {
    while (!waiting.signal.aborted) {
      try {
        const session = new Session(await find(runDir), { ...request, headers: { ...request.headers, ...marks() } });
        await session.awaitGrant(waiting.signal, signal);
        return session;
      } catch (error) {
        if (error instanceof BellwetherError) throw error;
        reason = reasonOf(error);
        complaint = wait.complaint(error.message, waiting.signal.aborted, reason);
        await pause(wait.judge(error));
      }
    }
  } finally {
    wait.watch(undefined);
    forget();
  }
  if (signal?.aborted) return null;
  throw Object.assign(new BellwetherError('timeout', complaint), { reason });
}

// Work that had to stop has not failed.
function outcomeOf({ ended, failed }, { signal }) {
  if (!ended) return failed ? FAILED : undefined;
  return ended.code === 'cancelled' && isStopped(signal) ? CLEAN_STOP : undefined;
}

// Reports the result of Session.hold(), and ends the session. Returns whether the daemon has accepted a `stopped`.
async function release(session, result, options) {
  const outcome = outcomeOf(result, options);
  const isAccepted = !result.isStuck &&
    await (mayGoOn(result, options) ? session.reportEnd(outcome) : session.report('stopped', outcome));
  session.close();
  return Boolean(isAccepted);
}

async function lead(election, work, options = {}) {
  if (typeof work !== 'function') throw new TypeError('write lead(election, work, options), with a function as work');
  check('lead', election, options);
  const complain = (text) => warn(election, options, text);
  for (;;) {
    const session = await campaign(election, options, promisesOf(options), { marks: () => ({ Service: 1 }) });
    if (!session) return;
    const result = await session.hold(work, options, complain);
    await release(session, result, options);
    const { ended, failed, error } = result;
    if (failed && !ended) throw error;
    if (failed) complain(`the work failed after its leadership had ended (${ended.code}): ${error}`);
    if (!ended) return;
  }
}

module.exports = { campaign, lead, release };
