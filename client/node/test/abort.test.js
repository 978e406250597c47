// Work that throws its abort keeps the lead for the step beside it.
'use strict';

const assert = require('node:assert/strict');
const events = require('node:events');
const { test } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const bellwether = require('..');
const { FakeNode } = require('../testing');

const CALLS = [
  [undefined, (work, options) => bellwether.lead('jobs', work, options)],
  [0, (work, options) => bellwether.leadShards('orders', 1, work, options)],
  [undefined, (work, options) => bellwether.lock('stock', work, options).catch(() => {})],
];

// Returns the milliseconds from the abort until the node hears `stopped`.
async function heldFor([shard, call], end, more) {
  const node = await FakeNode.start({ patience: 60000 });
  const stopping = new AbortController();
  let abortedAt;
  const result = call(async ({ token, signal }) => {
    abortedAt = Date.now();
    node.revoke(token);
    await events.once(signal, 'abort');
    await end(signal);
  }, { runDir: node.runDir, signal: stopping.signal, ...more });
  await node.stopped(await node.grant({ shard, lease: 60000 }));
  const held = Date.now() - abortedAt;
  stopping.abort();
  await result;
  await node.close();
  return held;
}

// A stall of the host may lengthen one try.
const leastOf = async (...story) => Math.min(await heldFor(...story), await heldFor(...story), await heldFor(...story));
const throwsAbort = (signal) => sleep(1, null, { signal });

test('the next leader waits half a second after a thrown abort', async () => {
  for (const call of CALLS) assert.ok(await heldFor(call, throwsAbort) >= 495);
});

test('it does not wait after a return, or with releaseOnError', async () => {
  for (const call of CALLS) {
    assert.ok(await leastOf(call, () => {}) < 495);
    assert.ok(await leastOf(call, throwsAbort, { releaseOnError: true }) < 495);
  }
});
