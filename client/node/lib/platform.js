// What differs between Node.js on Linux and other systems and runtimes.
'use strict';

const fs = require('node:fs');
const os = require('node:os');
const { BellwetherError } = require('./error');

const IS_LINUX = process.platform === 'linux';
const OTHER_RUNTIME = (process.versions.bun && 'Bun') || (process.versions.deno && 'Deno');
const PORT_FILE = 'fake.port'; // In the run directory of a FakeNode on other systems. It names a port of 127.0.0.1.

function openUptime() {
  try {
    return fs.openSync('/proc/uptime', 'r');
  } catch {
    return undefined;
  }
}

// The file stays open. os.uptime() opens it for each call, and counts only whole seconds while the process has no free
// descriptor. That would end a short lease.
const uptimeFile = IS_LINUX ? openUptime() : undefined;
const uptimeText = Buffer.alloc(32);

// In seconds; NaN if the file cannot be read.
function readUptime() {
  if (uptimeFile === undefined) return NaN;
  try {
    const length = fs.readSync(uptimeFile, uptimeText, 0, uptimeText.length, 0);
    return parseFloat(uptimeText.toString('latin1', 0, length));
  } catch {
    return NaN;
  }
}

// The exact clock stands still while the host sleeps. The uptime goes on, but is coarse.
const monotonicNs = () => Number(process.hrtime.bigint());
const uptimeNs = () => (IS_LINUX ? (readUptime() || os.uptime()) * 1e9 : monotonicNs());
const UPTIME_STEP = uptimeFile === undefined ? 1e9 : 1e7; // Without that file, Node.js may count whole seconds.

// The error for a line that was sent later than now.
function clockError() {
  return new BellwetherError('clock', OTHER_RUNTIME
    ? `${OTHER_RUNTIME} cannot lead, because its process.hrtime is not the system's: run this program with Node.js`
    : 'the clock of the daemon is ahead of that of this process: run both on one kernel and in one time namespace');
}

module.exports = { IS_LINUX, OTHER_RUNTIME, PORT_FILE, UPTIME_STEP, clockError, monotonicNs, uptimeNs };
