// Leads from a Node.js program, through the bellwether daemon of this host. index.d.ts describes each function.
'use strict';

const { BellwetherError } = require('./lib/error');
const { lead, once } = require('./lib/lead');
const { leader, watch } = require('./lib/watch');

module.exports = { BellwetherError, lead, leader, once, watch };
