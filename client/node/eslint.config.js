// tools/lint/clients.sh applies this to the package, and to the programs of the tests and tools.
'use strict';

const js = require('@eslint/js');
const globals = require('globals');

module.exports = [js.configs.recommended, {
  languageOptions: { sourceType: 'commonjs', globals: globals.node },
  rules: {
    eqeqeq: 'error',
    indent: ['error', 2],
    'max-len': ['error', 120],
    'no-shadow': 'error',
    'no-var': 'error',
    'prefer-const': 'error',
    quotes: ['error', 'single'],
    semi: 'error',
  },
}];
