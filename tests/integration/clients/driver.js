// Uses the Node.js package as tests/integration/clients_test.py asks.
'use strict';

const events = require('node:events');
const fs = require('node:fs');
const readline = require('node:readline');
const { setTimeout: sleep } = require('node:timers/promises');
const bellwether = require('bellwether-client');

const { AT, EARLY, ELECTION, FORKS, HOST, SHARDS = 6, SLEPT_NS, TIMEOUT, ZONE } = process.env;
const { EXIT_WHEN_STUCK, GRACE, RELEASE_ON_ERROR, STOPS_IN, STUCK_AFTER } = process.env;
const stopping = new AbortController();
process.once('SIGTERM', () => stopping.abort());
const options = {
  signal: stopping.signal, timeout: TIMEOUT && 1000 * TIMEOUT, stuckAfter: STUCK_AFTER && 1000 * STUCK_AFTER,
  exitWhenStuck: Boolean(EXIT_WHEN_STUCK), grace: GRACE && 1000 * GRACE, releaseOnError: RELEASE_ON_ERROR && true,
};
const orders = readline.createInterface({ input: process.stdin })[Symbol.asyncIterator]();

async function obey({ token, signal, mayAct }) {
  console.log('leads', token);
  let order;
  while ((order = (await orders.next()).value) === 'wait') {
    if (!signal.aborted) await events.once(signal, 'abort');
    console.log('ended', signal.reason.code, mayAct());
  }
  if (order === 'fail') throw new Error('the work has failed');
}

const now = () => Number(process.hrtime.bigint()) + Number(SLEPT_NS);

async function writeSteps({ token, signal, mayAct, timeLeft }, journal) {
  const write = (word, at) => fs.appendFileSync(journal, `${word} ${at} ${token} ${process.pid} ${HOST}\n`);
  let word = 'start';
  for (let at = now(); mayAct(); at = now()) {
    write(word, at);
    word = 'work';
    for (; fs.existsSync(`${journal}.slow-on-${HOST}`); await sleep(10)) write(word, now());
    while (fs.existsSync(`${journal}.hangs-on-${HOST}`)) await sleep(50, null, { ref: false });
    await sleep(50, null, STOPS_IN ? {} : { signal });
  }
  if (STOPS_IN && word === 'work') {
    await sleep(1000 * STOPS_IN);
    const at = now();
    if (timeLeft() > 0) write('stop', at);
  }
}

const published = { ...options, metadata: { host: HOST } };

const modes = {
  work: (journal) => bellwether.lead(ELECTION || 'jobs', (lead) => writeSteps(lead, journal), published),

  share: (folder) => bellwether.leadShards(ELECTION || 'orders', Number(SHARDS),
    (lead) => writeSteps(lead, `${folder}/${ELECTION || 'orders'}-${lead.shard}.journal`), published),

  shards: (count) => bellwether.leadShards('orders', Number(count), async (lead) => {
    const { shard, shards, token, signal, mayAct } = lead;
    console.log('leads', shard, 'of', shards, 'with', token);
    if (shard === 1) throw new Error('the work has failed');
    if (shard === 0) return;
    await events.once(signal, 'abort');
    console.log('ended', shard, signal.reason.code, mayAct());
    if (shard === 2) await orders.next();
  }, { ...options, forks: Boolean(FORKS) }),

  async owner(shard) {
    const news = await bellwether.owner('orders', Number(shard), { wait: 60000 });
    console.log('owner', news.leader, news.metadata.host);
  },

  lead: (election) => bellwether.lead(election, obey, { ...options, priority: 7, forks: true }),

  async once(seconds) {
    if (EARLY) {
      const due = Math.floor(Date.now() / 1000 + 1.2);
      console.log('due', due);
      await sleep(1000 * due - 200 - Date.now());
    }
    const past = { makeUp: Boolean(process.env.MAKE_UP), again: Boolean(process.env.AGAIN) };
    console.log('ran', await bellwether.once('report', `${seconds}s`, (job) => {
      console.log('slot', job.slot / 1000);
      return obey(job);
    }, { ...options, at: AT && new Date(1000 * AT), timeZone: ZONE, ...past }));
  },

  async watch(election) {
    console.log('asked', (await bellwether.leader(election)).leader || '-');
    for await (const news of bellwether.watch(election, options)) {
      console.log('leader', news.leader || '-', news.metadata.host || '-');
    }
  },
};

// Without process.exit(), so that a timer or a socket that the package leaves behind shows as a hang.
modes[process.argv[2]](process.argv[3]).then(() => process.stdin.destroy());
