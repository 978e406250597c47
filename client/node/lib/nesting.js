// Knows inside which locks a call is made. The daemon serves an inner lock even at a drain, and finds a deadlock.
'use strict';

const { AsyncLocalStorage } = require('node:async_hooks');

const MOST_OUTER_LOCKS = 32; // The daemon takes no more names.

const around = new AsyncLocalStorage();
const stillHeld = (locks) => locks.filter((lock) => lock.isHeld);

// The place of one call among the locks of its async context.
class Nest {
  constructor() {
    const { outermost, locks = [] } = around.getStore() ?? {};
    // Only the outermost lock makes a call an inner one. Otherwise tasks that begin each other under locks would hold
    // up a drain for ever.
    this.outermost = outermost?.isHeld ? outermost : undefined;
    this.locks = locks;
  }

  // No holder is known to be blocked, because nothing tells whether it awaits the call.
  marks(isEndless) {
    const words = stillHeld(this.locks).slice(-MOST_OUTER_LOCKS).map(({ name, token }) => `inside=${name}:${token}`);
    if (isEndless) words.push('endless');
    return {
      ...this.outermost?.isHeld && { 'Inner-Lock': 1 },
      ...words.length > 0 && { 'Lock-Call': words.join(' ') },
    };
  }

  async runAsHolder(name, work, leadership) {
    const lock = { name, token: leadership.token, isHeld: true };
    const inside = { outermost: this.outermost ?? lock, locks: [...stillHeld(this.locks), lock] };
    try {
      return await around.run(inside, work, leadership);
    } finally {
      lock.isHeld = false;
    }
  }
}

module.exports = { Nest };
