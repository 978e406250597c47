# Sourced by the scripts that compile for an architecture of a release.
# shellcheck shell=bash

cross_compilers=/usr/local/libexec/bellwether-cross

# choose_compilers ARCH: sets `cpu`, CC and CXX. For this host, they are its own.
choose_compilers() {
    cpu=${1/amd64/x86_64}
    cpu=${cpu/arm64/aarch64}
    CC=$cross_compilers/bin/$cpu-conda-linux-gnu-gcc CXX=$cross_compilers/bin/$cpu-conda-linux-gnu-g++
    [[ $cpu != "$(uname -m)" ]] || CC=$(command -v gcc) CXX=$(command -v g++)
    export CC CXX
}
