#!/usr/bin/env bash
# Runs shards on workers that come and go. See --help, or workers.py.
set -euo pipefail

# shellcheck source=tools/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
[[ " $* " =~ \ (-h|--help)\  ]] || find_programs bellwether-observe bellwetherd bellwether
PYTHONPATH=$root/tools exec /usr/bin/python3 -B -P -m chaos.workers "$@"
