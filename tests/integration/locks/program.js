// The program for Node.js. __init__.py describes it.
'use strict';

const { once } = require('node:events');
const { existsSync, writeSync } = require('node:fs');
const { createInterface } = require('node:readline');
const { setTimeout: sleep } = require('node:timers/promises');
const bellwether = require('bellwether-client');

const KINDS = { timeout: 'timeout', interrupted: 'interrupted', bad_request: 'refused', AbortError: 'cancelled' };
const orders = new Map();
const cancels = new Map();
const say = (call, event) => writeSync(1, `${call} ${Date.now()} ${event}\n`);
const stopping = process.env.GRACEFUL && new AbortController();
if (stopping) process.on('SIGTERM', () => stopping.abort());

function block() {
  while (!existsSync(process.env.GATE)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
}

async function obey(call, name, { mayAct, signal }) {
  for (;;) {
    await sleep(50);
    const order = orders.get(call);
    if (order === 'hang') continue;
    if (order === 'block') return block();
    if (['sleep', 'regret', 'echo'].includes(order) && !signal.aborted) await once(signal, 'abort');
    if (!mayAct()) {
      say(call, 'told');
      if (order === 'echo') cancels.get(call).signal.throwIfAborted();
      if (order !== 'regret') return undefined;
    }
    if (order === 'fail' || order === 'regret') throw new Error(`error of ${call}`);
    if (order === 'exit') process.exit(3);
    if (order === 'nest') await lock(`${call}-inner`, name, { timeout: 500 });
    if (order) return undefined;
  }
}

async function lock(call, name, options) {
  const cancelling = stopping || new AbortController();
  cancels.set(call, cancelling);
  say(call, 'asks');
  try {
    const result = await bellwether.lock(name, async (held) => {
      say(call, `begins ${held.token}`);
      await obey(call, name, held).finally(() => say(call, 'ends'));
      return `result of ${call}`;
    }, { ...options, signal: cancelling.signal });
    say(call, `gives result ${result}`);
  } catch (error) {
    const reason = error.code === 'timeout' ? `(${error.reason}) ` : '';
    say(call, `gives ${KINDS[error.code] || KINDS[error.name] || 'error'} ${reason}${error.message}`);
  }
}

createInterface({ input: process.stdin }).on('line', (line) => {
  const [call, order, name, ...words] = line.split(' ');
  const given = Object.fromEntries(words.map((word) => word.split('=')).map(([key, value]) => [key, Number(value)]));
  if (order === 'cancel') {
    cancels.get(call).abort();
  } else if (order !== 'lock') {
    orders.set(call, order);
  } else {
    lock(call, name, {
      timeout: given.timeout, stuckAfter: given.stuck_after, forks: Boolean(given.forks),
      releaseOnError: Boolean(given.release_on_error),
    });
  }
});
