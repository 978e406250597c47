// One session with the daemon, which serves one leadership: the requests of docs/http.md, "Lead".
'use strict';

const { setImmediate: nextTurn, setTimeout: sleep } = require('node:timers/promises');
const { Cause, causeError, wordOf } = require('./cause');
const { BellwetherError } = require('./error');
const { RETRY_AFTER, ask, askForLine, lacksDescriptor, later, onAbort, pathOf, post, warn } = require('./http');
const { Lease, spanOf, timeLeftOf, uptimeDeadlineOf } = require('./lease');
const { CLEAN_STOP, STUCK, isStopped } = require('./outcome');
const { clockError, monotonicNs } = require('./platform');

// A daemon up to 0.4.0 does not send `final` with `lost`. These of its reasons are final.
const FINAL = new Set(['node_stands', 'observer', 'forbidden', 'exists', 'bad_request', 'clock', 'done', 'overlap',
  'other_command']);
const NO_JOBS = 'this daemon is too old for this call of a job: upgrade bellwetherd';
const NO_SHARDS = 'this daemon is too old for shards: upgrade bellwetherd to 0.3.0 or later';
const NO_LOCKS = 'this daemon is too old for a lock: upgrade bellwetherd';
const NO_GRACE = 'this daemon is too old for a grace: upgrade bellwetherd';
const LATE = 'each deadline has passed when it arrives, so this process gives up the lead: its clock is ahead of the ' +
  'daemon\'s (run both on one kernel and in one time namespace), or this host is too slow for the lease';
const REVOKED = 'the leadership was revoked before the work could begin';
const LONGEST_SHORTAGE_NS = 5e9; // The last report of a job or a lock waits so long at most for a free descriptor.
const LONGEST_JOIN = 1000; // A call that gives up waits so many ms at most for the secret that its last report needs.

const refusalOf = ({ event, reason, code = reason, text, final = FINAL.has(reason) }) =>
  (final ? new BellwetherError(code, text) : causeError(wordOf({ event, reason }), text));
const tooOld = (text) => Object.assign(new BellwetherError('bad_request', text), { isOfOldDaemon: true });

// One request serves all sessions of one wait.
const requestOf = (election, query, options) => ({
  election, path: pathOf('/lead/', election), query, body: JSON.stringify(options.metadata), since: monotonicNs(),
  complain: (text) => warn(election, options, text),
});

// A daemon up to 0.4.0 takes no grace, and waits for the handover_timeout of its file.
async function checkGrace(address, election, grace, signal) {
  const mesh = await askForLine(address, 'GET', '/mesh', signal).catch((error) => {
    throw new Error(`the daemon does not tell its handover_timeout now: ${error.message}`);
  });
  const timeouts = new Map(JSON.parse(mesh).status.elections.map((each) => [each.name, each.handover_timeout_ms]));
  const timeout = timeouts.get(election) || timeouts.get('default');
  if (!timeout) throw new BellwetherError('bad_request', NO_GRACE);
  if (grace >= timeout - 1000) {
    throw new BellwetherError('bad_request', 'the grace must be more than 1 s below handover_timeout, which is ' +
      `${timeout} ms, or a hand-over never succeeds; raise that in the file, or upgrade the daemon`);
  }
}

async function* linesOf(address, request, signal) {
  const { election, path, query, body } = request;
  const without = (...unknown) => new URLSearchParams([...query].filter(([name]) => !unknown.includes(name)));
  const join = (wishes) => ask(address, 'POST', `${path}?${wishes}`, { body, signal });
  try {
    yield* join(query);
  } catch (error) {
    if (query.has('lock')) throw error; // A daemon that knows locks knows all the parameters below.
    // A daemon up to 0.6.0 takes no such reports. One up to 0.5.0 counts days at the offset of the call.
    if (error.isOfOldDaemon && (query.has('reports_end') || query.has('time_form'))) {
      yield* linesOf(address, { ...request, query: without('reports_end', 'reports_start', 'time_form') }, signal);
      return;
    }
    if (!error.isOfOldDaemon || !query.has('grace_ms')) throw error;
    await checkGrace(address, election, Number(query.get('grace_ms')), signal);
    yield* join(without('grace_ms'));
  }
}

