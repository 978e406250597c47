// What the fake node knows of the calls for locks. It reads the streams of the candidates, in the order of their calls.
'use strict';

const isFree = (streams, name) => !streams.some((each) => each.lock === name && each.token);

// The call that has waited longest for a lock that no other call holds.
const nextWaiter = (streams) => streams.find((each) => each.lock !== undefined && isFree(streams, each.lock));

// The call that got a lock last, and still holds it.
const lastHolder = (streams) => streams.filter((each) => each.token).sort((a, b) => b.token - a.token)[0];

// Sends `pending` to each call for which the answer has changed.
function tellWaiters(streams, isHeldElsewhere) {
  for (const waiter of streams.filter((each) => each.lock !== undefined && !each.token)) {
    const isHeld = isHeldElsewhere || !isFree(streams, waiter.lock);
    if (isHeld === Boolean(waiter.knowsOfHolder)) continue;
    waiter.knowsOfHolder = isHeld;
    const [reason, text] = isHeld
      ? ['held', `another call holds the lock "${waiter.lock}"`]
      : ['not_leading', 'the test has not called grant() yet'];
    waiter.write(`${JSON.stringify({ event: 'pending', reason, text })}\n`);
  }
}

module.exports = { lastHolder, nextWaiter, tellWaiters };
