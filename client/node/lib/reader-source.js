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
const WARN_AFTER = 5000; // A service may take steps for so long without a turn of the event loop.
const LONGEST_IDLE_BLOCK = 10000; // A session without work outlasts such a block: the usual session_timeout.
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
let longestStep = 0; // Of those that have ended in the present block.
let usedAt = now();

const blockedFor = () => now() - probedAt;
const hasStruck = (work) => Boolean(Atomics.load(work.cells, HAS_STRUCK));
const withdraw = (offer) => Atomics.compareExchange(offer, STATE, OFFERED, DECLINED) === OFFERED;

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
    this.works = new Map(); // By suffix and token, because the tokens of two shards may be equal.
    this.seats = new Map(); // By the suffix of a shard.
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
    const offers = lines.map((line) => this.note(line));
    this.tell({ status: this.status, lines, offers, readAt: now() });
    return this.isService || this.isOffered() || Math.min(blockedFor(), now() - this.heardAt) < BLOCKED;
  }

  // Returns the cells of an offer, if the line grants a shard.
  note(line) {
    try {
      const { event, secret, shard, token, monotonic_valid_until_ns: validUntil = 0 } = JSON.parse(line);
      const suffix = this.kind === 'shards' ? '-' + shard : '';
      this.validUntil = Math.max(this.validUntil, validUntil / 1e6);
      if (event === 'joined') this.secret = secret;
      if (event === 'granted') this.hasGrant = true;
      if (event === 'revoke') this.beginGrace(suffix + '/' + token);
      if (event === 'granted' && suffix) return this.offer(suffix, token);
    } catch {
      // The program's thread gets this line, too, and reports it.
    }
    return undefined;
  }

  offer(suffix, token) {
    if (!this.seats.has(suffix)) this.seats.set(suffix, { suffix, patience: LONGEST_OFFER, usedUntil: 0 });
    const offer = new Int32Array(new SharedArrayBuffer(8));
    Object.assign(this.seats.get(suffix), { token, offer });
    return offer;
  }

  hear({ begins, stops, ends, waitsUntil }) {
    this.heardAt = now();
    this.socket.resume();
    if (begins) this.works.set(begins.key, { ...begins, signs: 0, askedAt: now(), graceEndsAt: 0 });
    if (stops) this.beginGrace(stops);
    if (this.works.has(ends)) this.forget(this.works.get(ends));
    if (waitsUntil === undefined) return;
    // The other locks of the program need a new deadline too. In turn, each would wait for a heartbeat of its own.
    streams.forEach((stream) => stream.socket.resume());
    clearTimeout(this.waiting);
    const answer = () => setImmediate(() => this.tell({ waitedUntil: waitsUntil })); // The socket is read first.
    this.waiting = setTimeout(answer, Math.max(1, waitsUntil - now()));
  }

  forget(work) {
    if (this.seats.has(work.suffix)) this.seats.get(work.suffix).usedUntil = this.validUntil;
    if (hasStruck(work)) this.giveUp([...this.works.values()].filter(hasStruck));
    else this.works.delete(work.key);
  }

  beginGrace(key) {
    const work = this.works.get(key);
    if (work && !work.graceEndsAt) work.graceEndsAt = now() + work.grace;
  }

  isOffered() {
    return this.kind !== 'shards' && Atomics.load(this.cells, STATE) === OFFERED;
  }

  look() {
    this.works.forEach((work) => this.noteSteps(work));
    if (blockedFor() < BLOCKED) return;
    const stuck = [...this.works.values()].filter((work) => (work.why = this.whyStuck(work) || work.why));
    // Work that takes steps is stopped by its next mayAct(), so that no step runs beside the next leader.
    const isInLastStep = ({ stuckAfter }) => stuckAfter === Infinity && blockedFor() < LONGEST_BLOCK + longestStep;
    if (stuck.length && this.isService && isInLastStep(stuck[0])) stuck.forEach((work) => this.strike(work));
    else if (stuck.length) this.giveUp(stuck);
    else if (!this.works.size && !this.hasEnded) this.standBack();
    if (!this.hasEnded) this.seats.forEach((seat) => this.giveBackIfUnused(seat));
  }

  noteSteps(work) {
    const signs = Atomics.load(work.cells, SIGNS);
    if (signs === work.signs) return;
    longestStep = Math.max(longestStep, now() - Math.max(work.askedAt, probedAt));
    const hasAskedInBlock = work.askedAt > probedAt + BLOCKED; // One long step is no reason to warn.
    if (this.isService && hasAskedInBlock && blockedFor() >= WARN_AFTER && !this.hasWarned) {
      this.hasWarned = true;
      this.tell({ starvesLoop: true });
    }
    Object.assign(work, { signs, askedAt: now() });
  }

  whyStuck({ askedAt, graceEndsAt, stuckAfter }) {
    if (now() < graceEndsAt) return '';
    if (now() - askedAt >= stuckAfter) return 'mayAct() was not called for ' + stuckAfter + ' ms';
    if (this.isService && stuckAfter === Infinity && blockedFor() >= LONGEST_BLOCK) {
      return 'the event loop was blocked for five minutes';
    }
    // The successor of that service may need this lock.
    const silence = now() - Math.max(askedAt, probedAt);
    const goesAlong = this.kind === 'lock' && hasLostService && silence >= LONGEST_IDLE_BLOCK;
    return goesAlong ? 'the blocked event loop has cost a service of this process its lead' : '';
  }

  strike(work) {
    if (hasStruck(work)) return;
    this.tell({ stuck: work.key, why: work.why });
    Atomics.store(work.cells, HAS_STRUCK, 1);
  }

  // The work may go on at any moment. So it gets no later deadline, and the next leader waits for the last one.
  async giveUp(stuck) {
    for (const { key } of stuck) this.works.delete(key);
    if (stuck[0].exitWhenStuck) await exit(stuck[0]);
    if (this.isService) hasLostService = true;
    stuck.forEach((work) => this.strike(work));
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
    const isUnused = this.isOffered() && withdraw(this.cells);
    if (!isUnused && !this.isService) return; // A job or a lock still has to report its end.
    this.end({ message: 'this process has stood back while its event loop was blocked', isOwn: true });
    if (isUnused && this.secret) await this.report('/stopped', 'unused=1');
    this.socket.destroy();
  }

  // The same for one shard, beside others that work. Earlier work of that shard may act until its last deadline.
  giveBackIfUnused(seat) {
    const { suffix, token, offer, patience, usedUntil } = seat;
    if (blockedFor() < patience || now() <= usedUntil) return;
    if ([...this.works.values()].some((work) => work.suffix === suffix) || !withdraw(offer)) return;
    seat.givingBack = this.report(suffix + '/stopped', 'unused=1&busy=1&token=' + token);
  }

  // The next grant may come during an equally long step. It must outlast that step, or the shard would never begin.
  standAgain() {
    for (const seat of this.seats.values()) {
      if (!seat.givingBack) continue;
      seat.givingBack.then(() => this.report(seat.suffix + '/ready'));
      Object.assign(seat, { givingBack: undefined, patience: Math.max(seat.patience, 2 * blockedFor()) });
    }
  }

  report(suffix, query) {
    const fields = [query, 'secret=' + encodeURIComponent(this.secret)].filter(Boolean);
    const socket = post(this.address, this.path + suffix + '?' + fields.join('&'));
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
  // Node.js gives a thread no process.abort(), but V8 has one of its own.
  require('node:v8').setFlagsFromString('--allow-natives-syntax');
  new Function('%Abort(0)')();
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
    streams.forEach((stream) => stream.standAgain());
    probedAt = Infinity;
    hasLostService = false;
    longestStep = 0;
    streams.forEach((stream) => stream.socket.resume());
  } else {
    streams.add(new Stream(message));
  }
});
setInterval(look, LOOK_EVERY);
`;
