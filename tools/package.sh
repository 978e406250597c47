#!/usr/bin/env bash
# Builds the Debian packages: bellwether for the hosts of a mesh, and libbellwether-dev to build programs that use it.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

usage() {
    cat <<'EOT'
Usage: tools/package.sh

Installs the Debian packages that are needed, builds, and prints the names of the new packages in build/package.

Example: tools/package.sh && sudo apt install ./build/package/bellwether_*.deb
EOT
}

case ${1:-} in
    '') ;;
    -h | --help) usage && exit 0 ;;
    *) usage >&2 && exit 2 ;;
esac

tools/install-dependencies.sh --package
mkdir -p build
{
    cmake --preset release -B build/package -DCMAKE_INSTALL_PREFIX=/usr -DBUILD_TESTING=OFF &&
        cmake --build build/package &&
        (cd build/package && rm -f ./*.deb && cpack)
} >build/package.log || {
    tail -n 40 build/package.log >&2
    echo "package: failed, see above and build/package.log" >&2
    exit 1
}
printf '%s\n' build/package/*.deb
