#!/bin/bash
# The program `with-worker` of the images; see docs/containers.md.

# These come first, because the first process of a container gets no signal for which it has no handler.
service='' worker=''
trap 'exit 143' TERM
trap 'exit 130' INT
trap 'exit 131' QUIT
pass_on() { [[ ! $service ]] || kill "-$1" "$service" 2>/dev/null; }
trap 'pass_on HUP' HUP
trap 'pass_on USR1' USR1
trap 'pass_on USR2' USR2

usage() {
    cat <<'END'
Usage: with-worker [COMMAND...]

Starts a worker. When the worker listens, starts the command. Both run until one of them ends or the container is
stopped. The command stops first, so that the worker can hand its work over. Give such a container no CPU limit,
because a throttled worker loses its leases. Without a command, only the worker runs.
TERM, INT and QUIT stop both. HUP, USR1 and USR2 go to the command alone.

  BELLWETHER_JOIN     the two files of a worker: tar -chf - workers.toml keys/workers.secret | gzip | base64 -w0
  BELLWETHERD_CONFIG  the path of a mounted workers.toml, if BELLWETHER_JOIN is not set
  BELLWETHERD_NODE    the name of the worker; default: the host name
  TMPDIR              where the files are unpacked; default: /tmp, or /dev/shm if /tmp is read-only

Example: with-worker bellwether run --election orders --shards 24 --restart -- consumer
END
}

say() { echo "with-worker: $1" >&2; }

refuse() {
    say "$1"
    exit 2
}

need() {
    local program
    for program; do
        command -v "$program" >/dev/null || refuse "this image lacks the program $program: add it to a folder of PATH"
    done
}

# A platform may have broken the string into lines.
decode() { printf %s "$BELLWETHER_JOIN" | tr -d '[:space:]' | base64 -d; }

# extract NAME FILE: tar only prints the content, so the string cannot choose a path, a mode or a link.
extract() {
    local member
    member=$(decode | tar -tz | grep -E "(^|/)$1\$") && decode | tar -xzO -- "$member" >"$2" && [[ -s $2 ]]
}

unpack() (
    set -o pipefail
    umask 077
    decode | gzip -t && extract workers.toml "$files/workers.toml" && extract workers.secret "$files/workers.secret" &&
        sed -i -E 's/^\s*secret_key_dir\s*=.*/secret_key_dir = "."/' "$files/workers.toml" &&
        ln -s . "$files/keys" # For a file that leaves secret_key_dir out.
)

# A full disk may still take an empty folder or file.
has_room() { printf %65536s '' >"$files/room" && rm "$files/room"; }

# A container that restarts may keep its /tmp, and often gets the same pid again.
remove_old_copies() {
    local old
    for old in "${files%.*}".*; do
        if [[ -O $old && ($old == "$files" || ! -e /proc/${old##*.}) ]]; then rm -rf "$old"; fi
    done
}

# Status 4 means that no daemon answers. The voters need not be up.
worker_listens() {
    BELLWETHER_RUN_DIR=$BELLWETHERD_RUN_DIR bellwether status --ready &>/dev/null
    (($? != 4))
}

stop() {
    trap '' TERM INT QUIT HUP USR1 USR2
    for each in $! $worker; do # The signal may have come before the pid of the newest process was stored.
        kill "$each" 2>/dev/null && wait "$each"
    done
    [[ ! -O $files ]] || rm -rf "$files"
}

case ${1-} in
    -h | --help) usage && exit 0 ;;
    --) shift ;;
    -*) refuse "the first word must be a command; the worker takes its options from variables: see --help" ;;
esac

need bellwetherd
(($# == 0)) || need bellwether

scratch=/tmp && [[ -w $scratch ]] || scratch=/dev/shm
files=${TMPDIR:-$scratch}/bellwether-join.$$
trap stop EXIT

recipe="the output of \`tar -chf - workers.toml keys/workers.secret | gzip | base64 -w0\`"
if [[ ${BELLWETHER_JOIN-} ]]; then
    need base64 grep gzip sed tar tr
    [[ ${TMPDIR-} || $scratch == /tmp ]] ||
        say "/tmp is read-only, so the key goes to /dev/shm, which the containers of a pod share; TMPDIR changes that"
    remove_old_copies
    { mkdir -m 700 "$files" && has_room; } ||
        refuse "cannot store the files of the worker: set TMPDIR to a folder that is writable and not full"
    # The messages of the tools might quote the secret.
    unpack 2>/dev/null || refuse "BELLWETHER_JOIN is cut off or wrong: set it to $recipe"
    # Without an exec, the string would stay in /proc/PID/environ. No trap is set until the new shell has read its
    # first lines, so no other program comes in between.
    unset BELLWETHER_JOIN
    export BELLWETHERD_CONFIG=$files/workers.toml
    exec "$BASH" "$0" -- "$@"
fi
[[ -e ${BELLWETHERD_CONFIG-} ]] ||
    refuse "the worker has no files: set BELLWETHER_JOIN to $recipe, or BELLWETHERD_CONFIG to a mounted workers.toml"

# One of these variables is enough for the worker and the command to meet.
if [[ ${BELLWETHERD_RUN_DIR:=${BELLWETHER_RUN_DIR-}} ]]; then
    export BELLWETHERD_RUN_DIR BELLWETHER_RUN_DIR=${BELLWETHER_RUN_DIR:-$BELLWETHERD_RUN_DIR}
fi
(($# > 0)) || exec bellwetherd

bellwetherd &
worker=$!
until worker_listens; do
    kill -0 $worker 2>/dev/null || { wait $worker; exit; }
    sleep 0.1
done
"$@" <&0 &
service=$!
# A signal that is passed on ends the wait, too.
while kill -0 $service 2>/dev/null; do
    kill -0 $worker 2>/dev/null || { wait $worker; exit; }
    wait -n
done
wait $service
