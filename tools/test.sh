#!/usr/bin/env bash
# Builds bellwether, and runs the unit tests and a test with real daemons for each use of the README.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
source tools/steps.sh

usage() {
    cat <<'END'
Usage: tools/test.sh [--all] [--strict] | --full

  --all     also the other tests with real daemons: attacks, the drill of faults, campaigns, and the details
  --strict  a warning of the compiler is an error
  --full    all checks for contributors: each stage of .ci/run. This takes hours

Builds, and runs all unit tests and a test with real daemons for each use that the README names. Installs the Debian
packages that are missing, which alone needs root. The summary names each test that was skipped. Exit status 0 if no
test failed. A new build/dev takes the compiler of CXX.

Example: tools/test.sh
END
}

[[ $* != --full ]] || exec .ci/run --full
strict=OFF targets=(quick_tests) kinds=(unit uses)
for argument in "$@"; do
    case $argument in
        --all) targets=(quick_tests system_tests) kinds=(unit uses steady timed drill) ;;
        --strict) strict=ON ;;
        -h | --help) usage && exit 0 ;;
        *) usage >&2 && exit 2 ;;
    esac
done

build() {
    configure_for_users -DCMAKE_COMPILE_WARNING_AS_ERROR=$strict
    if [[ -x build/dev/bin/bellwetherd ]]; then say_build_time 4; else say_build_time 9; fi
    cmake --build --preset dev --parallel "$(nproc)" --target "${targets[@]}"
}

need_linux
echo "== missing packages"
tools/install-dependencies.sh --test || echo "test: going on with the libraries that this host has" >&2
step build build
if ((${#failed_steps[@]} == 0)); then
    step tests tests/run.py dev "${kinds[@]}"
fi
report_steps
