#!/usr/bin/env bash
# daemon_tests.sh LOGS: runs each class of the Python tests with real daemons on the programs in $BELLWETHER_BIN, as
# ctest does, but without a build of the tests. It names each skipped test. The folder LOGS keeps all output.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
export logs=$1

# run_class FILE CLASS
# shellcheck disable=SC2317 # xargs calls it.
run_class() {
    local log status=0
    log=$logs/${1//\//.}.$2.log
    # The limit only ends a class that hangs, as in tests/CMakeLists.txt.
    timeout 1800 /usr/bin/python3 -B "$1" "$2" >"$log" 2>&1 || status=$?
    grep ^SKIPPED "$log" || true
    ((status == 0 || status == 77)) || { echo "FAILED: $log" && return 1; }
}
export -f run_class

rm -rf "$logs" && mkdir -p "$logs"
status=0
# gates_test.py tests .ci/run, not the programs.
grep -E '^class [A-Z]\w*\(' --exclude gates_test.py tests/{system,integration,drill}/*_test.py |
    sed -E 's/:class (\w+).*/ \1/' |
    xargs --max-lines=1 --max-procs $((3 * $(nproc))) bash -c 'run_class "$@"' - || status=1
awk '/^Ran [0-9]+ test/ { tests += $2 } END { print tests " tests in " ARGC - 1 " classes" }' "$logs"/*.log
exit $status
