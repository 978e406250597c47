// A fake node to test programs that lead or follow. testing.d.ts describes each function.
'use strict';

const events = require('node:events');
const fs = require('node:fs');
const http = require('node:http');
const os = require('node:os');
const path = require('node:path');
const { setTimeout: sleep } = require('node:timers/promises');
const { lastHolder, nextWaiter, tellWaiters } = require('./lib/fake-locks');
const { IS_LINUX, PORT_FILE, monotonicNs, uptimeNs } = require('./lib/platform');
const { FINAL_REASONS, refusalOf } = require('./lib/refusals');

const LEASE = 60000;
const CLEAN_STOP = '143'; // It is no result of the work, so a test sees no status.

const lineOf = (fields) => `${JSON.stringify(fields)}\n`;

function leaseOf(milliseconds = LEASE) {
  const [now, monotonic, span] = [uptimeNs(), monotonicNs(), 1e6 * milliseconds];
  return {
    clock_ns: now, valid_until_ns: now + span,
    monotonic_clock_ns: monotonic, monotonic_valid_until_ns: monotonic + span,
  };
}

class FakeNode {
  static async start(options) {
    const node = new FakeNode(options);
    await node.appear();
    return node;
  }

  constructor({ patience = 5000 } = {}) {
    this.runDir = fs.mkdtempSync(path.join(os.tmpdir(), 'bellwether-'));
    this.patience = patience;
    this.candidates = new Set();
    this.watchers = new Set();
    this.news = new Map(); // For each shard, and for `undefined`, the election.
    this.grants = new Map();
    this.lastToken = 1000;
    this.sessions = 0;
    this.refused = ''; // For a test that waits in vain, while its program has swallowed the error.
    this.announce({ leader: null, reason: 'unknown' });
  }

  async grant({ shard, lease } = {}) {
    let holder;
    do { // Another grant() may have chosen the same call meanwhile.
      holder = await this.until(() => this.next(), 'no process wants to lead');
    } while (holder !== this.next());
    if (holder.shards ? !(shard >= 0 && shard < holder.shards) : shard !== undefined) {
      throw new RangeError(`the process stands for ${holder.shards || 'no'} shards, so shard: ${shard} does not fit`);
    }
    const token = ++this.lastToken;
    this.grants.set(token, { holder, shard });
    if (holder.lock !== undefined) holder.token = token;
    this.say(token, { event: 'granted', ...leaseOf(lease), nominal: lease === undefined });
    this.announce({ leader: 'fake', isLeader: true, token, metadata: holder.metadata }, { shard });
    return token;
  }

  extend(token, lease) {
    this.say(token, { event: 'extended', shards: [this.grantOf(token).shard], ...leaseOf(lease) });
  }

  revoke(token, reason = 'stepdown') {
    this.say(token, { event: 'revoke', reason });
  }

  async lose(reason = 'unknown', text = 'this node knows no session of this connection') {
    const candidate = await this.candidate();
    candidate.write(lineOf({ event: 'lost', reason, text, final: FINAL_REASONS.has(reason) }));
    this.drop(candidate);
  }

  skip() {
    return this.lose('done', 'the job of this slot has started on another host');
  }

  async stopped(token) {
    await this.until(() => this.hasStopped(token), `no process has stopped acting with token ${token}`);
    return this.grantOf(token).status;
  }

  hasStopped(token) {
    return Boolean(this.grantOf(token).hasStopped);
  }

  hasStarted(token) {
    return Boolean(this.grantOf(token).hasStarted);
  }

  wasStuck(token) {
    return this.grantOf(token).failure === 'stuck';
  }

  announce({ leader, isLeader = false, token = 0, reason = 'elected', metadata = {} }, { shard } = {}) {
    this.news.set(shard, { leader, is_leader: isLeader, token, reason, metadata });
    for (const watcher of this.watchers) if (this.shardOf(watcher) === shard) this.tell(watcher);
    this.tellWaiters();
  }

  async vanish() {
    const { server } = this;
    if (!server) return;
    this.server = undefined;
    this.candidates.clear();
    const closed = events.once(server, 'close');
    server.close();
    for (const connection of server.open) connection.destroy();
    await closed;
    if (IS_LINUX) fs.renameSync(path.join(this.runDir, 'left.sock'), path.join(this.runDir, 'http.sock'));
  }

  async appear() {
    const server = Object.assign(http.createServer((...exchange) => this.answer(...exchange)), { open: new Set() });
    server.on('connection', (connection) => {
      server.open.add(connection.on('close', () => server.open.delete(connection)));
    });
    const socket = path.join(this.runDir, 'http.sock');
    fs.rmSync(socket, { force: true });
    await events.once(server.listen(IS_LINUX ? socket : { host: '127.0.0.1', port: 0 }), 'listening');
    // A daemon that is killed leaves its socket behind, but Node.js removes it.
    if (IS_LINUX) fs.linkSync(socket, path.join(this.runDir, 'left.sock'));
    else fs.writeFileSync(path.join(this.runDir, PORT_FILE), String(server.address().port));
    this.server = server;
  }

  async close() {
    await this.vanish();
    fs.rmSync(this.runDir, { recursive: true, force: true });
  }

  [Symbol.asyncDispose]() {
    return this.close();
  }

  grantOf(token) {
    if (!this.grants.has(token)) throw new RangeError(`the token ${token} was not granted`);
    return this.grants.get(token);
  }

