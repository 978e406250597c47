// mayAct() reads the lines that have arrived, and after a stall waits for the next deadline.
'use strict';

const assert = require('node:assert/strict');
const { AsyncLocalStorage } = require('node:async_hooks');
const { once } = require('node:events');
const { test } = require('node:test');
const bellwether = require('..');
const { Lease } = require('../lib/lease');
const { FakeNode } = require('../testing');

test('a deadline that passes during a question ends nothing before the next deadline was waited for', () => {
  const timesLeft = [1, 0];
  const session = {
    catchUp(_, isDue) {
      if (isDue()) timesLeft.fill(1000);
    },
    explainExpiry() {},
  };
  const grant = { token: 1001, clock_ns: 0, valid_until_ns: 0, monotonic_valid_until_ns: 0, uptimeDeadline: 0 };
  const lease = new Lease(grant, session);
  clearTimeout(lease.expiry);
  lease.timeLeft = () => (timesLeft.length > 1 ? timesLeft.shift() : timesLeft[0]);
  assert.ok(lease.checkClock());
  assert.ok(lease.checkClock());
});

test('a shard whose grant is read during the step of another one does not begin in its context', async (context) => {
  const node = await FakeNode.start();
  context.after(() => node.close());
  const transaction = new AsyncLocalStorage();
  const stopping = new AbortController();
  const begunIn = [];
  const work = async ({ shard, mayAct }) => {
    begunIn.push(transaction.getStore());
    if (shard) return stopping.abort();
    await transaction.run('of shard 0', async () => {
      await node.grant({ shard: 1 });
      await new Promise(process.nextTick); // Only then does the fake write.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200); // The grant arrives meanwhile.
      mayAct();
    });
    return stopping.signal.aborted || once(stopping.signal, 'abort');
  };
  const call = bellwether.leadShards('orders', 2, work, { runDir: node.runDir, signal: stopping.signal });
  await Promise.all([call, node.grant({ shard: 0 })]);
  assert.deepEqual(begunIn, [undefined, undefined]);
});
