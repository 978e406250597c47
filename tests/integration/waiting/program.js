// The program for Node.js. __init__.py describes it.
'use strict';

const { lead, leadShards, once } = require('bellwether-client');

const { ELECTION, KIND, LOOP, TIMEOUT } = process.env;
const stopping = new AbortController();
const { signal } = stopping;
const work = () => console.log('begins');

async function ask() {
  const options = { signal: KIND === 'server' ? undefined : signal, timeout: TIMEOUT && 1000 * TIMEOUT };
  try {
    await (KIND === 'job' ? once(ELECTION, '1d', work, options) : lead(ELECTION, work, options));
  } catch (error) {
    if (error === signal.reason) return;
    if (error.code !== 'timeout') throw error;
    console.log(`timeout: ${error.message}`);
    if (LOOP) await ask();
  }
}

if (KIND === 'server') {
  setInterval(ask, 200);
} else {
  process.once('SIGTERM', () => stopping.abort());
  if (KIND === 'set') leadShards(ELECTION, 1, work, { signal });
  else ask();
}
