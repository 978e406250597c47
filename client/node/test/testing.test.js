'use strict';

const assert = require('node:assert/strict');
const events = require('node:events');
const { test } = require('node:test');
const pbkdf2 = require('node:util').promisify(require('node:crypto').pbkdf2);
const bellwether = require('..');
const { FakeNode } = require('../testing');

// `heard` yields each leadership that `work` gets. The work lasts until its signal.
async function setUp(context) {
  const node = await FakeNode.start({ patience: 60000 });
  const stopping = new AbortController();
  context.after(() => {
    stopping.abort();
    return node.close();
  });
  const program = new events.EventEmitter();
  const heard = events.on(program, 'lead');
  const work = (lead) => {
    program.emit('lead', lead);
    return events.once(lead.signal, 'abort');
  };
  const options = { runDir: node.runDir, signal: stopping.signal, metadata: { at: 'here' }, log() {} };
  return { node, stopping, options, work, next: async () => (await heard.next()).value[0] };
}

test('a service leads again after a revoke and a restart, until its deadline', async (context) => {
  const { node, options, work, next } = await setUp(context);
  bellwether.lead('jobs', work, options);
  let token = await node.grant();
  let lead = await next();
  assert.equal(lead.token, token);
  assert.equal(node.hasStopped(token), false);
  node.revoke(token, 'drain');
  assert.equal(await node.stopped(token), undefined);
  assert.equal(lead.signal.reason.code, 'drain');

  await node.vanish();
  await node.appear();
  token = await node.grant();
  lead = await next();
  node.extend(token, 1);
  await node.stopped(token);
  assert.equal(lead.signal.reason.code, 'expired');
});

test('a call that is aborted ends well if its node closes at once', async (context) => {
  const { node, stopping, options, work } = await setUp(context);
  const busy = Array.from({ length: 64 }, () => pbkdf2('', '', 1000, 64, 'sha512')); // Reads of files wait for these.
  const calls = [bellwether.lead('jobs', work, options), bellwether.leadShards('orders', 2, work, options)];
  stopping.abort();
  await Promise.all([node.close(), ...calls, ...busy]);
});

test('a job is skipped, or tells how it ended', async (context) => {
  const { node, options } = await setUp(context);
  const call = () => bellwether.once('report', '1d', () => assert.fail('no data'), options);
  assert.equal((await Promise.all([call(), node.skip()]))[0], false);
  const [token] = await Promise.all([node.grant(), assert.rejects(call(), /no data/)]);
  assert.deepEqual([node.hasStarted(token), await node.stopped(token)], [true, 1]);
});

test('each shard has its own leadership and owner', async (context) => {
  const { node, stopping, options, work, next } = await setUp(context);
  const call = bellwether.leadShards('orders', 12, work, options);
  await assert.rejects(node.grant(), /stands for 12 shards/);
  const third = await node.grant({ shard: 3 });
  assert.equal((await next()).shard, 3);
  const fifth = await node.grant({ shard: 5 });
  const kept = await next();
  node.revoke(third);
  await node.stopped(third);
  assert.equal(kept.mayAct(), true);

  node.announce({ leader: 'b' }, { shard: 3 });
  const waiting = bellwether.owner('orders', 3, { ...options, wait: 60000 });
  assert.deepEqual((await bellwether.owner('orders', 3, options)).metadata, {});
  node.announce({ leader: 'b', metadata: { at: 'there' } }, { shard: 3 });
  assert.deepEqual((await waiting).metadata, { at: 'there' });
  assert.deepEqual((await bellwether.owner('orders', 5, options)).metadata, { at: 'here' });
  stopping.abort();
  await call;
  assert.equal(node.hasStopped(fifth), true);
});

test('a shard fails or hangs', async (context) => {
  const { node, stopping, options } = await setUp(context);
  const work = ({ shard }) => (shard ? new Promise(() => {}) : assert.fail('a bad order'));
  const call = bellwether.leadShards('orders', 12, work, { ...options, stuckAfter: 1000 });
  for (const [shard, isStuck] of [[0, false], [1, true]]) {
    const token = await node.grant({ shard });
    assert.deepEqual([await node.stopped(token), node.wasStuck(token)], [1, isStuck]);
  }
  stopping.abort();
  await call;
});

test('an unknown option is named once', async (context) => {
  const { options } = await setUp(context);
  const said = [];
  const ask = () => bellwether.leader('jobs', { ...options, run_dir: '/run', log: (text) => said.push(text) });
  await ask();
  await ask();
  assert.deepEqual(said, ['bellwether: jobs: leader() ignores the option run_dir: it knows runDir, signal, log']);
  await assert.rejects(bellwether.lead('jobs', () => {}, { ...options, stuckAfter: '30s' }), /positive number/);
});

test('a watcher hears what is announced', async (context) => {
  const { node, options } = await setUp(context);
  const watcher = bellwether.watch('jobs', options);
  assert.equal((await watcher.next()).value.leader, null);
  node.announce({ leader: 'b' });
  assert.equal((await watcher.next()).value.leader, 'b');
});

test('await using closes the node', async () => {
  let runDir;
  {
    await using node = await FakeNode.start();
    runDir = node.runDir;
  }
  assert.equal(require('node:fs').existsSync(runDir), false);
});

test('a job takes its slot from a Temporal.Instant', { skip: !globalThis.Temporal }, async (context) => {
  const { node, options } = await setUp(context);
  const askedFor = [];
  const answer = node.answer;
  node.answer = (request, response) => {
    askedFor.push(new URL(request.url, 'http://fake').searchParams);
    return answer.call(node, request, response);
  };
  const at = globalThis.Temporal.Instant.from('2027-07-01T00:00:00Z');
  const ran = bellwether.once('report', '1d', () => {}, { ...options, at, timeZone: 'Asia/Kolkata' });
  await node.grant();
  assert.equal(await ran, true);
  const query = askedFor.find((each) => each.has('time'));
  assert.deepEqual([query.get('time'), query.get('utc_offset')], ['1814400000', '19800']);
});
