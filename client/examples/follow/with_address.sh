#!/usr/bin/env bash
# Runs a service together with its floating address, and ends when either ends. The same line on every host, as root:
#   bellwether run --election web --restart -- with_address.sh 192.0.2.10/24 eth0 /usr/local/bin/web
# floating_address.sh must be in the same folder. See docs/recipes.md.
set -u

refuse() { echo "${0##*/}: $*" >&2 && exit 2; }

(($# >= 3)) || refuse "usage: $0 ADDRESS/PREFIX INTERFACE SERVICE [ARGUMENT...]"
[[ ${BELLWETHER_ELECTION-} ]] || refuse "start it with bellwether run, as its first lines show"

# `run` sends SIGTERM to both programs, too. As long as this script waits for them, they have the time of --grace.
trap 'wait; exit 143' TERM

"$(dirname "$0")/floating_address.sh" "$1" "$2" &
address=$!
"${@:3}" &
service=$!

wait -n
status=$?
# Do not wait for the other one: if it does not end, `run` kills it.
kill "$address" "$service" 2>/dev/null
exit "$status"
