// Knows whether a call for a lock comes from inside another lock. The daemon serves such a call even at a drain.
'use strict';

const { AsyncLocalStorage } = require('node:async_hooks');

// Only the outermost lock counts. Otherwise tasks that begin each other under locks would hold up a drain for ever.
const outermost = new AsyncLocalStorage();

// The outermost lock of the caller's context, if that is still held. Its `isHeld` turns false when its work ends.
function lockAround() {
  const around = outermost.getStore();
  return around?.isHeld ? around : undefined;
}

async function runAsOutermost(work, leadership) {
  const around = { isHeld: true };
  try {
    return await outermost.run(around, work, leadership);
  } finally {
    around.isHeld = false;
  }
}

module.exports = { lockAround, runAsOutermost };
