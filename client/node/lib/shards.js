// Runs a function for each shard that this process owns.
'use strict';

const { BellwetherError } = require('./error');
const { find } = require('./find');
const { onAbort, pauser } = require('./http');
const { check, promisesOf, wishesOf } = require('./options');
const { Session, requestOf } = require('./session');
const { Share } = require('./share');

async function leadShards(election, shards, work, options = {}) {
  if (typeof shards !== 'number' || typeof work !== 'function') {
    throw new TypeError('write leadShards(election, shards, work, options), with a number and a function');
  }
  check('leadShards', election, options);
  const { runDir, signal = new AbortController().signal } = options;
  const query = new URLSearchParams({ shards, ...wishesOf(options), ...promisesOf(options) });
  const request = requestOf(election, query, options);
  const pause = pauser(election, options, signal);
  const share = new Share(shards, work, options, request.complain);
  const forget = onAbort(signal, () => share.leave());
  try {
    while (!signal.aborted) {
      try {
        await share.serve(new Session(await find(runDir), request));
      } catch (error) {
        if (error instanceof BellwetherError) throw error;
        await pause(error);
      }
    }
  } finally {
    await share.awaitWork();
    forget();
  }
}

module.exports = { leadShards };
