#!/usr/bin/env bash
# Runs the nodes of a configuration on this host, each as a real bellwetherd in the background.
set -euo pipefail

usage() {
    cat <<'EOF'
Usage: tools/mesh.sh up|down|restart|status|kill CONFIG [--node NAME]...

  up       start the nodes that do not run yet, and wait until each of them answers; then say how to reach them
  down     stop them with SIGTERM, and after 15 s with SIGKILL
  restart  down, then up
  status   show which nodes run; exit status 1 if one does not
  kill     stop them with SIGKILL, which is like a crash

Applies to all nodes of CONFIG, or only to those named with --node. Without --node, down, restart and kill also stop
the nodes of this cluster that CONFIG no longer names. Other clusters run on. The files of a mesh are in
${BELLWETHER_MESH_DIR:-/tmp/bellwether-mesh-$UID}/<cluster>/, in the directories state/, run/, log/ and pid/.
The state outlasts down. To begin anew, as after a change of the ids, run down and delete the directory of the cluster.
The programs are taken from $BELLWETHER_BIN or, if that is not set, from build/release/bin, build/dev/bin or build/bin.
The daemons get all BELLWETHERD_… variables, for example BELLWETHERD_LOG_LEVEL=debug.

Example: tools/mesh.sh up configs/five-nodes.toml
         build/dev/bin/bellwether watch --run-dir /tmp/bellwether-mesh-$UID/five/run/five/echo
         tools/mesh.sh kill configs/five-nodes.toml --node alpha
         tools/mesh.sh down configs/five-nodes.toml
EOF
}

readonly start_seconds=15
readonly stop_seconds=15
readonly lock_seconds=60 # Longer than any of these commands takes.

# shellcheck source=tools/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

# --- One node ---

# Sets holder to the pid that the daemon of node $1 wrote into a lock that it still holds; false if no lock is held.
# This finds a running daemon even if our record of its pid is lost.
find_holder() {
    local lock status
    for lock in "$mesh/state/$cluster/$1/lock" "$mesh/run/$cluster/$1/lock"; do
        [[ -e $lock ]] || continue
        status=0
        flock --nonblock --conflict-exit-code 75 "$lock" true || status=$?
        if ((status == 75)); then
            read -r holder <"$lock" || holder=unknown
            return
        fi
    done
    return 1
}

# True, with a message, if a daemon of node $1 runs that is not the recorded one.
unrecorded() {
    local holder
    find_holder "$1" || return 1
    echo "mesh: $1 runs as pid $holder, but was not started by tools/mesh.sh, or its record in $mesh/pid/$1 is" \
        "lost; end that process first (kill $holder)" >&2
}

# Sets daemon to the command line of node $1.
command_of() { daemon=("$bin/bellwetherd" "$config" --node "$1" --state-dir "$mesh/state" --run-dir "$mesh/run"); }

start() {
    local node=$1
    local start_time daemon
    command_of "$node"
    # A crash leaves the old socket behind. Without it, a socket that exists belongs to a daemon that answers.
    rm -f "$mesh/run/$cluster/$node/control.sock"
    # The daemon must not inherit our lock.
    (
        exec {mesh_lock}<&-
        exec setsid nohup "${daemon[@]}" >>"$mesh/log/$node.log" 2>&1 </dev/null
    ) &
    find_start_time $! || true # If it has ended already, start_time is empty, and the node counts as not running.
    echo "$! $start_time" >"$mesh/pid/$node"
}

wait_until_up() {
    local node=$1 pid started why deadline=$((SECONDS + start_seconds))
    until [[ -S $mesh/run/$cluster/$node/control.sock ]]; do
        if ! running "$node" || ((SECONDS >= deadline)); then
            why=$(tail -n 1 "$mesh/log/$node.log")
            echo "mesh: $node did not start: ${why#*Z error } (see $mesh/log/$node.log)" >&2
            return 1
        fi
        sleep 0.02
    done
}

# --- What an earlier file has left ---

# recorded_in DIRECTORY: prints the nodes that this script has started for that cluster, and that still run.
recorded_in() {
    local mesh=$1 record pid started
    for record in "$mesh"/pid/*; do
        # Any user could have written a record below /tmp.
        if [[ -O $record ]] && running "${record##*/}"; then echo "${record##*/}"; fi
    done
}

# Prints the running nodes of this cluster that the file no longer names.
former_nodes() {
    local node
    for node in $(recorded_in "$mesh"); do
        [[ " ${all_nodes[*]} " == *" $node "* ]] || echo "$node"
    done
}

# These may hold the ports of the file.
name_what_else_runs() {
    local node other names
    $is_whole_mesh || return 0
    for node in $(former_nodes); do
        echo "mesh: $node still runs, but $config no longer names it; down and restart stop it"
    done
    for other in "$base"/*; do
        names=$(recorded_in "$other")
        [[ $other != "$mesh" && -n $names ]] || continue
        echo "mesh: the cluster \"${other##*/}\" still runs (${names//$'\n'/, }); to stop it, run down with a file" \
            "that has cluster = \"${other##*/}\""
    done
}

# --- Commands ---

# Only one of these scripts at a time may work on a mesh. Otherwise two of them could start a daemon each, and only one
# would be recorded. This also applies to `status`: find_holder() holds the lock of a daemon for a moment, and a daemon
# that starts just then would refuse to run.
lock_mesh() {
    [[ -d $mesh && -z $mesh_lock ]] || return 0
    exec {mesh_lock}<"$mesh"
    flock --timeout "$lock_seconds" "$mesh_lock" ||
        fail "another tools/mesh.sh has been using $mesh for $lock_seconds s; try again when it has ended"
}

