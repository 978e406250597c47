#!/usr/bin/env bash
# Usage: tests/release/unpack.sh FOLDER [amd64|arm64]
#
# Builds the archive for that architecture, or for this host's, and unpacks it into FOLDER/ARCHITECTURE.
set -euo pipefail
arch=${2:-$(dpkg --print-architecture)}
folder=$(realpath -m "${1:?name the folder for the programs}")/$arch
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

archive=$(tools/release.sh "$arch")
rm -rf "$folder"
mkdir -p "$folder"
tar -xf "$archive" -C "$folder" --strip-components 1
# The job of the tests.
source packaging/static/compilers.sh
choose_compilers "$arch"
"$CXX" -std=c++23 -static -s -I. tests/system/only_one.cpp -o "$folder/only-one"
