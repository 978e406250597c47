// Leads from a Node.js program, through the bellwether daemon of this host. index.d.ts describes each function.
'use strict';

const { BellwetherError } = require('./lib/error');
const { lead } = require('./lib/lead');
const { lock } = require('./lib/lock');
const { once } = require('./lib/once');
const { leadShards } = require('./lib/shards');
const { leader, owner, watch } = require('./lib/watch');

module.exports = { BellwetherError, lead, leadShards, leader, lock, once, owner, watch };
