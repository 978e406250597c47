#!/usr/bin/env bash
# Checks the source without running it.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source tools/steps.sh

usage() {
    cat <<'END'
Usage: tools/lint/run.sh [--full | --analyser] [layout] [manual] [format] [shell] [python] [types] [clients] [tidy]

Runs the checks that are named, or all. Each reads all files, but for tidy: see tools/lint/tidy.py --help, also for
the two options. tools/install-dependencies.sh --gate installs the programs.

Example: tools/lint/run.sh format tidy
END
}

# sources FIND_TEST...: the files of the project, each ended by a zero byte.
sources() {
    find . \( -path ./build -o -name .git -o -name node_modules \) -prune -o -type f \( "$@" \) -printf '%P\0'
}

lint_layout() { /usr/bin/python3 -B tools/lint/layout.py; }
lint_manual() { /usr/bin/python3 -B tools/lint/manual.py; }
lint_format() { sources -name '*.[ch]pp' | xargs -0 clang-format-22 --dry-run --Werror; }
lint_shell() {
    sources -name '*.sh' -o -path ./.ci/run -o -name preinst -o -name postinst -o -name prerm -o -name postrm |
        xargs -0 shellcheck --external-sources
}
lint_python() { sources -name '*.py' | xargs -0 flake8 --max-line-length 120; }
# Tests need no types; the code that runs them does.
lint_types() {
    sources -name '*.py' ! -name '*_test.py' ! -path './client/*/tests/*' ! -path './tests/system/*' \
        ! -path './tests/integration/*' ! -path './tests/release/platforms/*' |
        xargs -0 mypy --strict --ignore-missing-imports --cache-dir build/mypy
}
lint_clients() { tools/lint/clients.sh; }
lint_tidy() {
    # A command for each source, and none with GCC's precompiled headers, which clang cannot read.
    configure dev -B build/tidy -DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON -DBELLWETHER_UNITY=OFF
    tools/lint/tidy.py build/tidy "${tidy_options[@]}"
}

checks=() tidy_options=()
for argument in "$@"; do
    case $argument in
        layout | manual | format | shell | python | types | clients | tidy) checks+=("$argument") ;;
        --full | --analyser) tidy_options=("$argument") ;;
        -h | --help) usage && exit 0 ;;
        *) usage >&2 && exit 2 ;;
    esac
done
((${#checks[@]} > 0)) || checks=(layout manual format shell python types clients tidy)
for check in "${checks[@]}"; do
    step "$check" "lint_$check"
done
report_steps