class Session {
  constructor(address, request) {
    const { election, path, query, since, complain, onLine = () => {} } = request;
    Object.assign(this, { address, election, path, query, onLine });
    this.wantsSlot = query.has('once_per');
    this.wantsShards = query.has('shards');
    this.wantsLock = query.has('lock');
    this.closing = new AbortController();
    this.lines = linesOf(address, request, this.closing.signal);
    this.joined = {};
    this.token = 0; // The newest: the daemon grants another one if the work is slow to stop.
    this.cause = new Cause(this.wantsSlot, since, complain, this.wantsLock);
    this.isLost = false;
    this.lateSince = Infinity;
    this.answer = new Promise((resolve) => { // It resolves when the secret is known, or is not worth waiting for.
      const timer = setTimeout(resolve, LONGEST_JOIN);
      this.noteAnswer = () => resolve(clearTimeout(timer));
    });
  }

  // Whether this process has promised that, and the daemon offers it.
  get reportsEnd() {
    return Boolean(this.joined.reports) && this.query.has('reports_end');
  }

  get reportsStart() {
    return this.reportsEnd && this.query.has('reports_start');
  }

  close() {
    this.noteAnswer();
    this.closing.abort();
  }

  async nextEvent() {
    const { value } = await this.lines.next().catch((error) => {
      this.noteAnswer();
      const lack = (this.wantsSlot && NO_JOBS) || (this.wantsShards && NO_SHARDS) || (this.wantsLock && NO_LOCKS);
      throw error.isOfOldDaemon && lack ? tooOld(lack) : error;
    });
    this.noteAnswer();
    const heard = JSON.parse(value);
    this.cause.hear(heard, monotonicNs());
    this.onLine(heard);
    if (heard.event === 'joined') this.joined = heard;
    if (heard.slot) this.slot = heard.slot; // Also with a grant, if the daemon has chosen it.
    if (heard.event === 'granted') this.token = heard.token;
    if (heard.event === 'lost') this.isLost = true;
    if (heard.valid_until_ns !== undefined) {
      heard.uptimeDeadline = uptimeDeadlineOf(heard);
      this.checkClock(heard);
    }
    return heard;
  }

  checkClock(line) {
    const now = monotonicNs();
    if (now < line.monotonic_clock_ns) throw clockError();
    if (timeLeftOf(line) > 0) {
      this.lateSince = Infinity;
    } else if (now - this.lateSince > 1e6 * spanOf(line)) { // Lines that have waited for a pause are read faster.
      throw Object.assign(later(LATE), { reason: '' });
    } else {
      this.lateSince = Math.min(this.lateSince, now);
    }
  }

  // Waits for a deadline that leaves time to work. After `signal`, the error says what it waited for.
  async awaitGrant(signal, signalOfProgram) {
    let forget;
    try {
      const grant = await new Promise((resolve, reject) => {
        forget = onAbort(signal, () => this.answer.then(reject)); // The stream must stay open for the last report.
        this.readUntilGrant().then(resolve, reject);
      });
      if (this.wantsLock) { // Its work runs only once, so a revoke that has arrived must come first.
        this.lease = new Lease(grant);
        this.following = this.follow();
      }
      await nextTurn(); // The handler of a signal that came together with the grant runs first.
      signal.throwIfAborted();
      if (!this.wantsLock) this.lease = new Lease(grant);
      else if (!this.lease.checkClock()) throw causeError('', REVOKED);
    } catch (error) {
      if (this.lease) this.lease.drop('left');
      const word = this.cause.word(monotonicNs()); // The lines that follow the last report may end this cause.
      const isFree = await this.decline(this.reportsEnd && isStopped(signalOfProgram));
      this.close();
      if (this.wantsSlot && !isFree) {
        const why = signal.aborted ? 'the call has ended' : error;
        throw new BellwetherError('interrupted', `this process has claimed the slot, but could not begin: ${why}`);
      }
      throw signal.aborted && !(error instanceof BellwetherError) ? this.cause.failure(word, monotonicNs()) : error;
    } finally {
      forget();
    }
  }

  async readUntilGrant() {
    for (;;) {
      const heard = await this.nextEvent();
      if (heard.event === 'joined' && this.wantsSlot && !heard.slot) throw tooOld(NO_JOBS);
      if (heard.event === 'joined' && this.wantsLock && !heard.lock) throw tooOld(NO_LOCKS);
      if (heard.event === 'revoke') throw causeError('', REVOKED);
      if (heard.event === 'lost') throw refusalOf(heard);
      if (['granted', 'extended'].includes(heard.event) && timeLeftOf(heard) > 0) return heard;
    }
  }

