# Sourced by the scripts in this folder. Runs a mesh on this host with an observer of all its nodes, signals nodes, and
# brings them back.
# shellcheck shell=bash

if [[ ${BASH_SOURCE[0]} == "$0" ]]; then
    echo "nemesis: this file is only a part of other scripts; run kill_leader.sh or kill_random.sh in its folder" >&2
    exit 2
fi

# shellcheck source=tools/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"

# --- Arguments ---

config='' length=60 every=5 signal=KILL seed=$RANDOM page=''

# seconds_of OPTION DURATION
seconds_of() {
    local answer
    answer=$(/usr/bin/python3 -I "$root/tools/chaos/durations.py" "$2" 2>&1) || fail "$1: $answer" 2
    echo "$answer"
}

signal_of() {
    case ${1^^} in
        KILL | SIGKILL | 9) echo KILL ;;
        TERM | SIGTERM | 15) echo TERM ;;
        STOP | SIGSTOP | 19) echo STOP ;;
        *) fail "--signal must be KILL, TERM or STOP" 2 ;;
    esac
}

parse_arguments() {
    while (($# > 0)); do
        [[ $1 != --*=* ]] || set -- "${1%%=*}" "${1#*=}" "${@:2}"
        case $1 in
            -h | --help) usage && exit 0 ;;
            --for | --every | --signal | --seed | --report)
                (($# > 1)) || fail "$1 needs a value" 2
                case $1 in
                    --for) length=$(seconds_of "$1" "$2") || exit 2 ;;
                    --every) every=$(seconds_of "$1" "$2") || exit 2 ;;
                    --signal) signal=$(signal_of "$2") || exit 2 ;;
                    --seed) seed=$2 ;;
                    --report) page=$2 ;;
                esac
                shift
                ;;
            -*) fail "unknown option $1; see $0 --help" 2 ;;
            *)
                [[ -z $config ]] || fail "give only one configuration; see $0 --help" 2
                config=$1
                ;;
        esac
        shift
    done
    [[ -n $config ]] || { usage >&2 && exit 2; }
    [[ -r $config ]] || fail "cannot read $config" 2
    [[ $seed =~ ^[0-9]+$ ]] || fail "--seed must be a number" 2
    [[ -z $page ]] || true 2>/dev/null >"$page" || fail "cannot write $page" 2
    RANDOM=$seed
}

# --- The mesh and its observer ---

started_mesh=false made_mesh=false is_copy=false claim='' observer='' verdict=0 struck='' struck_pid='' struck_start=''
obstacle='' about_copy='' lease='' # prepare.py sets these. The lease is in seconds, rounded up.

# Before Python 3.11, which reads TOML, there is no copy, and the waits are those of the longest lease.
prepare() {
    local variables
    /usr/bin/python3 -c 'import tomllib' 2>/dev/null || return 0
    variables=$(PYTHONPATH=$root/tools /usr/bin/python3 -B -P -m chaos.prepare "$name" "$config" "$directory")
    eval "$variables"
}

# The daemons must not inherit the lock on the mesh.
start_nodes() { "$root/tools/mesh.sh" up "$config" "$@" >/dev/null {claim}<&-; }

has_running_node() {
    local node pid started
    for node in "${all_nodes[@]}"; do
        ! running "$node" || return 0
    done
    return 1
}

# Locks the mesh until this script ends. Two scripts would strike and stop each other's nodes.
claim_mesh() {
    local is_new=true
    [[ ! -d $mesh ]] || is_new=false
    failure=$(make_directories 2>&1) || return 1
    exec {claim}<"$mesh/pid"
    failure="another chaos script uses the nodes of that file"
    flock --nonblock "$claim" || return 1
    made_mesh=$is_new
    has_running_node || started_mesh=true
}

