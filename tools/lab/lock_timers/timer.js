// The program for Node.js. tools/compare_clients.py describes it.
'use strict';

const { lock } = require('bellwether-client');

const [callers, first, count] = process.argv.slice(2).map(Number);
let locks = 0;

function work() {
  locks += 1;
  if (locks !== first && locks !== first + count) return;
  const { user, system } = process.cpuUsage();
  console.log(Math.round(performance.now() * 1000), String(user + system));
}

async function call() {
  while (locks < first + count) await lock('timed', work);
}

for (let caller = 0; caller < callers; caller += 1) call();