# show_command WORD...: prints a line that can be pasted into a shell.
show_command() { echo "   $(printf ' %q' "$@")"; }

# describe NODE...: names the nodes that were just started. The node to ask is the one that kill_leader.sh kills last.
describe() {
    local daemon names="$*" contact=$last_to_lead pid started run_dir
    if (($# > 0)); then
        command_of "$1"
        echo "mesh: started ${names// /, }. The command for $1 was:"
        show_command bellwetherd "${daemon[@]:1}"
    else
        echo "mesh: the nodes run already. After a change of the file, use tools/mesh.sh restart, which interrupts" \
            "running jobs"
    fi
    running "$contact" || contact=${nodes[0]}
    run_dir=$(realpath "$mesh/run/$cluster/$contact")
    echo "mesh: the logs are in $mesh/log"
    echo "mesh: subscribe to leader/default/ at ipc://$run_dir/leader.sock"
    echo "mesh: with this line, commands such as \`bellwether status\` ask $contact:"
    show_command export "BELLWETHER_RUN_DIR=$run_dir"
}

up() {
    local node pid started failed=0
    local -a fresh=()
    make_directories
    lock_mesh
    for node in "${nodes[@]}"; do
        if running "$node"; then
            continue
        elif unrecorded "$node"; then
            failed=1
        else
            start "$node"
            fresh+=("$node")
        fi
    done
    for node in ${fresh[@]+"${fresh[@]}"}; do
        wait_until_up "$node" || failed=1
    done
    ((failed == 0)) || { name_what_else_runs >&2 && return 1; }
    describe ${fresh[@]+"${fresh[@]}"}
}

signal_all() {
    local signal=$1 node pid started
    for node in "${nodes[@]}"; do
        if running "$node"; then
            signal_process "$signal" "$pid" "$started" || true
        fi
    done
}

any_running() {
    local node pid started
    for node in "${nodes[@]}"; do
        running "$node" && return 0
    done
    return 1
}

# False if a daemon is left that is not recorded, so that we must not signal it.
forget_dead() {
    local node left=0
    for node in "${nodes[@]}"; do
        rm -f "$mesh/pid/$node"
        ! unrecorded "$node" || left=1
    done
    return "$left"
}

down() {
    local deadline=$((SECONDS + stop_seconds))
    signal_all TERM
    while any_running && ((SECONDS < deadline)); do
        sleep 0.05
    done
    if any_running; then
        echo "mesh: some nodes still run after $stop_seconds s and are killed now" >&2
    fi
    crash
}

crash() {
    local deadline=$((SECONDS + stop_seconds))
    signal_all KILL
    while any_running; do
        ((SECONDS < deadline)) || fail "killed nodes have not ended after $stop_seconds s; see tools/mesh.sh status"
        sleep 0.01
    done
    forget_dead
}

# stop_with down|crash
stop_with() {
    local node
    local -a nodes=("${nodes[@]}") # A restart must not start the former nodes again.
    if $is_whole_mesh; then
        for node in $(former_nodes); do
            echo "mesh: also stopping $node, which $config no longer names"
            nodes+=("$node")
        done
        any_running || echo "mesh: this script runs no node of the cluster \"$cluster\""
    fi
    "$1"
}

status() {
    local node pid started holder missing=0
    for node in "${nodes[@]}"; do
        if running "$node"; then
            printf '%-12s running, pid %s\n' "$node" "$pid"
        elif find_holder "$node"; then
            printf '%-12s running, pid %s, which is not the one on record\n' "$node" "$holder"
            missing=1
        else
            printf '%-12s not running\n' "$node"
            missing=1
        fi
    done
    name_what_else_runs
    return "$missing"
}

# --- ---

main() {
    local command='' config='' bin cluster last_to_lead base mesh mesh_lock='' is_whole_mesh=false
    local -a all_nodes nodes=()
    while (($# > 0)); do
        case $1 in
            -h | --help) usage && exit 0 ;;
            --node=*) nodes+=("${1#*=}") ;;
            --node)
                (($# > 1)) || fail "--node needs a name" 2
                nodes+=("$2")
                shift
                ;;
            -*) fail "unknown option $1; see tools/mesh.sh --help" 2 ;;
            *)
                if [[ -z $command ]]; then
                    command=$1
                elif [[ -z $config ]]; then
                    config=$1
                else
                    fail "give only one configuration; see tools/mesh.sh --help" 2
                fi
                ;;
        esac
        shift
    done
    [[ $command =~ ^(up|down|restart|status|kill)$ && -n $config ]] || { usage >&2 && exit 2; }
    [[ -r $config ]] || fail "cannot read $config" 2

    find_programs bellwetherd bellwether
    read_config "$config"
    local node
    for node in ${nodes[@]+"${nodes[@]}"}; do
        [[ " ${all_nodes[*]} " == *" $node "* ]] || fail "$config has no node $node; it has ${all_nodes[*]}" 2
    done
    if ((${#nodes[@]} == 0)); then
        nodes=("${all_nodes[@]}") is_whole_mesh=true
    fi

    lock_mesh
    case $command in
        up) up ;;
        down) stop_with down && name_what_else_runs ;;
        restart) stop_with down && up ;;
        status) status ;;
        kill) stop_with crash && name_what_else_runs ;;
    esac
}

main "$@"