  // Runs the work, as Lease.run() does. If the result `isStuck`, the daemon has been told.
  async hold(work, options, complain) {
    const { lease } = this;
    const forget = onAbort(options.signal, () => lease.askToStop('cancelled'));
    if (!this.wantsLock) this.follow();
    if (this.reportsStart) lease.onFirstSign = () => this.deliver('/started', { token: lease.token });
    let reported;
    lease.watch(this.election, options, (why) => {
      complain(`giving up the leadership: ${why}`);
      reported = Promise.all([this.reportEnd(STUCK), sleep(lease.untilReport())])
        .then(() => this.report('stopped', STUCK)).then(() => this.close());
    });
    const confirm = () => {
      forget(); // The work is over, so the signal of the program can no longer cut it short.
      return lease.confirm(this.following);
    };
    const result = await lease.run(work, this.wantsLock && confirm).finally(forget);
    if (result.lateness) complain(`the work ${result.lateness}`);
    await reported;
    return { ...result, isStuck: lease.isStuck };
  }

  // Goes on reading after the end of the leadership, so that the daemon waits for the work to settle.
  async follow() {
    const { lease } = this;
    try {
      for (;;) {
        const heard = await this.nextEvent();
        if (heard.event === 'extended' && heard.token === lease.token) lease.extend(heard);
        else if (heard.valid_until_ns !== undefined) lease.noteDeadlineOfHost(heard);
        if (heard.event === 'revoke') lease.askToStop(heard.reason);
        if (heard.event === 'lost') lease.drop(heard.reason);
      }
    } catch {
      // The deadline stays valid, even if the daemon has died.
    }
  }

  // Says how the run has ended, and keeps the token.
  async reportEnd(outcome) {
    if (this.reportsEnd && outcome) await this.report('ended', outcome);
  }

  // The clean stop of a process in which no work runs. It gives up all tokens.
  async withdraw() {
    await this.answer;
    return Boolean(this.joined.secret) && this.tell('stopped');
  }

  // Says that no work has begun with any token of this stream, and that none will. Returns whether the token is free,
  // if one was read.
  async decline(isCleanStop) {
    await this.answer;
    return (!this.isLost && await this.sayUnused(isCleanStop)) || !this.token;
  }

  sayUnused(isCleanStop) {
    if (this.joined.unused) return this.tell('stopped', { unused: 1, ...(isCleanStop && CLEAN_STOP) });
    if (isCleanStop) return this.withdraw(); // A daemon up to 0.10.0 takes each `stopped` without a token for that.
    return Boolean(this.token) && this.report('stopped', this.wantsSlot ? { unused: 1 } : {});
  }

  // Repeats the request until the daemon answers, or the session ends.
  async deliver(suffix, fields) {
    const { signal } = this.closing;
    while (!signal.aborted) {
      try {
        return await this.post(suffix, fields);
      } catch (error) {
        if (error instanceof BellwetherError) return;
        await sleep(RETRY_AFTER, null, { signal }).catch(() => {});
      }
    }
  }

  // Returns whether the daemon has accepted the report. Without a `stopped`, the daemon waits until the last deadline
  // has passed.
  report(what, more = {}) {
    return this.tell(what, { token: this.token, ...more });
  }

  // A job or a lock fails without its last report, so that is repeated while the process lacks a descriptor.
  async tell(what, fields) {
    const isNeeded = what === 'stopped' && (this.wantsSlot || this.wantsLock) && this.token;
    const giveUpAt = monotonicNs() + LONGEST_SHORTAGE_NS;
    for (;;) {
      try {
        await this.post(`/${what}`, fields);
        return true;
      } catch (error) {
        if (!isNeeded || !lacksDescriptor(error) || monotonicNs() >= giveUpAt) return false;
      }
      await sleep(RETRY_AFTER);
    }
  }

  post(suffix, fields = {}) {
    const query = new URLSearchParams({ ...fields, secret: this.joined.secret || '' });
    return post(this.address, `${this.path}${suffix}?${query}`);
  }
}

module.exports = { Session, refusalOf, requestOf };
