#!/usr/bin/env bash
# The packages in a clean Debian root: installs them, runs a mesh there as the service's user, upgrades, goes back,
# removes, and purges without a trace.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

if (($# > 1)) || [[ ! -d ${1:-.} ]]; then
    cat <<'EOT'
Usage: tests/release/package_test.sh [DIR]

Makes the packages, unless DIR has them, and a Debian root with debootstrap in a directory that it deletes. Needs root,
and takes a few minutes: most of them are Debian's.
EOT
    [[ $1 == -h || $1 == --help ]] && exit 0 || exit 2
fi
if ((EUID != 0)); then
    echo "package_test: only root can make a Debian root" >&2
    exit 1
fi

fail() {
    echo "package_test: $1" >&2
    exit 1
}

tools/install-dependencies.sh --package --ci
work=$(mktemp -d /var/tmp/bellwether-package.XXXXXX)
root=$work/root
trap 'rm -rf --one-file-system "$work"' EXIT

# In the root, without a network of others: what is started in there ends with its command.
inside() {
    # shellcheck disable=SC2016 # For the inner shell.
    unshare --net --pid --fork --kill-child --mount bash -c \
        'ip link set lo up && mount -t proc proc "$0/proc" && exec chroot "$0" env -i PATH=/usr/sbin:/usr/bin "$@"' \
        "$root" "$@"
}
apt_get() {
    chroot "$root" env DEBIAN_FRONTEND=noninteractive apt-get -qq -o Dpkg::Use-Pty=0 "$@" >"$work/log" 2>&1 ||
        { tail -n 30 "$work/log" >&2 && fail "apt-get $* failed"; }
}
# All files and users, but for what apt and dpkg write down for themselves.
traces() {
    (cd "$root" && find . -xdev \( -path ./proc -o -path ./packages -o -path ./var/lib/dpkg -o -path ./var/lib/apt -o \
        -path ./var/cache -o -path ./var/log -o -path ./tmp -o -path ./dev \) -prune -o -print | grep -v '^./etc/.*-$' | sort)
    cat "$root/etc/passwd" "$root/etc/group"
}

echo "== Making the package, and the same one as the next version"
packages=${1:-build/package}
(($# == 1)) || tools/package.sh >/dev/null
lintian --fail-on error "$packages"/*.deb >"$work/log" 2>&1 || fail "lintian says: $(<"$work/log")"
mkdir -p "$root/packages"
cp "$packages"/bellwether_*.deb "$root/packages/now.deb"
dpkg-deb --raw-extract "$root/packages/now.deb" "$work/next"
sed -i 's/^Version: .*/Version: 99.0.0/' "$work/next/DEBIAN/control"
dpkg-deb --build --root-owner-group "$work/next" "$root/packages/next.deb" >/dev/null

echo "== Making a Debian root"
# shellcheck disable=SC2016 # apt fills it in.
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Codename: bookworm' | head -n 1)
debootstrap --variant=minbase --exclude=e2fsprogs bookworm "$root" "$mirror" >"$work/log" || { tail "$work/log" && exit 1; }
mkdir -p "$root/etc/systemd/system"
traces >"$work/before"

echo "== Installing"
apt_get install --yes --no-install-recommends /packages/now.deb
cat >"$root/packages/main_job.sh" <<'EOT'
# A mesh of three as the unit runs them, its leader killed; prints what `run` has run, and where.
set -euo pipefail
cd /etc/bellwether
[ -e mesh.toml ] || bellwether init --hosts localhost,localhost,localhost --cluster test >mesh.toml
ls keys/*.secret >/dev/null 2>&1 || bellwether keygen --mesh mesh.toml >/dev/null
install -d -o bellwether -g bellwether /run/bellwether /var/lib/bellwether
as_service=(setpriv --reuid=bellwether --regid=bellwether --clear-groups --no-new-privs --bounding-set=-all)
unit=/usr/lib/systemd/system/bellwetherd@.service
declare -A pids=()
for node in $(sed -n 's/^name = "\(.*\)"/\1/p' mesh.toml); do
    read -ra words < <(sed -n "s/^ExecStart=//; T; s/%i/$node/; p" $unit)
    "${as_service[@]}" "${words[@]}" 2>"/tmp/$node.log" &
    pids[$node]=$!
done
ask() { "${as_service[@]}" bellwether "$@" --run-dir "/run/bellwether/test/$last"; }
last=$node
await() { for _ in {1..100}; do [[ $(ask leader 2>/dev/null) == "$1" ]] && return || sleep 0.1; done; cat /tmp/*.log >&2; exit 1; }
first=$(sed -n 's/^name = "\(.*\)"/\1/p' mesh.toml | head -n 1)
second=$(sed -n 's/^name = "\(.*\)"/\1/p' mesh.toml | sed -n 2p)
await "$first"
kill -9 "${pids[$first]}"
await "$second"
"${as_service[@]}" bellwether run --run-dir "/run/bellwether/test/$last" --election job --wait 20s -- \
    sh -c 'echo "token $BELLWETHER_TOKEN on $BELLWETHER_NODE as $(id -un)"'
EOT
job() {
    local said
    said=$(inside bash /packages/main_job.sh) || fail "the main job failed"
    [[ $said =~ ^token\ ([0-9]+)\ on\ .*\ as\ bellwether$ ]] || fail "the main job said: $said"
    echo "   $said"
    ((BASH_REMATCH[1] > token)) || fail "the token did not grow: its state was lost"
    token=${BASH_REMATCH[1]}
}
token=0
job
# The exception crosses from a library of Debian into the C++ library that the program has brought.
echo 'cluster = [' >"$root/packages/broken.toml"
[[ $(inside bellwether check /packages/broken.toml 2>&1) == *"not TOML"* ]] || fail "a broken file is not explained"
echo "== Upgrading, and going back"
apt_get install --yes /packages/next.deb
job
apt_get install --yes --allow-downgrades /packages/now.deb
job

echo "== Removing"
wants=$root/etc/systemd/system/multi-user.target.wants
mkdir "$wants" # As `systemctl enable` does; there is none in here.
ln -s /usr/lib/systemd/system/bellwetherd@.service "$wants/bellwetherd@alpha.service"
apt_get remove --yes bellwether
[[ ! -e $root/usr/bin/bellwetherd ]] || fail "the daemon is still there"
[[ -e $root/etc/bellwether/mesh.toml && -n $(ls "$root/var/lib/bellwether") ]] || fail "mesh.toml or the votes are gone"
apt_get purge --yes bellwether
apt_get autoremove --purge --yes
traces | diff "$work/before" - || fail "purged, it leaves these traces"
echo "== All is well"
