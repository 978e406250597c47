// The word with which a wait gives up.
'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const bellwether = require('..');
const { FakeNode } = require('../testing');

const JOINED = { event: 'joined', secret: 'fake', lock: true, slot: 60 };
const pending = (reason) => ({ event: 'pending', reason, text: reason });
const lost = (reason) => ({ event: 'lost', reason, final: false, text: reason });

// The reasons of lock(), lead() and once(). Each call has a node of its own, which `prepare` gets first.
function reasonsAfter(context, prepare) {
  const once = (name, ...rest) => bellwether.once(name, '1m', ...rest);
  return Promise.all([bellwether.lock, bellwether.lead, once].map(async (call) => {
    const node = await FakeNode.start();
    context.after(() => node.close());
    await prepare(node);
    const error = await call('stock', assert.fail, { runDir: node.runDir, timeout: 1500, log() {} }).catch((it) => it);
    assert.equal(error.code, 'timeout');
    return error.reason;
  }));
}

const saying = (...lines) => (node) => {
  node.welcome = (stream) => lines.forEach((line) => stream.write(`${JSON.stringify(line)}\n`));
};

// Not even the signs of life and the answer to the last report come.
const hangingAfter = (...lines) => (node) => {
  node.answer = (request, response) => {
    if (!request.url.includes('secret')) lines.forEach((line) => response.write(`${JSON.stringify(line)}\n`));
  };
};

test('each kind of wait names the cause that stands at its end', async (context) => {
  await Promise.all([
    ['held', saying(JOINED, pending('held'))],
    ['no_majority', saying(JOINED, pending('held'), pending('no_majority'))],
    ['of_a_later_version', saying(JOINED, pending('of_a_later_version'))],
    ['', saying(JOINED, pending('paused'), pending('not_leading'))],
    ['', saying(JOINED)],
    ['', saying(JOINED, lost('unknown'))],
    ['limit', saying(lost('limit'))],
    ['paused', saying(lost('paused'))],
    ['no_daemon', (node) => node.vanish()],
    ['no_daemon', hangingAfter()],
    ['no_daemon', hangingAfter({ ...JOINED, unused: true }, pending('held'))],
    ['no_daemon', (node) => {
      node.welcome = (stream) => {
        [JOINED, pending('held')].forEach((line) => stream.write(`${JSON.stringify(line)}\n`));
        setImmediate(() => node.vanish());
      };
    }],
  ].map(async ([word, prepare], index) => {
    assert.deepEqual(await reasonsAfter(context, prepare), [word, word, word], `in story ${index}`);
  }));
});
