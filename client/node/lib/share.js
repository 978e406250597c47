// The shards of this process: docs/http.md, "Shards".
'use strict';

const { SILENCE, later } = require('./http');
const { Lease, timeLeftOf } = require('./lease');
const { CLEAN_STOP, STUCK, mayGoOn } = require('./outcome');
const { refusalOf } = require('./session');

const LONGEST_PARTING = 5000; // A call that ends waits so many milliseconds at most for a deadline, to say `stopped`.

// Whether the shard of this term must not go to another process yet.
const counts = (term) => !term.lingers;
const runs = (term) => !term.hasSettled && !term.lease.isStuck;
const holdsUpParting = (term) => counts(term) && (runs(term) || term.lease.untilReport() <= LONGEST_PARTING);

// It outlasts the streams that bring the shards.
class Share {
  constructor(shards, work, options, complain) {
    Object.assign(this, { shards, work, options, complain });
    // For each shard: `grant`, the newest until it is given back, `line`, the deadline with which its work begins, and
    // `term`, one call of the work. That may be slow to stop, and have an older token. It `lingers` if it runs on and
    // has lost its shard.
    this.seats = new Map();
    this.session = undefined;
    this.hasWorked = false;
    this.isLeaving = false;
    this.onChange = () => {};
  }

  // Returns after leave(), or throws why the stream has ended. In both cases no work may act any more.
  async serve(session) {
    if (this.isLeaving) return session.close();
    Object.assign(this, { session, reports: Promise.resolve() });
    try {
      await Promise.race([this.read(session), this.until(() => this.isLeaving && !this.any(holdsUpParting))]);
      const giveUp = setTimeout(() => session.close(), SILENCE);
      await this.reports;
      clearTimeout(giveUp);
      if (!this.hasWorked) await session.decline(true);
      else if (!this.any(counts)) await session.withdraw();
    } finally {
      session.close();
      await this.outlastDeadlines();
    }
  }

  // Ends all work. Each shard goes when its own has settled.
  leave() {
    this.isLeaving = true;
    this.report('/leaving');
    for (const seat of this.seats.values()) {
      if (seat.term) seat.term.lease.askToStop('cancelled');
      else this.giveBack(seat);
    }
    this.onChange();
  }

  awaitWork() {
    return this.until(() => !this.any(runs));
  }

  any(is) {
    return [...this.seats.values()].some(({ term }) => term && is(term));
  }

  until(condition) {
    return new Promise((resolve) => {
      this.onChange = () => condition() && resolve();
      this.onChange();
    });
  }

  // They stay valid, even if the daemon has died.
  outlastDeadlines() {
    this.session = undefined;
    for (const seat of this.seats.values()) {
      Object.assign(seat, { grant: undefined, isRevoked: false, isDeclined: false });
      if (!seat.term || seat.term.lingers) continue;
      if (runs(seat.term)) this.releaseAfter(seat.term.lease.timeLeft(), seat);
      else this.release(seat);
    }
    return this.until(() => !this.any(counts));
  }

  read(session) {
    return session.read((heard) => {
      if (session !== this.session) return true;
      if (heard.event === 'granted') this.take(heard);
      if (heard.event === 'extended') this.extend(heard.shards, heard);
      if (heard.event === 'revoke') this.revoke(heard);
      if (heard.event === 'lost') {
        for (const { term } of this.seats.values()) if (term) term.lease.drop(heard.reason);
        throw heard.reason === 'limit' ? later(heard.text) : refusalOf(heard);
      }
      return false;
    });
  }

  take(grant) {
    const { shard } = grant;
    if (!this.seats.has(shard)) this.seats.set(shard, { shard });
    const seat = Object.assign(this.seats.get(shard), { grant, isRevoked: false });
    if (seat.term?.lingers) this.giveBack(seat, seat.term.outcome);
    else if (seat.term) seat.term.lease.end('expired');
    else if (this.isLeaving) this.giveBack(seat);
    this.extend([shard], grant);
  }

