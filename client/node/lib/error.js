'use strict';

// A retry cannot help. After any other error of a connection, the library connects again.
class BellwetherError extends Error {
  constructor(code, message) {
    super(message);
    this.name = 'BellwetherError';
    this.code = code;
  }
}

module.exports = { BellwetherError };
