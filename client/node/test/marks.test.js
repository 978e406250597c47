// The headers with which a call says what only the program knows.
'use strict';

const assert = require('node:assert/strict');
const { executionAsyncId } = require('node:async_hooks');
const { execFileSync } = require('node:child_process');
const { test } = require('node:test');
const bellwether = require('..');
const { FakeNode } = require('../testing');

const idle = () => {};

async function setUp(context) {
  const node = await FakeNode.start({ patience: 60000 });
  context.after(() => node.close());
  const requests = [];
  node.server.on('request', ({ url, headers }) => url.includes('secret=') || requests.push({ url, headers }));
  const options = { runDir: node.runDir, log: idle };
  const granted = async (call) => (await Promise.all([call, node.grant()]))[0];
  const lock = (name, work = idle) => granted(bellwether.lock(name, work, options));
  const marked = (header) => requests.filter(({ headers }) => headers[header] === '1')
    .map(({ url }) => url.match(/\/lead\/([^?]*)/)[1]);
  return { node, options, requests, granted, lock, marked };
}

function gate() {
  let open;
  return Object.assign(new Promise((resolve) => { open = resolve; }), { open });
}

test('only a call in the context of a held lock is marked', async (context) => {
  const { lock, marked } = await setUp(context);
  const [isInside, isOver] = [gate(), gate()];
  const other = isInside.then(() => lock('other'));
  let afterwards;
  await lock('outer', async () => {
    await lock('inner', () => lock('innermost'));
    await lock('second');
    isInside.open();
    await other;
    afterwards = isOver.then(() => lock('afterwards'));
  });
  isOver.open();
  await afterwards;
  assert.deepEqual(marked('inner-lock'), ['inner', 'innermost', 'second']);
});

test('a call that a holder starts as its last act is not marked', async (context) => {
  const { lock, marked } = await setUp(context);
  let next;
  await lock('first', async () => {
    next = lock('next');
  });
  await next;
  assert.deepEqual(marked('inner-lock'), []);
});

test('the end of one lock leaves the context of another', async (context) => {
  const { lock, marked } = await setUp(context);
  const [isHeld, hasOtherEnded] = [gate(), gate()];
  const outer = lock('outer', async () => {
    isHeld.open();
    await hasOtherEnded;
    await lock('inner');
  });
  await isHeld;
  await lock('other');
  hasOtherEnded.open();
  await outer;
  assert.deepEqual(marked('inner-lock'), ['inner']);
});

test('a chain of tasks is marked only under its outermost lock', async (context) => {
  const { lock, marked } = await setUp(context);
  const visits = [];
  const visit = (page, hasLock) => visits.push(lock(`page-${page}`, async () => {
    hasLock.open();
    await visits[page - 1];
    if (page === 4) return;
    const nextHasLock = gate();
    visit(page + 1, nextHasLock);
    await nextHasLock;
  }));
  visit(0, gate());
  for (const each of visits) await each;
  assert.deepEqual(marked('inner-lock'), ['page-1', 'page-3']);
});

test('a call that asks again after the end of the outer lock is marked no more', async (context) => {
  const { node, options, requests, granted, lock, marked } = await setUp(context);
  let late;
  await lock('outer', async () => {
    late = bellwether.lock('late', idle, options);
    await node.until(() => node.candidates.size === 2, 'the second call does not wait');
  });
  await node.lose();
  await granted(late);
  assert.deepEqual([requests.length, marked('inner-lock')], [3, ['late']]);
});

test('without a held lock, no hook slows the promises of the program', () => {
  // Node.js gives a promise an id only while a hook is on. The test runner has hooks of its own.
  const program = async (folder) => {
    const node = await require(`${folder}/../testing`).FakeNode.start({ patience: 60000 });
    await Promise.all([require(`${folder}/..`).lock('stock', () => {}, { runDir: node.runDir }), node.grant()]);
    await node.close();
    setImmediate(async () => {
      const before = await Promise.resolve().then(executionAsyncId);
      console.log(before === await Promise.resolve().then(executionAsyncId));
    });
  };
  const code = `const { executionAsyncId } = require('node:async_hooks'); (${program})(process.argv[1])`;
  assert.equal(execFileSync(process.execPath, ['-e', code, __dirname], { encoding: 'utf8' }), 'true\n');
});

test('only lead() says that it is a service', async (context) => {
  const { node, options, granted, lock, marked } = await setUp(context);
  await lock('lock');
  await granted(bellwether.lead('service', idle, options));
  await granted(bellwether.once('job', '1d', idle, options));
  const stopping = new AbortController();
  const shards = bellwether.leadShards('shards', 1, () => stopping.abort(), { ...options, signal: stopping.signal });
  await Promise.all([shards, node.grant({ shard: 0 })]);
  assert.deepEqual(marked('service'), ['service']);
});