# Sets failure to the reason, and is false, if a node does not start.
start_mesh() {
    read_config "$config"
    claim_mesh && failure=$(start_nodes 2>&1) && return
    failure=${failure%%$'\n'*}
    failure=${failure#*: }
    return 1
}

# stop_mesh keep|remove: says what becomes of the files that this script has made.
stop_mesh() {
    if $started_mesh; then
        # By name, because the user may run other nodes under the same cluster.
        "$root/tools/mesh.sh" down "$config" "${all_nodes[@]/#/--node=}" || made_mesh=false
    fi
    if $made_mesh && [[ $1 == remove && -d $mesh ]]; then
        rm -rf "$mesh"
        rmdir --ignore-fail-on-non-empty "$base"
    fi
    started_mesh=false made_mesh=false
}

start_file_or_copy() {
    local failure file=$config
    if [[ -z $obstacle ]]; then
        start_mesh && return
        [[ -n $about_copy ]] || fail "$failure"
        obstacle=${failure% (see *} # That log goes with the mesh.
        stop_mesh remove
    fi
    is_copy=true config=$directory/copy.toml BELLWETHER_MESH_DIR=$directory
    start_mesh || fail "$failure"
    echo "$name: running a copy of $file on loopback, because $obstacle"
    echo "$name: $about_copy"
}

begin() {
    find_programs bellwether-observe bellwetherd bellwether
    directory=$(mktemp -d /tmp/bw-chaos.XXXXXX) # Short, because the path of a Unix socket must be.
    trap clean_up EXIT
    trap 'exit 130' INT
    trap 'exit 143' TERM

    prepare
    start_file_or_copy
    $started_mesh || echo "$name: using the nodes that tools/mesh.sh has started; they run on afterwards"
    local socket=$mesh/run/$cluster/$last_to_lead/leader.sock
    echo "$name: subscribe to leader/default/ at ipc://$(realpath "$socket")"
    echo "$name: SIG$signal every $every s for $length s, seed $seed; Ctrl-C ends the run with its report"
    if $made_mesh && ((${lease:-0} > 1)); then
        echo "$name: a new mesh elects its first leader after four leases, so this takes about $((4 * lease)) s"
    fi
    # Opened for reading and writing, because opening a pipe only for writing waits for a reader.
    mkfifo "$directory/marks"
    exec {marks}<>"$directory/marks"
    # The observer prints each new leader, and its report when it ends. It also ends if this script is killed.
    setpriv --pdeathsig TERM "$bin/bellwether-observe" --run-dir "$mesh/run" --marks "$directory/marks" \
        ${page:+--report "$page"} &
    observer=$!
    await_recovery "${all_nodes[@]}"
    sleep 0.5 # Let the observer hear every node before the first fault.
}

# --- Waiting ---

# In seconds. A new mesh elects after four leases, and a node that gets SIGTERM hands over first.
patience() { echo $((20 + 6 * ${lease:-60})); }

# eventually COMMAND...: false if it has not succeeded in time.
eventually() {
    local deadline=$((SECONDS + $(patience)))
    until "$@"; do
        ((SECONDS < deadline)) || return 1
        if ((${lease:-0} > 1)); then sleep 0.5; else sleep 0.05; fi
    done
}

# ask NODE SUBCOMMAND...
ask() { "$bin/bellwether" "${@:2}" --run-dir "$mesh/run/$cluster/$1" 2>/dev/null; }

# Sets leader to the node that names itself. The others go on naming a dead leader for a whole lease.
find_leader() {
    for leader in "${all_nodes[@]}"; do
        [[ $(ask "$leader" leader) != "$leader" ]] || return 0
    done
    return 1
}

await_leader() {
    eventually find_leader || fail "there was no leader for $(patience) s; the logs are in $mesh/log"
}

# await_recovery NODE...: a node votes only a lease after its start. Until then, one more fault may cost the majority.
await_recovery() {
    local node
    await_leader
    for node; do
        eventually ask "$node" status --ready >/dev/null || echo "$name: $node is not ready after $(patience) s" >&2
    done
}

# --- Striking and reviving ---

# Signals node $1. The observer is told right before that by this shell itself, so that no time passes for starting a
# process.
strike() {
    local pid started
    running "$1" || fail "$1 does not run, or its record $mesh/pid/$1 is out of date"
    struck_pid=$pid struck_start=$started
    struck=$1
    echo "$name: ${signal,,} $1"
    echo "${signal,,} $1" >&"$marks"
    signal_process "$signal" "$struck_pid" "$struck_start" || fail "$1 has ended by itself"
}

has_ended() { ! is_process "$struck_pid" "$struck_start"; }

revive() {
    [[ -n $struck ]] || return 0
    if [[ $signal == STOP ]]; then
        echo "cont $struck" >&"$marks"
        echo "$name: cont $struck"
        signal_process CONT "$struck_pid" "$struck_start" || true
    else
        eventually has_ended || fail "$struck still runs $(patience) s after SIG$signal"
        [[ -e $mesh/pid/$struck ]] || fail "tools/mesh.sh has stopped $struck meanwhile, so the run ends"
        echo "restart $struck" >&"$marks"
        echo "$name: restart $struck"
        start_nodes --node "$struck"
    fi
    struck=''
}

# --- The whole run ---

# Sets victim.
choose_victim() {
    case $1 in
        leader) victim=$leader ;;
        random) victim=${all_nodes[RANDOM % ${#all_nodes[@]}]} ;;
    esac
}

half_of() { LC_ALL=C awk -v whole="$1" 'BEGIN { print whole / 2 }'; }

# inject_faults leader|random: strikes at least once, or the verdict would mean nothing.
inject_faults() {
    local pause victim deadline=$((SECONDS + ${length%.*}))
    pause=$(half_of "$every")
    while true; do
        await_leader
        choose_victim "$1"
        strike "$victim"
        sleep "$pause" {claim}<&- # It would keep the lock after a kill of this script.
        revive
        sleep "$pause" {claim}<&-
        await_recovery "$victim"
        ((SECONDS < deadline)) || break
    done
}

# The observer prints its report, and its exit status is the verdict. After Ctrl-C it may have ended already.
end_observer() {
    [[ -n $observer ]] || return 0
    kill -s TERM "$observer" 2>/dev/null || true
    wait "$observer" || verdict=$?
    observer=''
    [[ ! -s $page ]] || echo "$name: open $page in a browser to see it"
    ((verdict != 1)) || echo "$name: the logs are in $mesh/log"
}

clean_up() {
    local status=$?
    # Do not interrupt the clean-up. Ctrl-C also ends a reader of the output, such as tee.
    trap '' INT TERM PIPE
    set +e
    if [[ -n $observer ]]; then
        end_observer
        ((status != 1)) || echo "$name: the run has failed; the reason is above the report" >&2
    fi
    if [[ -n $struck && $signal == STOP ]]; then
        signal_process CONT "$struck_pid" "$struck_start"
    elif [[ -n $struck ]] && ! $started_mesh && ((status != 1)); then
        # The mesh of the user runs on, and needs that node. The node must not inherit the ignored signals.
        (trap - INT TERM PIPE && revive >/dev/null)
    fi
    if ((status == 1 || verdict == 1)); then # After a failure, the logs are worth a look.
        stop_mesh keep
        $is_copy || rm -rf "$directory"
    else
        stop_mesh remove
        rm -rf "$directory"
    fi
}

# main leader|random ARGUMENT...
main() {
    local whom=$1
    shift
    parse_arguments "$@"
    begin
    inject_faults "$whom"
    sleep 1 # Let the last change reach all nodes.
    end_observer
    return "$verdict"
}
