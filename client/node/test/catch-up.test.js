// After a stall, the last deadline may pass while the next one is on its way.
'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { Lease } = require('../lib/lease');

test('a deadline that passes during a question ends nothing before the next deadline was waited for', () => {
  const timesLeft = [1, 0];
  const session = {
    catchUp(_, isDue) {
      if (isDue()) timesLeft.fill(1000);
    },
    explainExpiry() {},
  };
  const lease = new Lease({ token: 1001 }, session);
  clearTimeout(lease.expiry);
  lease.timeLeft = () => (timesLeft.length > 1 ? timesLeft.shift() : timesLeft[0]);
  assert.ok(lease.checkClock());
  assert.ok(lease.checkClock());
});
