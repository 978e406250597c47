#!/usr/bin/env bash
# enter.sh ROOT FOLDER... -- COMMAND...: runs the command in ROOT, which sees these folders of the host at their own
# paths, and /proc if it has that directory. The working directory stays. Run it in a mount namespace of its own.
set -euo pipefail
root=$1
shift
while [[ $1 != -- ]]; do
    mkdir -p "$root$1"
    mount --bind "$1" "$root$1"
    shift
done
shift
[[ ! -d $root/proc ]] || mount -t proc proc "$root/proc"
exec unshare --root "$root" --wd "$PWD" "$@"
