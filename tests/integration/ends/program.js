// The program for Node.js. __init__.py describes it.
'use strict';

const fs = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { lead, leadShards } = require('bellwether-client');

const { CATCHES, ELECTION, FORKS, HOST, RELEASE_ON_ERROR, SHARDS, STUCK_AFTER } = process.env;
const { STEPS, START_TAKES = 0, STOP_TAKES = 0 } = process.env;

function has(fault) {
  const isOnce = fs.existsSync(`${HOST}.${fault}-once`);
  if (isOnce) fs.unlinkSync(`${HOST}.${fault}-once`);
  return isOnce || fs.existsSync(`${HOST}.${fault}`);
}

async function work({ shard = 0, token, mayAct }) {
  const step = () => fs.appendFileSync('journal', `${Date.now()} ${HOST} ${shard} ${token} ${process.pid}\n`);
  if (has('hangs')) {
    step();
    await sleep(3600000);
  }
  await sleep(1000 * START_TAKES);
  for (let steps = 0; mayAct(); await sleep(250)) {
    if (steps++ === Number(STEPS)) return;
    if (has('fails')) throw new Error('the work has failed');
    if (has('exits')) process.exit(143);
    step();
  }
  await sleep(1000 * STOP_TAKES);
  if (has('fails-at-stop')) throw new Error('the stop has failed');
}

const stopping = new AbortController();
process.once('SIGTERM', () => stopping.abort());
const options = {
  signal: stopping.signal, stuckAfter: STUCK_AFTER && 1000 * STUCK_AFTER, forks: Boolean(FORKS),
  releaseOnError: Boolean(RELEASE_ON_ERROR),
};

async function serve() {
  while (!stopping.signal.aborted) await lead(ELECTION, work, options).catch(CATCHES && (() => sleep(500)));
}

if (Number(SHARDS)) leadShards(ELECTION, Number(SHARDS), work, options);
else serve();
