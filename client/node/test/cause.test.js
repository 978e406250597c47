'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { Cause } = require('../lib/cause');

const STORY = [[0, 'joined'], [1, 'pending', 'no_majority'], [2, 'pending', 'drained'], [59, 'alive'], [60, 'alive'],
  [61, 'alive'], [62, 'pending', 'of_a_later_version'], [63, 'pending', 'not_leading'], [64, 'pending', 'drained'],
  [65, 'granted']];

function logOf(isJob, story = STORY) {
  const logged = [];
  let now;
  const cause = new Cause(isJob, 0, (text) => logged.push(`${now} ${text}`));
  for (const [second, event, reason] of story) {
    now = second;
    cause.hear({ event, reason, text: reason }, 1e9 * second);
  }
  return logged;
}

test('a cause is logged after a minute and when it changes, but not by a job', () => {
  assert.deepEqual(logOf(false), ['60 waiting to lead: drained', '62 waiting to lead: of_a_later_version',
    '63 the cause of the wait has ended', '64 waiting to lead: drained', '65 the cause of the wait has ended']);
  assert.deepEqual(logOf(true), []);
});

test('no cause is logged in the first five seconds of a stream', () => {
  const story = [[100, 'joined'], [100, 'pending', 'no_majority'], [104, 'pending', 'drained'], [105, 'alive']];
  assert.deepEqual(logOf(false, story), ['105 waiting to lead: drained']);
});
