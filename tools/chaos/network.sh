#!/usr/bin/env bash
# Runs a mesh with a job on each host in a faulty network. See --help, or network.py.
set -euo pipefail

# shellcheck source=tools/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
[[ " $* " =~ \ (-h|--help)\  ]] || find_programs bellwether-observe bellwetherd bellwether
PYTHONPATH=$root/tools exec /usr/bin/python3 -B -P -m chaos.network "$@"
