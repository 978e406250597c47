// The program for Node.js. __init__.py describes it.
'use strict';

const fs = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { lead, leadShards, lock, once } = require('bellwether-client');

const { ELECTION, HOST, PLANNED, SHAPE } = process.env;
const INNER = `${ELECTION}_lock`;
const TIMEOUT = 15000; // It is long, so that only the signal can end a wait in time.

const stopping = new AbortController();
process.on('SIGTERM', () => stopping.abort());
const OUTER = { signal: stopping.signal, grace: 20000 };

const note = (event) => fs.writeSync(1, `${Date.now()} ${HOST} ${event}\n`);

async function until(condition) {
  while (!condition()) await sleep(200);
}

async function step() {
  note('begins');
  await sleep(1000);
  await until(() => fs.existsSync('finish'));
  note('ends');
}

const guardedStep = ({ mayAct }) => mayAct() && step();

// Catches the errors at the call of the lock itself. Resolves to false after a timeout.
async function hold(name, work, options) {
  try {
    await lock(name, work, options);
  } catch (error) {
    if (error.code === 'timeout') return false;
    if (error.code !== 'interrupted' && error !== options.signal.reason) throw error;
  }
  return true;
}

async function lockedStep({ signal }) {
  while (!await hold(INNER, guardedStep, { signal, timeout: TIMEOUT }));
}

const repeat = (...parts) => async (leadership) => {
  while (leadership.mayAct()) {
    for (const part of parts) await part(leadership);
  }
};

async function failing() {
  if (fs.existsSync(`${HOST}.fails`)) throw new Error('the sibling has failed');
  await sleep(200);
}

async function job() {
  const work = ({ signal }) => lock(INNER, guardedStep, { signal, timeout: TIMEOUT });
  const ran = await once(ELECTION, '1d', work, { ...OUTER, at: new Date(1000 * PLANNED) }).catch(console.error);
  if (ran === false) await hold(INNER, guardedStep, OUTER);
}

async function loop() {
  while (!stopping.signal.aborted) await hold(ELECTION, guardedStep, OUTER);
}

async function siblings() {
  const services = [lead(ELECTION, repeat(lockedStep), OUTER), lead(`${ELECTION}_sibling`, repeat(failing), OUTER)];
  try {
    await Promise.all(services);
  } finally {
    stopping.abort();
    await Promise.allSettled(services);
  }
}

// --- A lock beside a step ---

async function returns(signal) {
  await until(() => signal.aborted);
  await sleep(1000);
}

async function throws(signal) {
  await until(() => signal.aborted);
  throw signal.reason; // As fetch() does.
}

async function stepWithinLease(signal) {
  note('begins');
  await until(() => signal.aborted);
  await sleep(3000);
  note('ends');
}

const beside = (call, work, otherStep) => lead(ELECTION, repeat(({ signal }) => Promise.all([
  call(INNER, () => {
    fs.writeFileSync(`${HOST}.holds`, '');
    return work(signal);
  }, { signal, timeout: TIMEOUT }),
  otherStep(signal),
])), OUTER);

const holdTwice = (...call) => Promise.all([hold(...call), hold(...call)]);

const untilSignal = () => until(() => stopping.signal.aborted); // As a scheduler or a server would.

({
  service: () => lead(ELECTION, repeat(lockedStep), OUTER),
  shard: () => leadShards(ELECTION, 1, repeat(lockedStep), OUTER),
  job: () => job().then(untilSignal),
  late: () => lead(ELECTION, repeat(step, lockedStep), OUTER),
  nested: () => hold(ELECTION, lockedStep, OUTER).then(untilSignal),
  loop,
  siblings,
  all_returns: () => beside(hold, returns, step),
  all_throws: () => beside(hold, throws, step),
  all_waits: () => beside(holdTwice, returns, step),
  bare_returns: () => beside(lock, returns, stepWithinLease),
  bare_throws: () => beside(lock, throws, stepWithinLease),
})[SHAPE]();
