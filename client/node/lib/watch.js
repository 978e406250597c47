// Tells which node leads.
'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { isDeepStrictEqual } = require('node:util');
const { BellwetherError } = require('./error');
const { find } = require('./find');
const { SILENCE, ask, askForLine, pathOf, pauser } = require('./http');
const { check } = require('./options');
const { monotonicNs } = require('./platform');
const { NAME_RULE } = require('./refusals');

const ASK_EVERY = 20; // Milliseconds.

function announcementOf(json) {
  const said = JSON.parse(json);
  const { token, reason, metadata } = said;
  return { leader: said.leader, isLeader: said.is_leader, token, reason, metadata };
}

async function askForLeader(election, { runDir, signal }) {
  return announcementOf(await askForLine(await find(runDir), 'GET', pathOf('/elections/', election), signal));
}

async function leader(election, options = {}) {
  check('leader', election, options);
  if (election === '') throw new BellwetherError('bad_request', NAME_RULE); // The daemon would list all elections.
  return askForLeader(election, options);
}

async function owner(election, shard, options = {}) {
  check('owner', election, options);
  const { wait = 0 } = options;
  for (const giveUpAt = monotonicNs() + 1e6 * wait; ; await sleep(ASK_EVERY, null, { signal: options.signal })) {
    const news = await askForLeader(`${election}-${shard}`, options);
    if ((news.leader && Object.keys(news.metadata).length) || !(monotonicNs() < giveUpAt)) return news;
  }
}

async function* listen(election, options) {
  const { runDir, signal = new AbortController().signal } = options;
  const path = pathOf('/events/', election);
  const pause = pauser(election, options, signal);
  while (!signal.aborted) {
    try {
      for await (const line of ask(await find(runDir), 'GET', path, { signal, timeout: SILENCE })) {
        if (line.startsWith('data:')) yield announcementOf(line.slice('data:'.length));
      }
    } catch (error) {
      if (error instanceof BellwetherError) throw error;
      if (!signal.aborted) yield { leader: null, isLeader: false, token: 0, reason: 'unknown', metadata: {} };
      await pause(error);
    }
  }
}

async function* watch(election, options = {}) {
  check('watch', election, options);
  let last;
  for await (const news of listen(election, options)) {
    if (!isDeepStrictEqual(news, last)) yield news;
    last = news;
  }
}

module.exports = { leader, owner, watch };
