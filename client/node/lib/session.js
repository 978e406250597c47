// One session with the daemon, which serves one leadership: the requests of docs/http.md, "Lead".
'use strict';

const { BellwetherError } = require('./error');
const { ask, askForLine, onAbort } = require('./http');
const { Lease, monotonicNs, timeLeftOf } = require('./lease');

// After these reasons of `lost`, another session would be refused as well.
const FINAL = new Set(['node_stands', 'observer', 'forbidden', 'exists', 'bad_request', 'clock', 'done', 'overlap']);
const OLD_REFUSAL = '?forks=1, both or none'; // How a daemon without jobs ends its answer to `once_per`.
const TOO_OLD = 'this daemon cannot run a job once per slot: upgrade bellwetherd';

class Session {
  constructor(socket, path, query, body) {
    this.socket = socket;
    this.path = path;
    this.wantsSlot = query.has('once_per');
    this.closing = new AbortController();
    this.lines = ask(socket, 'POST', `${path}?${query}`, { body, signal: this.closing.signal });
    this.joined = {};
    this.token = 0; // The newest: the daemon grants another one if the work is slow to stop.
    this.obstacle = 'the daemon does not answer';
  }

  close() {
    this.closing.abort();
  }

  async nextEvent() {
    const heard = JSON.parse((await this.lines.next()).value);
    if (heard.event === 'granted') this.token = heard.token;
    if (monotonicNs() < heard.monotonic_clock_ns) {
      throw new BellwetherError('clock', 'the clock of the daemon is ahead of that of this process: ' +
        'run both on one kernel and in one time namespace');
    }
    return heard;
  }

  // Waits for a deadline that leaves time to work. After `signal`, the error says what it waited for.
  async awaitGrant(signal) {
    const forget = onAbort(signal, () => this.close());
    try {
      while (!this.lease) {
        const heard = await this.nextEvent();
        signal.throwIfAborted();
        this.hearAsCandidate(heard);
      }
    } catch (error) {
      this.close();
      if (this.wantsSlot && this.token) {
        throw new BellwetherError('interrupted', `this process has claimed the slot, but could not begin: ${error}`);
      }
      if (this.wantsSlot && error.message.endsWith(OLD_REFUSAL)) throw new BellwetherError('bad_request', TOO_OLD);
      throw signal.aborted ? new Error(this.obstacle) : error;
    } finally {
      forget();
    }
  }

  hearAsCandidate(heard) {
    if (heard.event === 'joined') {
      if (this.wantsSlot && !heard.slot) throw new BellwetherError('bad_request', TOO_OLD);
      this.joined = heard;
      this.obstacle = 'another process leads, or this host reaches no majority';
    } else if (heard.event === 'pending') {
      this.obstacle = heard.text;
    } else if (heard.event === 'granted' || heard.event === 'extended') {
      if (timeLeftOf(heard) > 0) this.lease = new Lease(heard);
    } else if (heard.event === 'revoke') {
      throw new Error('the leadership was revoked before the work could begin');
    } else if (heard.event === 'lost') {
      throw FINAL.has(heard.reason) ? new BellwetherError(heard.reason, heard.text) : new Error(heard.text);
    }
  }

  // Runs the work. In the result, `ended` is the reason of the signal if the leadership did not outlast the work.
  async hold(work, cancel) {
    const { lease } = this;
    const { signal } = lease.ending;
    const forget = onAbort(cancel, () => lease.end('cancelled'));
    this.follow().catch(() => {}); // The deadline stays valid, even if the daemon has died.
    try {
      await work({ token: lease.token, signal, mayAct: () => lease.mayAct(), timeLeft: () => lease.timeLeft() });
      return { ended: signal.reason, failed: false };
    } catch (error) {
      const obeyed = signal.aborted && (error === signal.reason || Object(error).name === 'AbortError');
      return { ended: signal.reason, failed: !obeyed, error };
    } finally {
      forget();
      lease.drop('left');
    }
  }

  // Goes on reading after the end of the leadership, so that the daemon waits for the work to settle.
  async follow() {
    const { lease } = this;
    for (let heard = await this.nextEvent(); lease.line; heard = await this.nextEvent()) {
      if (heard.event === 'extended' && heard.token === lease.token) lease.extend(heard);
      if (heard.event === 'revoke') lease.end(heard.reason);
      if (heard.event === 'lost') lease.drop(heard.reason);
    }
  }

  // Says `started` or `stopped`. If that fails, the daemon waits until the last deadline has passed.
  async report(what, more = {}) {
    const query = new URLSearchParams({ token: this.token, secret: this.joined.secret || '', ...more });
    await askForLine(this.socket, 'POST', `${this.path}/${what}?${query}`).catch(() => {});
  }
}

module.exports = { Session };
