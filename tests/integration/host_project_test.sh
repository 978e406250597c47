#!/usr/bin/env bash
# Builds tests/integration/host_project with the client taken in each way that docs/client.md names, and runs it.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
build=${1:-} # With the programs, and the libraries to install.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

fail() {
    echo "host_project: $1" >&2
    exit 1
}

awk '/^```/ { shows = 0 } /bellwether\/bellwether.hpp>/ { shows = 1 } shows' "$root/README.md" >"$work/service.cpp"

# serves PROGRAM: it works beside a real daemon, and ends cleanly at SIGTERM.
serves() {
    local daemon service said=$work/said
    [[ -n $build ]] || return 0
    rm -rf "$work/run"
    "$build/bin/bellwetherd" --dev --run-dir "$work/run" >"$work/daemon.log" 2>&1 &
    daemon=$!
    BELLWETHER_RUN_DIR=$work/run "$1" >"$said" 2>&1 &
    service=$!
    # shellcheck disable=SC2016 # The inner shell expands it.
    timeout 60 sh -c 'until grep -q "with token" "$0"; do sleep 0.1; done' "$said" || cat "$said" "$work/daemon.log"
    kill "$service" "$daemon"
    wait "$daemon"
    { wait "$service" && grep -q "with token" "$said"; } || fail "$1 has not served"
}

# take HOW OPTION...
take() {
    local how=$1 installed
    shift
    echo "== $how"
    cmake -G Ninja -S "$root/tests/integration/host_project" -B "$work/$how" -DTAKE="$how" \
        -DSERVICE="$work/service.cpp" "$@" >"$work/log" ||
        { cat "$work/log" && fail "not configured"; }
    cmake --build "$work/$how" >"$work/log" || { cat "$work/log" && fail "not built"; }
    (cd "$work/$how" && ctest --output-on-failure)
    serves "$work/$how/serves"
    cmake --install "$work/$how" --prefix "$work/$how.installed" >/dev/null
    installed=$(cd "$work/$how.installed" && find . -type f)
    [[ $installed == ./bin/stands ]] || fail "installing the host project installs more than its own: $installed"
}

take subdirectory -DBELLWETHER="$root" -DCMAKE_BUILD_TYPE=Release
# What is in hand, committed or not, as a repository of its own.
git -C "$root" ls-files -z --cached --others --exclude-standard | (cd "$root" && xargs -0 ls -d 2>/dev/null) |
    tar -C "$root" -c -T - | (mkdir "$work/repository" && tar -C "$work/repository" -x)
git -C "$work/repository" init -q -b main
git -C "$work/repository" add -A
git -C "$work/repository" -c user.name=test -c user.email=test@localhost commit -q -m "all"
take fetch -DBELLWETHER="$work/repository" -DCOMMIT=main
if [[ -n $build ]]; then
    cmake --install "$build" --prefix "$work/prefix" >/dev/null
    take package -DCMAKE_PREFIX_PATH="$work/prefix"
    echo "== pkg-config"
    read -ra flags < <(PKG_CONFIG_PATH=$(echo "$work"/prefix/lib*/pkgconfig) pkg-config --cflags --libs bellwether-client)
    g++ -std=c++23 -Wall -Wextra -Werror "$work/service.cpp" "${flags[@]}" -o "$work/serves"
    serves "$work/serves"
fi
