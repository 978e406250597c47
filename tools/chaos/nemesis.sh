# Sourced by the scripts in this folder. Runs a mesh on this host with an observer of all its nodes, silences nodes, and
# brings them back.
# shellcheck shell=bash

# shellcheck source=tools/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
readonly grace_seconds=20 # Time for a node to end after SIGTERM, because it hands over first.

# --- Arguments ---

config='' length=60 every=5 signal=KILL seed=$RANDOM page=''

# Converts "5s", "500ms", "2m" or a plain number of seconds to seconds.
seconds_of() {
    local number=${1%%[a-z]*}
    [[ $number =~ ^[0-9]+$ ]] || fail "\"$1\" is not a duration such as 5s" 2
    case ${1#"$number"} in
        s | '') echo "$number" ;;
        ms) printf '%d.%03d\n' $((number / 1000)) $((number % 1000)) ;;
        m) echo $((number * 60)) ;;
        *) fail "\"$1\" is not a duration such as 5s" 2 ;;
    esac
}

parse_arguments() {
    while (($# > 0)); do
        case $1 in
            -h | --help) usage && exit 0 ;;
            --for | --every | --signal | --seed | --report)
                (($# > 1)) || fail "$1 needs a value" 2
                case $1 in
                    --for) length=$(seconds_of "$2") || exit 2 ;;
                    --every) every=$(seconds_of "$2") || exit 2 ;;
                    --signal) signal=${2#SIG} ;;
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
    [[ $signal =~ ^(KILL|TERM|STOP)$ ]] || fail "--signal must be KILL, TERM or STOP" 2
    [[ $seed =~ ^[0-9]+$ ]] || fail "--seed must be a number" 2
    [[ -z $page ]] || true 2>/dev/null >"$page" || fail "cannot write $page" 2
    RANDOM=$seed
}

# --- The mesh and its observer ---

started_mesh=false made_mesh=false observer='' struck='' struck_pid='' struck_start=''

begin() {
    find_programs bellwether-observe bellwetherd bellwether
    read_config "$config"
    directory=$(mktemp -d "/tmp/bellwether-$name.XXXXXX")
    trap clean_up EXIT
    trap 'exit 130' INT
    trap 'exit 143' TERM

    "$root/tools/mesh.sh" status "$config" >"$directory/status" || started_mesh=true
    [[ -d $mesh ]] || made_mesh=true
    "$root/tools/mesh.sh" up "$config"
    # Opened for reading and writing, because opening a pipe only for writing waits for a reader.
    mkfifo "$directory/marks"
    exec {marks}<>"$directory/marks"
    "$bin/bellwether-observe" --run-dir "$mesh/run" --marks "$directory/marks" ${page:+--report "$page"} \
        >"$directory/report" &
    observer=$!
    await_leader
    sleep 0.5 # Let the observer hear every node before the first one is silenced.
    echo "$name: $leader leads ${#all_nodes[@]} nodes; SIG$signal every $every s for $length s, seed $seed"
}

# --- Striking and reviving ---

# Sets leader to the leader that some node knows, without asking the silenced node; false if no node knows one.
find_leader() {
    local node
    for node in "${all_nodes[@]}"; do
        [[ $node != "$struck" ]] || continue
        leader=$("$bin/bellwether" leader --run-dir "$mesh/run/$cluster/$node" 2>/dev/null) && return
    done
    return 1
}

await_leader() {
    local deadline=$((SECONDS + grace_seconds))
    until find_leader; do
        ((SECONDS < deadline)) || fail "nobody leads: there was no leader for $grace_seconds s"
        sleep 0.05
    done
}

# Silences node $1. The observer is told right before that by this shell itself, so that no time passes for starting a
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

await_end() {
    local deadline=$((SECONDS + grace_seconds))
    while is_process "$struck_pid" "$struck_start" && ((SECONDS < deadline)); do
        sleep 0.02
    done
}

revive() {
    [[ -n $struck ]] || return 0
    if [[ $signal == STOP ]]; then
        echo "cont $struck" >&"$marks"
        signal_process CONT "$struck_pid" "$struck_start" || true
    else
        await_end
        echo "restart $struck" >&"$marks"
        "$root/tools/mesh.sh" up "$config" --node "$struck"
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
        sleep "$pause"
        revive
        sleep "$pause"
        ((SECONDS < deadline)) || break
    done
}

# Ends the observer and prints its report. Its exit status becomes that of the script.
report() {
    local status=0 ended=$observer
    observer=''
    sleep 1 # Let the last change reach all nodes.
    kill -s TERM "$ended"
    wait "$ended" || status=$?
    cat "$directory/report"
    [[ -z $page ]] || echo "$name: open $page in a browser to see it"
    return "$status"
}

clean_up() {
    local status=$?
    trap '' INT TERM # Do not interrupt the clean-up.
    if [[ -n $struck && $signal == STOP ]]; then
        signal_process CONT "$struck_pid" "$struck_start" || true
    fi
    if [[ -n $observer ]]; then
        kill -s TERM "$observer" 2>/dev/null || true
        wait "$observer" || true
    fi
    if $started_mesh; then
        "$root/tools/mesh.sh" down "$config" || made_mesh=false
    fi
    # After a failure, its logs are worth a look.
    if $made_mesh && ((status != 1)); then
        rm -rf "$mesh"
        rmdir --ignore-fail-on-non-empty "$base"
    fi
    rm -rf "$directory"
}

# main leader|random ARGUMENT...
main() {
    local whom=$1
    shift
    parse_arguments "$@"
    begin
    inject_faults "$whom"
    report
}
