// Ends a process whose work is stuck.
'use strict';

const { isMainThread } = require('node:worker_threads');

const STATUS_OF_STUCK = 121; // As of `bellwether run`.
const IN_THREAD_POOL = /^(FSReq|Get\w+InfoReq)/;

function exitAsStuck(line) {
  try {
    process.stderr.write(`${line}\n`); // It does not wait for a pipe that is full.
    process.removeAllListeners('exit');
    // Node.js waits for its thread pool at an exit, and a call to a file system or a resolver may be what hangs.
    const mayBlock = process.getActiveResourcesInfo().some((kind) => IN_THREAD_POOL.test(kind));
    // In a worker, process.exit() would end only that thread.
    if (mayBlock || !isMainThread) process.kill(process.pid, 'SIGKILL');
  } finally {
    process.exit(STATUS_OF_STUCK);
  }
}

module.exports = { exitAsStuck };
