#!/usr/bin/env bash
# Measures what idle shards cost a JVM.
set -euo pipefail
root=$(dirname "${BASH_SOURCE[0]}")/..

usage() {
    cat <<'END'
Usage: tools/idle_java.sh [SECONDS]

One JVM owns 240 idle shards through the daemon of this host, or that of BELLWETHER_RUN_DIR. After SECONDS (20 by
default), it measures its processor time for as long again.

Example: tools/idle_java.sh 20
END
}

seconds=${1:-20}
[[ $seconds != -h && $seconds != --help ]] || { usage && exit 0; }
[[ $# -le 1 && $seconds =~ ^[1-9][0-9]*$ ]] || { usage >&2 && exit 2; }

jar=$("$root/client/java/build.sh")
classes=${jar%/*}/idle
javac -cp "$jar" -d "$classes" "$root/tools/lab/shard_owners/Idle.java"
exec java -cp "$jar:$classes" Idle "$seconds"
