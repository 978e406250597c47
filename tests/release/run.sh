#!/usr/bin/env bash
# What must hold for the archives of tools/release.sh.
set -euo pipefail
cd -P "$(dirname "${BASH_SOURCE[0]}")/../.."
source tools/steps.sh

usage() {
    cat <<'END'
Usage: tests/release/run.sh [STEP...]

Builds the archives, and runs these steps, or all:

  contents  the programs are static and hardened, and the archive names all that is linked in
  uses      the uses of the README, with the static programs
  roots     one mesh of nodes in an empty root, a busybox root, a root with glibc 2.17, and of the last release
  systemd   the archive on three hosts with systemd; builds the Debian package, too
  arm64     a job through a kill, on Debian's arm64 kernel under qemu-system; needs a quiet host
  cost      memory beside etcd, failover and idle time beside the package; needs a quiet host
  twice     a build by another user in another directory gives the same bytes

Needs root on Debian 12 for amd64, the packages of `tools/install-dependencies.sh --ci --archive`, and for the old glibc
micromamba. It keeps its files in build/release-tests.
END
}

all=(contents uses roots systemd arm64 cost twice)
for word in "$@"; do
    [[ $word != -h && $word != --help ]] || { usage && exit 0; }
    [[ " ${all[*]} " == *" $word "* ]] || { usage >&2 && exit 2; }
done
(($# > 0)) || set -- "${all[@]}"
((EUID == 0)) || { echo "release tests: only root can create the namespaces" >&2 && exit 2; }

work=$PWD/build/release-tests
export BELLWETHER_BIN=$work/amd64 BELLWETHER_RELEASES=${BELLWETHER_RELEASES:-$PWD/build/releases}
export PYTHONPATH=$PWD/tests

python() { /usr/bin/python3 -B "$@"; }

check_uses() {
    g++ -std=c++23 -DMSGPACK_NO_BOOST client/examples/subscriber.cpp -lzmq -o "$BELLWETHER_BIN/example-subscriber"
    configure dev
    tests/run.py dev uses --programs "$BELLWETHER_BIN" --equipped
}

check_contents() { python tests/release/contents_test.py Amd64; }

check_roots() {
    tests/support/build_releases.sh "$BELLWETHER_RELEASES" "$(tail -n 1 tests/support/releases.txt)"
    [[ -d $work/old-glibc ]] ||
        micromamba create --quiet --yes -p "$work/old-glibc" -c conda-forge sysroot_linux-64=2.17
    python tests/release/roots_test.py
}

check_systemd() { tests/release/platforms/run.sh --lab "$work/lab" archive; }

check_arm64() {
    tests/release/unpack.sh "$work" arm64
    python tests/release/contents_test.py Arm64
    python tests/release/arm64_test.py
}

check_cost() {
    tools/package.sh
    python tests/release/cost_test.py
}

check_twice() {
    local archive
    archive=$(tools/release.sh amd64)
    copy=$(mktemp -d)
    trap 'rm -rf "$copy"' EXIT
    git ls-files -z --cached --others --exclude-standard | tar --null --files-from - -c | tar -x -C "$copy"
    chown -R 65534:65534 "$copy"
    umask 077
    TZ=Asia/Tokyo HOME=$copy SOURCE_DATE_EPOCH=$(git log -1 --format=%ct) \
        setpriv --reuid=65534 --regid=65534 --clear-groups "$copy/tools/release.sh" amd64
    cmp "$archive" "$copy/$archive"
}

step build tests/release/unpack.sh "$work" amd64
if ((${#failed_steps[@]} == 0)); then
    for name in "$@"; do step "$name" "check_$name"; done
fi
report_steps
