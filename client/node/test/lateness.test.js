// The warning of work that may have run beside the next leader.
'use strict';

const assert = require('node:assert/strict');
const events = require('node:events');
const { test } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const bellwether = require('..');
const { FakeNode } = require('../testing');

const LEASE = 1500; // Longer than a stall of the host.
const CALLS = [
  [undefined, (work, options) => bellwether.lead('jobs', work, options)],
  [0, (work, options) => bellwether.leadShards('orders', 1, work, options)],
];

// A hand-over begins, and the step outlasts the last deadline of its token. `callOff` grants the next token. Returns
// whether the call has warned of the step.
async function warnsAfter(context, [shard, call], callOff) {
  const node = await FakeNode.start({ patience: 60000 });
  context.after(() => node.close());
  const [stopping, step, logged] = [new AbortController(), new events.EventEmitter(), []];
  const begun = events.once(step, 'begins');
  const work = () => step.emit('begins') && events.once(step, 'ends');
  const result = call(work, { runDir: node.runDir, signal: stopping.signal, log: (text) => logged.push(text) });
  const token = await node.grant({ shard });
  await begun;
  node.revoke(token);
  await callOff({ node, token, grant: (lease) => node.grant({ shard, lease }) });
  await sleep(LEASE + 300);
  stopping.abort();
  step.emit('ends');
  await result;
  return logged.some((text) => text.includes('beside the next leader'));
}

// grant() reads the clock at once, because the process already waits. So no gap lies between the two deadlines.
async function withoutGap({ node, token, grant }, lease) {
  node.extend(token, LEASE);
  await grant(lease);
}

async function withGap({ node, token, grant }) {
  node.extend(token, 1);
  await sleep(50);
  await grant(60000);
}

test('a step is warned of only if the deadlines of its host have lapsed', async (context) => {
  const stories = [(given) => withoutGap(given, 60000), (given) => withoutGap(given, LEASE), withGap];
  for (const call of CALLS) {
    assert.deepEqual(await Promise.all(stories.map((story) => warnsAfter(context, call, story))), [false, true, true]);
  }
});
