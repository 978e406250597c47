// Runs a function for each shard that this process owns: docs/http.md, "Shards".
'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { BellwetherError } = require('./error');
const { find } = require('./find');
const { RETRY_AFTER, onAbort, pathOf, pauser, warn } = require('./http');
const { Lease, timeLeftOf } = require('./lease');
const { Session, refusalOf } = require('./session');

const LONGEST_PARTING = 5000; // A call that ends waits so many milliseconds at most for a deadline, to say `stopped`.

// The shards that one stream brings to this process.
class Share {
  constructor(session, shards, work, complain) {
    Object.assign(this, { session, shards, work, complain });
    // For each shard: `token`, the newest until it is given back, and the `lease` of the work that runs. That may be
    // slow to stop, and have an older token.
    this.seats = new Map();
    this.running = new Set();
    this.reports = Promise.resolve();
    this.isLeaving = false;
  }

  // Returns after the signal, or throws why the stream has ended. In both cases all work has settled.
  async serve(signal) {
    let forget;
    const aborted = new Promise((resolve) => { forget = onAbort(signal, resolve); });
    const forgetWork = onAbort(signal, () => {
      this.isLeaving = true;
      for (const lease of this.leases()) lease.end('cancelled');
    });
    try {
      await Promise.race([this.read(), aborted]); // The deadlines stay valid, even if the daemon has died.
    } finally {
      while (this.running.size) await Promise.all(this.running);
      forget();
      forgetWork();
      const left = Math.max(0, ...this.leases().map((lease) => lease.untilDeadline())); // Of work that has failed.
      const isQuiet = left <= LONGEST_PARTING;
      if (isQuiet && left > 0) await sleep(left + 1);
      for (const seat of this.seats.values()) clearTimeout(seat.cooling);
      if (isQuiet && this.session.joined.secret) await this.session.post('/stopped').catch(() => {});
      this.session.close();
    }
  }

  leases() {
    return [...this.seats.values()].map((seat) => seat.lease).filter(Boolean);
  }

  async read() {
    for (;;) {
      const heard = await this.session.nextEvent();
      if (heard.event === 'granted') this.take(heard);
      if (heard.event === 'extended') this.extend(heard.shards, heard);
      if (heard.event === 'revoke') this.revoke(heard);
      if (heard.event === 'lost') {
        for (const lease of this.leases()) lease.drop(heard.reason);
        throw refusalOf(heard);
      }
    }
  }

  take(heard) {
    const { shard, token } = heard;
    if (!this.seats.has(shard)) this.seats.set(shard, { shard });
    const seat = Object.assign(this.seats.get(shard), { token, isRevoked: false });
    if (seat.lease && seat.lease.token !== token) seat.lease.end('expired');
    // After a hand-over that has failed, the daemon grants the same token again, which may cross our `stopped`.
    if (token === seat.givenBack) this.giveBack(seat);
    this.extend([shard], heard);
  }

  extend(shards, heard) {
    const left = timeLeftOf(heard);
    for (const seat of shards.map((shard) => this.seats.get(shard))) {
      if (!seat || !seat.token) continue;
      if (seat.lease) {
        if (seat.lease.token === seat.token) seat.lease.extend(heard, left);
      } else if (left > 0 && !this.isLeaving) {
        seat.lease = new Lease({ ...heard, token: seat.token });
        const running = this.run(seat).finally(() => this.running.delete(running));
        this.running.add(running);
      }
    }
  }

  revoke({ shard, token, reason }) {
    const seat = this.seats.get(shard);
    if (!seat || seat.token !== token) return;
    seat.isRevoked = true;
    if (seat.lease) seat.lease.end(reason);
    else this.giveBack(seat);
  }

  async run(seat) {
    const { lease, shard } = seat;
    const { ended, failed, error } = await lease.run((lead) => this.work({ ...lead, shard, shards: this.shards }));
    const outcome = ended ? {} : { status: Number(failed) };
    if (!failed) return this.release(seat, outcome);
    this.complain(`the work of shard ${shard} has failed: ${Object(error).stack || error}`);
    this.releaseAtDeadline(seat, outcome); // Parts of the work may go on until then, as in Promise.all().
  }

  releaseAtDeadline(seat, outcome) {
    seat.cooling = setTimeout(() => this.release(seat, outcome), seat.lease.untilDeadline() + 1);
  }

  release(seat, outcome) {
    const isNewest = seat.token === seat.lease.token;
    seat.lease = seat.cooling = undefined;
    // A newer token begins with its next deadline. A shard that left alone would return here within a second.
    if (seat.isRevoked || (isNewest && !this.isLeaving)) this.giveBack(seat, outcome);
  }

  // One report at a time, as a drain revokes all shards at once. The daemon extends a token until it has heard.
  giveBack(seat, outcome = {}) {
    const { shard, token } = seat;
    Object.assign(seat, { givenBack: token, token: 0, isRevoked: false });
    this.reports = this.reports.then(async () => {
      const { signal } = this.session.closing;
      while (!signal.aborted) {
        try {
          return await this.session.post(`-${shard}/stopped`, { token, ...outcome });
        } catch (error) {
          if (error instanceof BellwetherError) return;
          await sleep(RETRY_AFTER, null, { signal }).catch(() => {});
        }
      }
    });
  }
}

async function leadShards(election, shards, work, options = {}) {
  if (typeof shards !== 'number' || typeof work !== 'function') {
    throw new TypeError('write leadShards(election, shards, work, options), with a number and a function');
  }
  const { metadata, forks, runDir, signal = new AbortController().signal } = options;
  const query = new URLSearchParams({ shards, forks: forks ? 1 : 0 });
  const request = [pathOf('/lead/', election), query, JSON.stringify(metadata)];
  const pause = pauser(election, options, signal);
  while (!signal.aborted) {
    try {
      const session = new Session(await find(runDir), ...request);
      await new Share(session, shards, work, (text) => warn(election, options, text)).serve(signal);
    } catch (error) {
      if (error instanceof BellwetherError) throw error;
      await pause(error);
    }
  }
}

module.exports = { leadShards };
