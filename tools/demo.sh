#!/usr/bin/env bash
# Shows a failover: runs five nodes on this host, kills the leader so that the next node leads, and starts the first one
# again, which then takes the lead back.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
source tools/steps.sh

if [[ ${1:-} == -h || ${1:-} == --help ]]; then
    cat <<'EOF'
Usage: tools/demo.sh

Installs the Debian packages that are needed, builds, and runs configs/five-nodes.toml on this host. Then it kills the
leader and starts it again, and shows what a process on another node hears. Only build/dev is left at the end;
tools/test.sh goes on from there. A new build/dev takes the compiler of CXX.

Example: tools/demo.sh
EOF
    exit 0
fi

need_linux

readonly config=configs/five-nodes.toml
readonly bin=build/dev/bin
readonly patience_seconds=15

if [[ -t 1 ]]; then
    readonly bold=$'\e[1m' dim=$'\e[2m' plain=$'\e[0m'
else
    readonly bold='' dim='' plain=''
fi
say() { echo "${bold}== $1${plain}"; }

directory=$(mktemp -d /tmp/bellwether-demo.XXXXXX)
export BELLWETHER_MESH_DIR=$directory/mesh BELLWETHER_BIN=$bin
heard=$directory/heard.json
watchers=()

clean_up() {
    trap '' INT TERM # Do not interrupt the clean-up.
    local watcher
    for watcher in ${watchers[@]+"${watchers[@]}"}; do
        kill "$watcher" 2>/dev/null || true
        wait "$watcher" 2>/dev/null || true
    done
    if [[ -d $BELLWETHER_MESH_DIR ]]; then
        tools/mesh.sh down "$config" || true
    fi
    rm -rf "$directory"
}
trap clean_up EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

# await NODE: waits until the node echo is told that NODE leads, and says how long that took.
await() {
    local leader=$1 begin=${EPOCHREALTIME/[.,]/} deadline=$((SECONDS + patience_seconds)) took
    until tail -n 1 "$heard" | grep -q "\"leader\":\"$leader\""; do
        if ((SECONDS >= deadline)); then
            echo "demo: $leader did not become the leader within $patience_seconds s" >&2
            tail -n 5 "$BELLWETHER_MESH_DIR"/*/log/*.log >&2
            exit 1
        fi
        sleep 0.01
    done
    took=$(((${EPOCHREALTIME/[.,]/} - begin) / 1000))
    sleep 0.1 # Let the running `bellwether watch` print first.
    say "The node echo heard it: $leader leads ($took ms)"
}

say "Looking for missing packages"
tools/install-dependencies.sh || echo "demo: going on with the libraries that this host has" >&2
say "Building the programs"
configure_for_users -DCMAKE_COMPILE_WARNING_AS_ERROR=OFF
say_build_time 4
cmake --build --preset dev --parallel "$(nproc)" --target bellwetherd bellwether bellwether-observe

say "Starting the five nodes of $config; alpha has the highest priority"
tools/mesh.sh up "$config" >/dev/null
cluster=$(basename "$BELLWETHER_MESH_DIR"/*)
echo_run_dir=$BELLWETHER_MESH_DIR/$cluster/run/$cluster/echo

say "Watching from the node echo, which is told what any process on its host is told"
"$bin/bellwether" watch --json --run-dir "$echo_run_dir" >"$heard" &
watchers+=($!)
"$bin/bellwether" watch --run-dir "$echo_run_dir" > >(sed -u "s/.*/  $dim&$plain/") &
watchers+=($!)
await alpha

say "kill -9 alpha"
tools/mesh.sh kill "$config" --node alpha
await bravo

say "Starting alpha again: it takes the lead back within a few seconds"
tools/mesh.sh up "$config" --node alpha >/dev/null
await alpha

say "Done; stopping all nodes"
