// The program for Node.js. __init__.py describes it.
'use strict';

const { execSync } = require('node:child_process');
const events = require('node:events');
const fs = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { lead, leadShards, lock, once } = require('bellwether-client');

const { BLOCKS, ELECTION, HOST, SHAPE } = process.env;
const stopping = new AbortController();
process.on('SIGTERM', () => stopping.abort());
const STOP = { signal: stopping.signal };

const note = (event) => fs.writeSync(1, `${Date.now()} ${HOST} ${event}\n`);

async function step() {
  note('begins');
  await sleep(400);
  if (fs.existsSync('blocks')) {
    fs.unlinkSync('blocks');
    execSync(`sleep ${BLOCKS}`);
  }
  while (fs.existsSync('slow')) await sleep(100);
  note('ends');
}

async function steps({ mayAct }) {
  while (mayAct()) await step();
}

async function ofShard({ mayAct, shard }) {
  fs.writeFileSync(`${HOST}.${shard}`, '');
  while (mayAct()) await (fs.existsSync(`chosen.${shard}`) ? step() : sleep(200));
}

async function untilDone({ mayAct }) {
  while (mayAct()) {
    await step();
    if (fs.existsSync('done')) return fs.writeFileSync(`${HOST}.whole`, '');
  }
  return undefined;
}

async function polls({ mayAct, signal }) {
  while (mayAct()) await sleep(100, null, { signal });
}

async function lastWrite({ signal }) {
  await events.once(signal, 'abort');
  await lock(`${ELECTION}_lock`, () => fs.writeFileSync('locked', ''), { timeout: 3000 });
}

async function flush(leadership) {
  await steps(leadership);
  throw new Error('disk full');
}

const besideSteps = (other) => (leadership) => Promise.all([steps(leadership), other(leadership)]);

({
  service: () => lead(ELECTION, steps, STOP),
  shard: () => leadShards(ELECTION, 3, ofShard, STOP),
  job: () => once(ELECTION, '1d', untilDone, STOP),
  lock: () => lock(ELECTION, untilDone, STOP),
  beside: () => lead(ELECTION, besideSteps(polls), STOP),
  inner: () => lead(ELECTION, besideSteps(lastWrite), STOP),
  flush: () => lead(ELECTION, flush, STOP),
})[SHAPE]();
