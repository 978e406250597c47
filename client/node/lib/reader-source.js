// The program of the thread that reads the streams of all sessions. stream.js is its counterpart.
//
// It is a text, because a bundler would leave a second file behind, and would rewrite a function. It times everything
// with its own clock, because a test runner may have replaced that of the program.
'use strict';

module.exports = String.raw`
'use strict';

const fs = require('node:fs');
const net = require('node:net');
const { StringDecoder } = require('node:string_decoder');
const { parentPort } = require('node:worker_threads');

// Milliseconds.
const LOOK_EVERY = 250;
const BLOCKED = 1000; // After a shorter block, the program's own thread does all that is due.
const LONGEST_OFFER = 5000; // A grant waits so long for a blocked event loop.
const LONGEST_IDLE_BLOCK = 10000; // The same for a session without work. It is the usual session_timeout.
const LONGEST_BLOCK = 300000; // The same for a service without stuckAfter.
const LONGEST_REST = 10000; // Without a stream for so long, this thread is ended.

const [POSTED, STATE] = [0, 1];
const [OFFERED, DECLINED] = [0, 2];
const [SIGNS, HAS_STRUCK] = [0, 1];

const now = () => Number(process.hrtime.bigint()) / 1e6;
const buffer = Buffer.alloc(65536);
const streams = new Set();
let probedAt = Infinity; // Since then, the event loop of the program owes an answer.
let hasLostService = false; // In the present block.
let usedAt = now();

const blockedFor = () => now() - probedAt;

// With HTTP/1.0, the answer has no chunks.
function post(address, target, { headers = {}, body = '', onread } = {}) {
  const fields = Object.entries({ Host: 'localhost', 'Content-Length': Buffer.byteLength(body), ...headers });
  const socket = net.connect({ path: address.socketPath, host: address.host, port: address.port, onread });
  socket.write(['POST ' + target + ' HTTP/1.0', ...fields.map((field) => field.join(': ')), '', body].join('\r\n'));
  return socket;
}

class Stream {
  constructor({ port, cells, address, path, query, headers, body, kind }) {
    Object.assign(this, { port, cells, address, path, kind });
    this.isService = kind === 'service' || kind === 'shards';
    this.works = new Map(); // By token.
    this.decoder = new StringDecoder();
    this.unread = '';
    this.validUntil = 0;
    this.heardAt = now();
    const onread = { buffer, callback: (length) => this.read(length) };
    this.socket = post(address, path + '?' + query, { headers, body, onread });
    this.socket.on('error', ({ message, code }) => this.end({ message, code }));
    this.socket.on('close', () => this.end({ message: 'it has closed the connection' }));
    port.on('message', (message) => this.hear(message)).on('close', () => {
      this.socket.destroy();
      streams.delete(this);
      usedAt = now();
    });
  }

  tell(message) {
    this.port.postMessage(message);
    Atomics.add(this.cells, POSTED, 1);
    Atomics.notify(this.cells, POSTED);
  }

  end(cause) {
    if (!this.hasEnded) this.tell({ cause });
    this.hasEnded = true;
  }

  // Returns whether to read on. The daemon keeps a job or a lock for a silent process, and names that process.
  read(length) {
    if (this.hasEnded) return true;
    this.unread += this.decoder.write(buffer.subarray(0, length));
    if (!this.status) {
      const endOfHead = this.unread.indexOf('\r\n\r\n');
      if (endOfHead < 0) return true;
      this.status = Number(this.unread.split(' ')[1]);
      this.unread = this.unread.slice(endOfHead + 4);
    }
    const lines = this.unread.split('\n');
    this.unread = lines.pop();
    lines.forEach((line) => this.note(line));
    this.tell({ status: this.status, lines, readAt: now() });
    return this.isService || this.isOffered() || Math.min(blockedFor(), now() - this.heardAt) < BLOCKED;
  }

  note(line) {
    try {
      const { event, secret, token, monotonic_valid_until_ns: validUntil = 0 } = JSON.parse(line);
      this.validUntil = Math.max(this.validUntil, validUntil / 1e6);
      if (event === 'joined') this.secret = secret;
      if (event === 'granted') this.hasGrant = true;
      if (event === 'revoke') this.beginGrace(token);
    } catch {
      // The program's thread gets this line, too, and reports it.
    }
  }

  hear({ begins, stops, ends, waitsUntil }) {
    this.heardAt = now();
    this.socket.resume();
    if (begins) this.works.set(begins.token, { ...begins, signs: 0, askedAt: now(), graceEndsAt: 0 });
    if (stops) this.beginGrace(stops);
    if (ends) this.works.delete(ends);
    if (waitsUntil === undefined) return;
    clearTimeout(this.waiting);
    const answer = () => setImmediate(() => this.tell({ waitedUntil: waitsUntil })); // The socket is read first.
    this.waiting = setTimeout(answer, Math.max(1, waitsUntil - now()));
  }

  beginGrace(token) {
    const work = this.works.get(token);
    if (work && !work.graceEndsAt) work.graceEndsAt = now() + work.grace;
  }

  isOffered() {
    return this.kind !== 'shards' && Atomics.load(this.cells, STATE) === OFFERED;
  }

  look() {
    for (const work of this.works.values()) {
      const signs = Atomics.load(work.cells, SIGNS);
      if (signs !== work.signs) Object.assign(work, { signs, askedAt: now() });
    }
    if (blockedFor() < BLOCKED) return;
    const stuck = [...this.works.values()].filter((work) => (work.why = this.whyStuck(work)));
    if (stuck.length) this.giveUp(stuck);
    else if (!this.works.size && !this.hasEnded) this.standBack();
  }

  whyStuck({ askedAt, graceEndsAt, stuckAfter }) {
    const silence = now() - Math.max(askedAt, probedAt);
    if (now() < graceEndsAt) return '';
    if (now() - askedAt >= stuckAfter) return 'mayAct() was not called for ' + stuckAfter + ' ms';
    if (this.isService && stuckAfter === Infinity && silence >= LONGEST_BLOCK) {
      return 'the event loop was blocked for five minutes';
    }
    // The successor of that service may need this lock.
    const goesAlong = this.kind === 'lock' && hasLostService && silence >= LONGEST_IDLE_BLOCK;
    return goesAlong ? 'the blocked event loop has cost a service of this process its lead' : '';
  }

  // The work may go on at any moment. So it gets no later deadline, and the next leader waits for the last one.
  async giveUp(stuck) {
    for (const { token } of stuck) this.works.delete(token);
    if (stuck[0].exitWhenStuck) await exit(stuck[0]);
    if (this.isService) hasLostService = true;
    for (const { token, why, cells } of stuck) {
      this.tell({ stuck: token, why });
      Atomics.store(cells, HAS_STRUCK, 1);
    }
    if (this.hasEnded) return;
    this.end({ message: 'this process has left its session while its event loop was blocked', isOwn: true });
    const report = (what, { suffix, token }) => this.report(suffix + what, 'status=1&failure=stuck&token=' + token);
    for (const work of stuck) if (work.reportsEnd) await report('/ended', work);
    if (this.kind !== 'shards') { // After the end of a set's stream, the daemon waits for that deadline.
      await new Promise((resolve) => setTimeout(resolve, Math.max(1, this.validUntil + 1 - now())));
      await report('/stopped', stuck[0]);
    }
    this.socket.destroy();
  }

  // A process that can begin no work must not hold up the other hosts. It joins again when its event loop turns.
  async standBack() {
    if (blockedFor() < (this.hasGrant && this.isOffered() ? LONGEST_OFFER : LONGEST_IDLE_BLOCK)) return;
    const isUnused = this.isOffered() && Atomics.compareExchange(this.cells, STATE, OFFERED, DECLINED) === OFFERED;
    if (!isUnused && !this.isService) return; // A job or a lock still has to report its end.
    this.end({ message: 'this process has stood back while its event loop was blocked', isOwn: true });
    if (isUnused && this.secret) await this.report('/stopped', 'unused=1');
    this.socket.destroy();
  }

  report(suffix, query) {
    const socket = post(this.address, this.path + suffix + '?' + query + '&secret=' + encodeURIComponent(this.secret));
    socket.on('error', () => {}).setTimeout(3000, () => socket.destroy()).resume();
    return new Promise((resolve) => socket.on('close', resolve));
  }
}

// process.exit() would end only this thread. The first process of a container survives its own SIGKILL.
async function exit({ name, why }) {
  await new Promise((resolve) => {
    fs.write(2, 'bellwether: ' + name + ': ending the process: ' + why + '\n', resolve);
    setTimeout(resolve, LOOK_EVERY); // The pipe may be full.
  });
  process.kill(process.pid, 'SIGKILL');
}

// The answer to each message shows that the event loop of the program turns.
function look() {
  streams.forEach((stream) => stream.look());
  if (probedAt !== Infinity) return;
  probedAt = now();
  parentPort.postMessage({ isIdle: now() - usedAt > LONGEST_REST });
}

parentPort.on('message', (message) => {
  if (message === 'turned') {
    probedAt = Infinity;
    hasLostService = false;
    streams.forEach((stream) => stream.socket.resume());
  } else {
    streams.add(new Stream(message));
  }
});
setInterval(look, LOOK_EVERY);
`;
