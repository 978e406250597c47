// What the types of the Node.js package must accept and reject. tools/lint/clients.sh compiles this file.
import { BellwetherError, lead, leadShards, leader, lock, once, owner, watch } from '../../../client/node/index.js';
import { FakeNode } from '../../../client/node/testing.js';

export async function accepted(signal: AbortSignal): Promise<string | null> {
  await lead('jobs', async ({ token, signal: ending, mayAct, timeLeft }) => {
    while (mayAct() && timeLeft() > 10 && !ending.aborted) token.toFixed();
  }, { signal, metadata: { port: 80 }, priority: 3, forks: true, timeout: 500, runDir: '/run', log: console.log });
  try {
    const ran: boolean = await once('report', '1d', ({ slot }) => slot.toISOString());
    for await (const news of watch('jobs', { signal })) if (ran && news.isLeader) break;
  } catch (error) {
    if (error instanceof BellwetherError) return error.reason ?? error.code;
  }
  return (await leader('jobs')).leader;
}

export async function withShards(): Promise<number | undefined> {
  await using node = await FakeNode.start({ patience: 100 });
  await leadShards('orders', 12, ({ shard, shards, token }) => shard + shards + token, { runDir: node.runDir });
  await leadShards('orders', 12, () => node.wasStuck(1001), { stuckAfter: 30000, exitWhenStuck: true });
  await lead('jobs', () => {}, { grace: 60000 });
  await once('report', '1d', () => {}, { at: new Date(), timeZone: 'Europe/London' });
  await once('report', '1d', () => {}, { at: Temporal.Now.instant() });
  await node.lose('a_word_of_a_later_release');
  node.announce(await owner('orders', 3, { wait: 500 }), { shard: 3 });
  return node.stopped(await node.grant({ shard: 3 }));
}

export async function withLock(signal: AbortSignal): Promise<number> {
  const text: string = await lock('stock', ({ token }) => token.toFixed(), { timeout: 0, releaseOnError: true });
  return lock('stock', async ({ mayAct }) => (mayAct() ? text.length : 0), { signal, grace: 60000 });
}

export async function rejected(): Promise<string> {
  // @ts-expect-error: no call for a lock preempts another.
  await lock('stock', () => {}, { priority: 3 });
  // @ts-expect-error: the call gives the value of its work.
  (await lock('stock', async () => 3)).toUpperCase();
  // @ts-expect-error: the daemon derives the priority of a shard.
  await leadShards('orders', 12, () => {}, { priority: 3 });
  // @ts-expect-error: a number could be seconds or milliseconds.
  await once('report', 60, () => {});
  // @ts-expect-error: its zone would be ignored.
  await once('report', '1d', () => {}, { at: Temporal.Now.zonedDateTimeISO() });
  // @ts-expect-error: only a job has a slot.
  await lead('jobs', ({ slot }) => slot);
  // @ts-expect-error: there may be no leader.
  return (await leader('jobs')).leader;
}