  say(token, fields) {
    const { holder, shard } = this.grantOf(token);
    holder.write(lineOf({ ...fields, token, shard }));
  }

  candidate() {
    return this.until(() => lastHolder([...this.candidates]) || [...this.candidates].pop(), 'no process wants to lead');
  }

  // The one that grant() chooses.
  next() {
    const streams = [...this.candidates];
    return nextWaiter(streams) || streams.slice(-1).find((each) => each.lock === undefined);
  }

  tellWaiters() {
    const { leader, is_leader: isLeader } = this.news.get(undefined);
    tellWaiters([...this.candidates], leader !== null && !isLeader);
  }

  async until(condition, complaint) {
    for (const end = monotonicNs() + 1e6 * this.patience; !condition(); await sleep(2)) {
      if (monotonicNs() > end) throw new Error(`${complaint} within ${this.patience} ms${this.refused}`);
    }
    return condition();
  }

  // Forgets it at once, so that the next grant() waits for a new session.
  drop(stream) {
    this.candidates.delete(stream);
    this.watchers.delete(stream);
    stream.end();
    this.tellWaiters();
  }

  // A name such as `orders-3` means a shard only if the test has spoken of that shard.
  shardOf(stream) {
    const shard = Number(stream.path.split('-').pop());
    return this.news.has(shard) ? shard : undefined;
  }

  tell(watcher) {
    watcher.write(`event: leader\ndata: ${lineOf(this.news.get(this.shardOf(watcher)))}\n`);
  }

  // What a program asks.

  answer(request, response) {
    let body = '';
    request.setEncoding('utf8').on('data', (chunk) => { body += chunk; }).on('end', () => {
      const url = new URL(request.url, 'http://localhost');
      const query = Object.fromEntries(url.searchParams);
      if (!('secret' in query) && this.refuses(request, query, body, response)) return;
      const stream = {
        path: url.pathname, shards: Number(query.shards), metadata: JSON.parse(body || '{}'),
        write: (text) => response.writableEnded || response.write(text), end: () => response.end(),
      };
      const keepOpen = (streams, signOfLife) => {
        const timer = setInterval(() => stream.write(signOfLife), 1000);
        streams.add(stream);
        response.on('close', () => {
          clearInterval(timer);
          this.drop(stream);
        });
      };
      if (stream.path.startsWith('/events/')) {
        keepOpen(this.watchers, ':\n\n');
        this.tell(stream);
      } else if (request.method === 'GET') {
        response.end(lineOf(this.news.get(this.shardOf(stream))));
      } else if (!('secret' in query)) {
        keepOpen(this.candidates, lineOf({ event: 'alive' }));
        this.welcome(stream, query);
      } else if (/\/(ended|leaving|ready)$/.test(stream.path) || this.hear(stream.path, query)) {
        response.end(lineOf({}));
      } else {
        response.writeHead(404).end(lineOf({ error: 'no process leads here with this token', code: 'no_session' }));
      }
    });
  }

  welcome(stream, query) {
    const isLock = query.lock === '1';
    stream.secret = `fake-${++this.sessions}`;
    stream.isJob = 'once_per' in query;
    if (isLock) stream.lock = stream.path.slice('/lead/'.length);
    stream.write(lineOf({
      event: 'joined', secret: stream.secret, unused: true, reports: true, slot: query.time && Number(query.time),
      shards: query.shards && stream.shards, lock: isLock || undefined,
    }));
    this.tellWaiters();
  }

  refuses(request, query, body, response) {
    const name = request.url.replace(/^\/[^/?]*\/?|\?.*/g, ''); // The class URL would drop a name such as "..".
    const { status, code, error } = refusalOf(name, query, body) || {};
    if (!error) return false;
    this.refused = `; the node has refused a request: ${error}`;
    response.writeHead(status).end(lineOf({ error, code }));
    return true;
  }

  // Takes `started` and `stopped`. Without a token, a process gives up all its shards.
  hear(target, { token, status, failure, secret, unused }) {
    if (unused && !token) return this.giveUp(secret);
    const held = (token ? [this.grants.get(Number(token))] : [...this.grants.values()])
      .filter((grant) => grant && !grant.hasStopped)
      .filter(({ holder }) => holder.lock === undefined || this.candidates.has(holder)); // A lock ends with its stream.
    for (const grant of held) {
      if (target.endsWith('/started')) {
        grant.hasStarted = grant.holder.isJob;
        continue;
      }
      Object.assign(grant, { hasStopped: true, failure });
      if (status && status !== CLEAN_STOP) grant.status = Number(status);
      this.announce({ leader: null, reason: 'session_ended' }, grant);
      if (!grant.holder.shards) this.drop(grant.holder);
    }
    // Its session ends, also if it has given back each shard before.
    if (!token) this.grants.forEach((grant) => this.drop(grant.holder));
    return !token || held.length > 0;
  }

  // Ends a session that has begun no work, before its call returns. So no later grant() chooses that call.
  giveUp(secret) {
    for (const grant of this.grants.values()) {
      if (grant.holder.secret !== secret || grant.hasStopped) continue;
      grant.hasStopped = true;
      this.announce({ leader: null, reason: 'session_ended' }, grant);
    }
    for (const stream of this.candidates) if (stream.secret === secret) this.drop(stream);
    return true;
  }
}

module.exports = { FakeNode };
