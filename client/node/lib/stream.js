// The lines of one session. Another thread reads them, so the work can take them without a turn of its event loop.
'use strict';

const { MessageChannel, receiveMessageOnPort } = require('node:worker_threads');
const { causeError } = require('./cause');
const { ask, noDaemon } = require('./http');
const { readInThread } = require('./reader');

// The shared cells of a stream or of a shard's grant, and of a work, as in reader-source.js.
const [POSTED, STATE] = [0, 1];
const [OFFERED, TAKEN, DECLINED] = [0, 1, 2];
const [SIGNS, HAS_STRUCK] = [0, 1];

const SLOW_THREAD = 1000; // Milliseconds that the other thread may need to answer.
const STARVED_LOOP = 'the work takes step after step without a turn of the event loop. So no timer and no handler of ' +
  'SIGTERM runs, and without stuckAfter the lead ends after five minutes. Between the steps, write ' +
  '`await setImmediate()`, from node:timers/promises';
const REMEDIES = {
  ERR_ACCESS_DENIED: '. Under --permission, add --allow-worker',
  ENOENT: '. The working directory of this process was deleted: start the process in one that stays',
};

let hasWarned = false;

const sharedCells = () => new Int32Array(new SharedArrayBuffer(8));

class Stream {
  constructor(address, { path, query, headers, body, kind, complain }) {
    this.wish = { address, path, query: String(query), headers, body, kind };
    this.complain = complain;
    this.closing = new AbortController();
    this.cells = sharedCells();
    this.received = 0; // Messages of the other thread.
    this.lines = [];
    this.failure = undefined; // Why no more lines come.
    this.onArrival = () => {};
    this.onStuck = new Map(); // By the key of the work.
    const { port1, port2 } = new MessageChannel();
    this.port = port1.on('message', (message) => this.receive(message));
    try {
      this.leaveThread = readInThread({ ...this.wish, port: port2, cells: this.cells }, (why) => this.loseThread(why));
    } catch (error) {
      this.loseThread(error);
    }
  }

  // Node.js may be unable to start a thread, or may forbid it, as under --permission.
  async loseThread(why) {
    this.closePort();
    if (this.received) return this.fail(new Error(`the thread of the package has failed: ${why.message}`));
    this.lackOfThread = `(${why.message})${REMEDIES[why.code] || ''}`;
    const { address, path, query, headers, body } = this.wish;
    const { signal } = this.closing;
    try {
      for await (const text of ask(address, 'POST', `${path}?${query}`, { headers, body, signal })) {
        this.lines.push({ text, status: 200 });
        this.onArrival();
      }
    } catch (error) {
      this.fail(error);
    }
  }

  closePort() {
    this.port?.close();
    this.port = undefined;
    this.leaveThread?.();
  }

  close() {
    this.closing.abort();
    this.lines = [];
    this.fail(noDaemon(new Error('this process has closed the connection')));
    this.closePort();
  }

  fail(error) {
    this.failure = this.failure || error;
    this.port?.unref(); // It stays open for the watch over work that still runs.
    this.onArrival();
  }

  receive({ status, lines = [], offers, readAt, cause, stuck, why, waitedUntil, starvesLoop }) {
    this.received = (this.received + 1) | 0; // It wraps around like its cell.
    if (!this.failure) this.lines.push(...lines.map((text, i) => ({ text, status, readAt, offer: offers[i] })));
    if (cause) this.fail(cause.isOwn ? causeError('', cause.message) : noDaemon(cause));
    if (stuck) this.onStuck.get(stuck)?.(why);
    if (waitedUntil !== undefined) this.waitedUntil = waitedUntil;
    if (starvesLoop && !hasWarned) {
      hasWarned = true;
      this.complain(STARVED_LOOP);
    }
    this.onArrival();
  }

  // Resolves when `lines` has one. Rejects when no more will come.
  async arrival() {
    while (!this.lines.length) {
      if (this.failure) throw this.failure;
      await new Promise((resolve) => { this.onArrival = resolve; });
      this.collect();
    }
  }

  // Takes what the other thread has read so far. Returns whether there was anything.
  collect() {
    if (!this.port || Atomics.load(this.cells, POSTED) === this.received) return false;
    for (let next; this.port && (next = receiveMessageOnPort(this.port));) this.receive(next.message);
    return true;
  }

  // The same for work that may be blocking the event loop. The other thread then goes on reading.
  collectForWork() {
    if (this.collect()) this.port?.postMessage({});
  }

  // Blocks until something arrives, or until `patience` ms after the other thread has read at `readAt`. Returns false
  // if a further call would bring nothing.
  block(readAt, patience) {
    const waitsUntil = readAt + patience;
    if (!this.port || this.failure || this.waitedUntil === waitsUntil) return false;
    if (this.waitsUntil !== waitsUntil) this.port.postMessage({ waitsUntil });
    this.waitsUntil = waitsUntil;
    // The process may also be stalled during this wait, so the other thread gets a second chance.
    const hasNews = (limit) => Atomics.wait(this.cells, POSTED, this.received, limit) !== 'timed-out';
    if (!hasNews(patience) && !hasNews(SLOW_THREAD)) return false;
    this.collectForWork();
    return true;
  }

  // Returns false if the other thread has given the grant back, because the event loop was blocked. The grant of a
  // shard comes with an `offer` of its own.
  takeGrant(offer = this.cells) {
    return Atomics.compareExchange(offer, STATE, OFFERED, TAKEN) !== DECLINED;
  }

  get hasDeclined() {
    return Atomics.load(this.cells, STATE) === DECLINED;
  }

  // Lets the other thread give up this work if it is stuck while the event loop is blocked.
  watch(work, onStuck) {
    const key = `${work.suffix}/${work.token}`;
    const cells = sharedCells();
    this.port?.postMessage({ begins: { ...work, key, cells } });
    this.onStuck.set(key, onStuck);
    return {
      noteSign: () => Atomics.add(cells, SIGNS, 1),
      hasStruck: () => Boolean(Atomics.load(cells, HAS_STRUCK)),
      beginGrace: () => this.port?.postMessage({ stops: key }),
      end: () => this.onStuck.delete(key) && this.port?.postMessage({ ends: key }),
    };
  }
}

module.exports = { Stream };
