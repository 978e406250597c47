// Ends a process whose work is stuck.
'use strict';

const STATUS_OF_STUCK = 121; // As of `bellwether run`.

// process.exit() waits for the thread pool, and a call to a file system or a resolver may be what hangs.
function exitAsStuck(line) {
  try {
    process.stderr.write(`${line}\n`); // It does not wait for a pipe that is full.
    process.execve('/bin/sh', ['sh', '-c', `exit ${STATUS_OF_STUCK}`], {});
  } finally {
    // A worker may not call that, nor may a program under --permission, and an image may have no shell.
    process.kill(process.pid, 'SIGKILL');
    process.abort(); // The first process of a container survives its own SIGKILL.
  }
}

module.exports = { exitAsStuck };
