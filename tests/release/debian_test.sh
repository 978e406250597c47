#!/usr/bin/env bash
# Tries the README on another Debian than that of this host.
set -euo pipefail

usage() {
    cat <<'END'
Usage: tests/release/debian_test.sh SUITE

Runs the two commands of the README in a minimal Debian of this suite, after tools/install-toolchain.sh. They must
install all else that they need, and compile without a warning. Plain CMake must then find its tools, too. Needs root,
debootstrap and micromamba.

Example: tests/release/debian_test.sh testing
END
}

[[ ${1:-} != -h && ${1:-} != --help ]] || { usage && exit 0; }
suite=${1:-}
[[ $# == 1 && $suite == [a-z]* ]] || { usage >&2 && exit 2; }

cd "$(dirname "${BASH_SOURCE[0]}")/../.."
work=$(mktemp -d)
trap 'rm -rf --one-file-system "$work"' EXIT
root=$work/root

echo "== Making a Debian root"
# shellcheck disable=SC2016 # apt fills it in.
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Codename: bookworm' | head -n 1)
unshare --mount debootstrap --variant=minbase "$suite" "$root" "$mirror" >"$work/log" ||
    { tail "$work/log" && exit 1; }
cp /etc/hosts "$root/etc/hosts"
apt-config dump Acquire::http >"$root/etc/apt/apt.conf.d/host" # For a proxy.
install "$(command -v micromamba)" "$root/usr/local/bin"
install -D {,"$root"}/etc/ssl/certs/ca-certificates.crt
rsync --archive --exclude /build --exclude /.git ./ "$root/bellwether"

cat >"$root/commands.sh" <<'END'
cd /bellwether
tools/install-toolchain.sh
tools/demo.sh
tools/test.sh
cmake --preset dev >/dev/null # The two commands hide the warnings of CMake.
cmake -B build >/dev/null
cmake --build build --target bellwether_headers
END
# The mounts end with their namespace, and all processes with theirs.
# shellcheck disable=SC2016
unshare --mount --pid --fork --kill-child sh -ec '
    mount --bind "$1" "$1"
    mount -t proc proc "$1/proc"
    mount --rbind /dev "$1/dev"
    mount --rbind /sys "$1/sys"
    exec chroot "$1" env -i HOME=/root PATH=/usr/local/bin:/usr/sbin:/usr/bin bash -e /commands.sh
' - "$root" 2>&1 | tee "$work/log"
if grep -E 'warning:|CMake Warning' "$work/log"; then
    echo "debian_test: the build has these warnings" >&2
    exit 1
fi
