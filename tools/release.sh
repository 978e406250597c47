#!/usr/bin/env bash
# Builds the archive with the static programs, which run on any Linux.
set -euo pipefail
cd -P "$(dirname "${BASH_SOURCE[0]}")/.."
source packaging/static/compilers.sh

usage() {
    cat <<'END'
Usage: tools/release.sh [amd64|arm64]

Builds static programs for that architecture, or for this host's, and prints the name of their archive in
build/archives. SHA256SUMS is beside it. Runs on Debian 12 or 13, with GCC 16 and CMake 4.4, and takes all libraries
from Debian's archive. Another architecture needs micromamba, for its compiler. Needs root only to install the build
tools. The same commit, compiler and Debian packages give the same bytes, on all hosts of one architecture with 2.4 GB
of memory or more.

Example: tools/release.sh && scp build/archives/bellwether-*-linux-amd64.tar.gz a:
END
}

fail() {
    echo "release: $1" >&2
    exit 1
}

case $* in
    '' | amd64 | arm64) ;;
    -h | --help) usage && exit 0 ;;
    *) usage >&2 && exit 2 ;;
esac
if ! grep -qx ID=debian /etc/os-release; then
    fail "this needs Debian 12 or 13; elsewhere, build the image and take the archive from it: docs/containers.md"
fi
[[ $PWD =~ ^[[:alnum:]/._+-]+$ ]] || fail "cannot build in \"$PWD\": use a path of letters, digits and ._+-"
arch=${1:-$(dpkg --print-architecture)}
case $arch in
    amd64) branch_protection=-fcf-protection ;;
    arm64) branch_protection=-mbranch-protection=standard ;;
    *) fail "there is no release for $arch: name amd64 or arm64" ;;
esac

version=$(sed -n 's/^project(bellwether VERSION \([0-9.]*\) .*/\1/p' CMakeLists.txt)
archive=build/archives/bellwether-$version-linux-$arch.tar.gz
work=$PWD/build/static-$arch

tools/install-dependencies.sh "--release=$arch" >&2
choose_compilers "$arch"
cmake=$(command -v cmake) || fail "CMake 4.4 is missing"

# Nothing of the caller or of this host may reach the archive: no path, locale, flag or time.
umask 022
unset CPPFLAGS CPATH C_INCLUDE_PATH CPLUS_INCLUDE_PATH LIBRARY_PATH PKG_CONFIG_PATH CMAKE_PREFIX_PATH
export LC_ALL=C PATH=${cmake%/*}:/usr/bin:/usr/sbin:/bin:/sbin
export RELEASE_CPU=$cpu RELEASE_SYSROOT=$work/sysroot
export PKG_CONFIG_SYSROOT_DIR=$RELEASE_SYSROOT PKG_CONFIG_LIBDIR=$RELEASE_SYSROOT/usr/lib/$cpu-linux-gnu/pkgconfig
hardening="-fPIE -fstack-protector-strong -fstack-clash-protection -D_FORTIFY_SOURCE=2 $branch_protection"
export CFLAGS="-O2 $hardening -ffunction-sections -fdata-sections -ffile-prefix-map=$PWD=."
# Only Debian's own compilers are sure to know this folder.
CFLAGS+=" -idirafter $RELEASE_SYSROOT/usr/include/$cpu-linux-gnu"
export CXXFLAGS=$CFLAGS
# -B: a cross compiler would prefer its own glibc.
export LDFLAGS="-static-pie -B$RELEASE_SYSROOT/usr/lib/$cpu-linux-gnu -Wl,-z,relro,-z,now"
# `git archive` gives its files the time of the commit.
: "${SOURCE_DATE_EPOCH:=$(git log -1 --format=%ct 2>/dev/null || stat --format=%Y CMakeLists.txt)}"
export SOURCE_DATE_EPOCH

build_programs() {
    cmake --preset release -B "$work/programs" --toolchain "$PWD/packaging/static/toolchain.cmake" \
        -DBELLWETHER_STATIC=ON -DBUILD_TESTING=OFF &&
        cmake --build "$work/programs" --target bellwether bellwetherd bellwether-observe
}

mkdir -p "$work" build/archives
echo "Building for $arch; the log is build/static-$arch/log" >&2
{
    packaging/static/sysroot.sh "$arch" "$work" && build_programs && packaging/static/archive.sh "$work" "$archive"
} >"$work/log" 2>&1 || {
    tail -n 40 "$work/log" >&2
    fail "failed, see above and build/static-$arch/log"
}
# Archives of other versions would also match the patterns of the docs.
find build/archives -name 'bellwether-*.tar.gz' ! -name "bellwether-$version-*" -delete
(cd build/archives && sha256sum bellwether-*.tar.gz >SHA256SUMS)
echo "$archive"
