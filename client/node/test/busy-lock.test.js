// The reason `held` outlasts the moment between two holders of a lock.
'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const bellwether = require('..');
const { Cause } = require('../lib/cause');
const { FakeNode } = require('../testing');

// A line comes every 100 ms, from 0 on. Returns the word at that millisecond.
function wordAt(millisecond, ...lines) {
  const cause = new Cause(false, 0, assert.fail, true);
  lines.map((line) => line.split(' ')).forEach(([event, reason], index) => cause.hear({ event, reason }, 1e8 * index));
  return cause.word(1e6 * millisecond);
}

test('held lasts for a second after the lock is free, and any later cause replaces it', () => {
  const [held, free] = ['pending held', 'pending not_leading'];
  assert.equal(wordAt(1099, held, free), 'held');
  assert.equal(wordAt(1100, held, free), '');
  assert.equal(wordAt(1099, held, 'granted'), 'held');
  assert.equal(wordAt(1100, held, free, free, 'granted'), '');
  assert.equal(wordAt(2000, held, free, held), 'held');
  assert.equal(wordAt(2000, held, free, 'pending drained'), 'drained');
  assert.equal(wordAt(300, held, free, 'pending drained', free), '');
  assert.equal(wordAt(300, held, free, 'lost limit'), 'limit');
  assert.equal(wordAt(300, held, free, 'lost unknown'), '');
});

test('a timeout long after the lock was held names no holder, in its reason or in its text', async (context) => {
  const node = await FakeNode.start();
  context.after(() => node.close());
  const lines = [{ event: 'joined', secret: 'fake', lock: true }, { event: 'pending', reason: 'held', text: 'held' },
    { event: 'pending', reason: 'not_leading', text: 'free' }];
  node.welcome = (stream) => lines.forEach((line) => stream.write(`${JSON.stringify(line)}\n`));
  await assert.rejects(bellwether.lock('stock', assert.fail, { runDir: node.runDir, timeout: 0 }),
    { reason: '', message: 'this call did not get the lock at this try' });
});
