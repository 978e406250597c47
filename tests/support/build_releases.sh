#!/usr/bin/env bash
# Usage: tests/support/build_releases.sh DIRECTORY [COMMIT...]
#
# Builds the programs of each commit into DIRECTORY/COMMIT/bin, unless they are there. The tests of upgrades find them
# through BELLWETHER_RELEASES=DIRECTORY. Without a commit, it builds the two of releases.txt: the last release, and
# the minor release before it, which plays a daemon that is too old.
set -euo pipefail
directory=$(realpath -m "${1:?name the directory for the programs}")
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
commits=("${@:2}")
(($# > 1)) || mapfile -t commits <tests/support/releases.txt
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

for commit in "${commits[@]}"; do
    [[ ! -d $directory/$commit/bin ]] || continue
    echo "building release $commit"
    git cat-file -e "$commit^{commit}" 2>/dev/null ||
        { echo "build_releases: this clone lacks $commit; run git fetch --unshallow" >&2 && exit 1; }
    mkdir -p "$work/$commit"
    git archive "$commit" | tar -x -C "$work/$commit"
    # With clang and without optimisation, which takes a third of the time. Only the last release needs some, because
    # it has to carry a mesh with a full past.
    flags="${CXXFLAGS:-} -w"
    [[ $commit != "$(tail -n 1 tests/support/releases.txt)" ]] || flags+=' -O1'
    {
        cmake -G Ninja -S "$work/$commit" -B "$work/$commit/build" -DCMAKE_BUILD_TYPE=None -DBUILD_TESTING=OFF \
            -DBELLWETHER_UNITY=ON -DCMAKE_CXX_COMPILER=clang++-22 -DCMAKE_CXX_FLAGS="$flags" &&
            cmake --build "$work/$commit/build" --parallel "$(nproc)" --target bellwetherd bellwether
    } >"$work/log" 2>&1 || { cat "$work/log" && exit 1; }
    mkdir -p "$directory/$commit"
    mv "$work/$commit/build/bin" "$directory/$commit/"
done
