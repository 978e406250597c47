// The program for Node.js. __init__.py describes it.
'use strict';

const fs = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { lock, once } = require('bellwether-client');

const { ELECTION, SHAPE, OUTER, INNER, TIMEOUT } = process.env;

async function serve(number) {
  for (;;) {
    await lock(`${ELECTION}_order${number}`, async () => {
      console.log('holds');
      do await sleep(100); while (!fs.existsSync('go'));
      await lock(`${ELECTION}_ledger`, () => console.log('books'));
    });
  }
}

const visit = (page) => lock(`${ELECTION}_page${page % 8}`, async () => {
  console.log('visits');
  await sleep(200);
  visit(page + 1);
  await sleep(400);
});

async function takePair() {
  console.log('holds');
  do await sleep(100); while (!fs.existsSync('go'));
  await lock(`${ELECTION}_${INNER}`, () => console.log('books'), { timeout: TIMEOUT && 1000 * TIMEOUT });
}

if (SHAPE === 'job') once(`${ELECTION}_job`, '1d', () => console.log('books'));
else if (SHAPE === 'pair') lock(`${ELECTION}_${OUTER}`, takePair);
else if (SHAPE === 'chain') visit(0);
else [0, 1, 2, 3].forEach(serve);