  extend(shards, heard) {
    const left = timeLeftOf(heard);
    for (const seat of shards.map((shard) => this.seats.get(shard))) {
      if (!seat || !seat.grant) continue;
      const { grant } = seat;
      if (seat.term) {
        if (seat.term.lease.token === grant.token) seat.term.lease.extend(heard, left);
        else seat.term.lease.noteDeadlineOfHost(heard);
      } else if (left > 0) {
        // This line may be read within the mayAct() of another shard, where no work must begin.
        seat.line = heard;
        Promise.resolve().then(() => this.begin(seat, grant));
      }
    }
  }

  begin(seat, grant) {
    if (seat.grant !== grant || seat.term || timeLeftOf(seat.line) === 0) return;
    if (!this.session.stream.takeGrant(grant.offer)) return;
    this.run(seat, new Lease({ ...seat.line, token: grant.token, nominal: grant.nominal }, this.session));
  }

  revoke({ shard, token, reason }) {
    const seat = this.seats.get(shard);
    if (!seat || !seat.grant || seat.grant.token !== token) return;
    seat.isRevoked = true;
    if (seat.term) seat.term.lease.askToStop(reason);
    else this.giveBack(seat);
  }

  async run(seat, lease) {
    const { shard } = seat;
    const term = seat.term = { lease };
    this.hasWorked = true;
    if (this.session.reportsStart) lease.onFirstSign = () => this.reportOfRun('started', shard, lease);
    lease.watch(`-${shard}`, this.options, (why) => {
      term.outcome = STUCK;
      this.reportOfRun('ended', shard, lease, STUCK);
      if (!term.lingers) this.releaseAfter(lease.untilReport(), seat);
      this.onChange();
      this.complain(`giving up shard ${shard}: ${why}`);
    });
    const work = (lead) => this.work({ ...lead, shard, shards: this.shards });
    const { ended, failed, error, lateness } = await lease.run(work, this.options);
    term.hasSettled = true;
    if (!ended) term.outcome = { status: Number(failed) };
    if (term.lingers) {
      if (seat.isDeclined) this.report(`-${shard}/ready`);
      Object.assign(seat, { term: undefined, isDeclined: false });
    } else if (this.session && (mayGoOn({ failed, error }, this.options) || this.options.forks || lease.isStuck)) {
      const isKnown = lease.isStuck || (ended && ended.code !== 'cancelled'); // The daemon knows why the run has ended.
      if (!isKnown) this.reportOfRun('ended', shard, lease, term.outcome || CLEAN_STOP);
      this.releaseAfter(lease.untilReport(), seat);
    } else {
      this.release(seat);
    }
    this.onChange();
    if (lateness) this.complain(`the work of shard ${shard} ${lateness}`);
    if (failed) this.complain(`the work of shard ${shard} has failed: ${Object(error).stack || error}`);
  }

  releaseAfter(milliseconds, seat) {
    clearTimeout(seat.term.cooling);
    seat.term.cooling = setTimeout(() => this.release(seat), milliseconds);
  }

  release(seat) {
    const { term } = seat;
    clearTimeout(term.cooling);
    term.lease.drop('expired');
    term.lingers = !term.hasSettled;
    if (!term.lingers) seat.term = undefined;
    const isNewest = seat.grant?.token === term.lease.token;
    if (isNewest || seat.isRevoked || term.outcome || this.isLeaving) this.giveBack(seat, term.outcome);
    else if (seat.grant) this.report(`-${seat.shard}/ready`); // That newer token begins with its next deadline.
    this.onChange();
  }

  giveBack(seat, outcome) {
    const { shard, grant, term } = seat;
    if (!grant) return;
    Object.assign(seat, { grant: undefined, isRevoked: false, isDeclined: Boolean(term) });
    this.report(`-${shard}/stopped`, { token: grant.token, ...outcome, ...(term && { busy: 1 }) });
  }

  // Says `started` or `ended`, and keeps the token.
  reportOfRun(what, shard, { token }, outcome) {
    this.report(`-${shard}/${what}`, { token, ...outcome });
  }

  // One at a time, as a drain revokes all shards at once. The daemon extends a token until it has heard.
  report(suffix, fields) {
    const { session } = this;
    if (this.isLeaving && !this.hasWorked) return; // serve() declines all tokens at once.
    if (session) this.reports = this.reports.then(() => session.deliver(suffix, fields));
  }
}

module.exports = { Share };
