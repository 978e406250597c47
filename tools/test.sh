#!/usr/bin/env bash
# Builds bellwether, and runs the unit tests and the tests with real daemons.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
source tools/steps.sh

usage() {
    cat <<'END'
Usage: tools/test.sh [--strict | --full]

  --strict  a warning of the compiler is an error
  --full    all checks for contributors: those of .ci/run, in their long forms. This takes hours

Builds, and runs the unit tests and the tests with real daemons. Installs the Debian packages that are missing, which
alone needs root. The summary names each test that was skipped. Exit status 0 if no test failed.

Example: tools/test.sh
END
}

strict=OFF
case $* in
    '') ;;
    --strict) strict=ON ;;
    --full) exec .ci/run --full ;;
    -h | --help) usage && exit 0 ;;
    *) usage >&2 && exit 2 ;;
esac

build() {
    configure dev -DCMAKE_COMPILE_WARNING_AS_ERROR=$strict
    cmake --build --preset dev --parallel "$(nproc)" --target quick_tests
}

tools/install-dependencies.sh --test || echo "test: going on with the libraries that this host has" >&2
step build build
if ((${#failed_steps[@]} == 0)); then
    step tests tests/run.py dev unit system
fi
report_steps
