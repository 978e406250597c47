#!/usr/bin/env bash
# Runs a service together with its floating address, and ends when either ends. The same line on every host, as root:
#   bellwether run --election web --restart -- with_address.sh 192.0.2.10/24 eth0 /usr/local/bin/web
# floating_address.sh must be in the same folder. See docs/recipes.md.
#
# The service takes the place of this script, so it gets each signal from `run`: that of a reload, and --stop-signal.
set -u

refuse() { echo "${0##*/}: $*" >&2 && exit 2; }

(($# >= 3)) || refuse "usage: $0 ADDRESS/PREFIX INTERFACE SERVICE [ARGUMENT...]"
[[ ${BELLWETHER_ELECTION-} ]] || refuse "start it with bellwether run, as its first lines show"
readonly address=$1 interface=$2 service=$$

# An ended process stays in /proc for a while. The kernel's signal for a dead parent is lost once that has dropped root.
is_alive() {
    local thread
    for thread in /proc/"$1"/task/*/stat; do
        { read -r thread <"$thread"; } 2>/dev/null && [[ ${thread##*) } != [ZX]* ]] && return 0
    done
    return 1
}

# Only the address of floating_address.sh has a lifetime of a few seconds.
has_address() { [[ $(ip -4 address show to "${address%/*}" 2>/dev/null) == *valid_lft\ ?sec* ]]; }

# Prints "up" when this host has the address. Ends the address or the service when the other one has ended.
keep_together() {
    trap '' HUP INT QUIT USR1 USR2 # These may go to the whole process group, but are meant for the service.
    trap 'exit 0' TERM             # The whole group has got it: the address leaves, and the service has its grace.
    "$(dirname "$0")/floating_address.sh" "$address" "$interface" >&2 &
    local keeper=$!
    trap 'kill $keeper 2>/dev/null' EXIT
    until has_address; do
        is_alive $keeper || exit
        sleep 0.05
    done
    echo up
    exec >&2
    # If this helper fails, as for want of a process, the service must not lead on without its address.
    trap 'kill $keeper $service 2>/dev/null' EXIT
    trap 'trap - EXIT; exit 0' TERM # The keeper has the signal of the group, too.

    while is_alive $keeper; do
        is_alive $service || exit
        sleep 0.1
    done
    kill $service
    for _ in {1..10}; do
        sleep 0.1
        is_alive $service || exit
    done
    kill -KILL $service
}

# While it waits for the address, bash would go on after these two.
trap 'exit 130' INT
trap 'exit 131' QUIT
# The subshell ends at once, so the service has no child that it does not know, and might wait for.
[[ $(keep_together &) == up ]] || exit 2
exec "${@:3}"
