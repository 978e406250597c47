# Sourced by the scripts that run a mesh on this host. Finds the programs, reads the configuration, and signals a
# process only after checking that it is the right one.
# shellcheck shell=bash

name=$(basename "$0" .sh)
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
readonly name root
export BELLWETHER_MESH_DIR=${BELLWETHER_MESH_DIR:-/tmp/bellwether-mesh-$UID}

fail() {
    echo "$name: $1" >&2
    exit "${2:-1}"
}

# --- Which mesh ---

# Sets bin to the first directory that contains all the programs named. If $BELLWETHER_BIN is set, only that directory
# is searched.
find_programs() {
    local candidate program
    # The last two are for a copy of this script in the archive, and for one that is installed below PREFIX/share.
    local -a candidates=("$root/build/release/bin" "$root/build/dev/bin" "$root/build/bin"
        "$root" "${root%/share/*}/bin")
    [[ -z ${BELLWETHER_BIN:-} ]] || candidates=("$BELLWETHER_BIN")
    for candidate in "${candidates[@]}"; do
        for program in "$@"; do
            [[ -x $candidate/$program ]] || continue 2
        done
        bin=$(cd "$candidate" && pwd)
        export BELLWETHER_BIN=$bin # Scripts that this one calls use the same programs.
        return
    done
    fail "cannot find $1 in ${candidates[*]}; build it first: cmake --preset release && cmake --build --preset release"
}

# Sets cluster, all_nodes, last_to_lead, base and mesh. `bellwether check` reads the file, so its errors look as those of
# the daemon.
read_config() {
    local facts words
    if ! facts=$("$bin/bellwether" check "$1" --json); then
        "$bin/bellwether" check "$1" >&2 || true
        exit 2
    fi
    words=$(/usr/bin/python3 -c '
import json, sys
facts = json.loads(sys.stdin.readline())
last = min(facts["nodes"], key=lambda node: (node["role"] != "observer", node["priority"], node["id"]))
print(facts["cluster"], last["name"], *(node["name"] for node in facts["nodes"]))' <<<"$facts")
    # shellcheck disable=SC2034 # Used by the scripts that source this file.
    read -r cluster last_to_lead words <<<"$words"
    # shellcheck disable=SC2034 # Used by the scripts that source this file.
    read -ra all_nodes <<<"$words"
    base=$BELLWETHER_MESH_DIR
    mesh=$base/$cluster
}

make_directories() {
    # Any user could have created this directory in /tmp.
    mkdir -p "$base"
    [[ -O $base ]] || fail "$base belongs to another user; set BELLWETHER_MESH_DIR to a directory of your own"
    chmod 700 "$base"
    mkdir -p "$mesh"/{state,run,log,pid}
}

# --- One process ---
# These functions use only shell builtins, so that no time passes for starting a process between a check and the signal
# that depends on it.

# Sets start_time to the start time of the process with pid $1, according to the kernel. A pid can be reused, but not
# together with its start time.
find_start_time() {
    local stat=''
    local -a fields
    start_time=''
    # The process name in this line may contain anything, even a line break, so count the fields after its closing
    # bracket.
    { IFS= read -r -d '' stat <"/proc/$1/stat"; } 2>/dev/null || [[ -n $stat ]] || return 1
    read -r -d '' -a fields <<<"${stat##*) }" || true
    # The state is that of the first thread. While there is another one, the process holds its locks and ports.
    [[ ${fields[0]} != Z || ${fields[17]} -gt 1 ]] || return 1
    start_time=${fields[19]}
}

# is_process PID START: true if exactly that process still runs.
is_process() {
    local start_time
    [[ $1 =~ ^[0-9]+$ && -n ${2:-} ]] && find_start_time "$1" && [[ $start_time == "$2" ]]
}

# signal_process SIGNAL PID START: false if that process has ended. No other process is ever signalled.
signal_process() {
    is_process "$2" "$3" && kill -s "$1" "$2" 2>/dev/null
}

# Sets pid and started to the recorded values for node $1; false if exactly that process does not run any more.
running() {
    pid='' started=''
    { read -r pid started <"$mesh/pid/$1"; } 2>/dev/null || return 1
    is_process "$pid" "$started"
}
