#!/usr/bin/env bash
# Gives a container or a build machine the compiler and the tools that bellwether needs. Debian 12 and 13 have only older ones.
set -euo pipefail

usage() {
    cat <<'END'
Usage: tools/install-toolchain.sh

Installs GCC 16, CMake 4.4 and Node.js 26 from conda-forge into /opt/bellwether-toolchain, and makes them the defaults
of this Debian system through /usr/local. That includes GCC's C++ library, for all programs. So use it in a container,
or on a machine that only builds. Needs root and micromamba.

Example: tools/install-toolchain.sh && tools/demo.sh
END
}

fail() {
    echo "install-toolchain: $1" >&2
    exit 1
}

case $* in
    '') ;;
    -h | --help) usage && exit 0 ;;
    *) usage >&2 && exit 2 ;;
esac
((EUID == 0)) || fail "only root can write to /opt and /usr/local"
command -v micromamba >/dev/null || fail "micromamba is missing: install it, or GCC 16 and CMake 4.4 in another way"

prefix=/opt/bellwether-toolchain cpu=$(uname -m)
umask 022
micromamba create --quiet --yes --prefix $prefix --channel conda-forge \
    "gxx_impl_linux-${cpu/x86_64/64}=16" cmake=4.4 nodejs=26
# With the file `specs`, each program would look for all its libraries in this folder first.
rm -f $prefix/lib/gcc/*/*/specs
for program in gcc cc g++ c++; do
    # The compiler takes Debian's headers and libraries, and not those that came with it.
    printf '#!/bin/sh\nexec %s --sysroot=/ "$@"\n' "$prefix/bin/$cpu-conda-linux-gnu-$program" |
        install /dev/stdin /usr/local/bin/$program
done
ln -sf $prefix/bin/{cmake,cpack,ctest,node,npm} /usr/local/bin
install -D --target-directory "/usr/local/lib/$cpu-linux-gnu" $prefix/lib/{libstdc++.so.6,libgcc_s.so.1}
ldconfig
# Debian's clang 22, which the linters and sanitizers use, would take the older library of Debian's GCC.
mkdir -p /usr/lib/llvm-22/bin
target=$cpu-unknown-linux-gnu
[[ $cpu != x86_64 ]] || target=x86_64-pc-linux-gnu
printf -- '--gcc-install-dir=%s\n' $prefix/lib/gcc/*/* >"/usr/lib/llvm-22/bin/$target.cfg"
