// Starts and ends the thread that reads for all streams.
'use strict';

const { Worker } = require('node:worker_threads');
const { OTHER_RUNTIME } = require('./platform');
const source = require('./reader-source');

// The thread loads no hook of the program, and leaves its standard output alone. The usual room for compiled code would
// take hundreds of megabytes of a limited address space.
const OPTIONS = {
  eval: true, execArgv: [], env: {}, stdout: true, stderr: true,
  resourceLimits: { codeRangeSizeMb: 16, maxYoungGenerationSizeMb: 2 },
};

let current;

class Reader {
  constructor() {
    this.users = new Set();
    this.worker = new Worker(source, OPTIONS);
    this.worker.on('message', ({ isIdle }) => {
      if (isIdle && !this.users.size) this.end();
      else this.worker.postMessage('turned');
    });
    this.worker.on('error', (error) => this.end(error));
    this.worker.unref(); // Only the port of an open stream keeps the process alive.
  }

  end(error) {
    if (current === this) current = undefined;
    this.worker.terminate();
    this.users.forEach((onFailure) => onFailure(error));
  }

  open(wish, onFailure) {
    this.worker.postMessage(wish, [wish.port]);
    this.users.add(onFailure);
    return () => this.users.delete(onFailure);
  }
}

// Lets the thread open a stream. Returns a function to call when that is closed. Throws if Node.js allows no thread.
function readInThread(wish, onFailure) {
  // Bun does not fill the buffer of `onread`, so the thread would hear nothing.
  if (OTHER_RUNTIME) throw new Error(`it needs Node.js, and this is ${OTHER_RUNTIME}`);
  current = current || new Reader();
  return current.open(wish, onFailure);
}

module.exports = { readInThread };
