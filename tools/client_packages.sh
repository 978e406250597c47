#!/usr/bin/env bash
# Builds the client packages as their registries take them, and runs each ecosystem's own check. It uploads nothing.
set -euo pipefail

usage() {
    cat <<'END'
Usage: tools/client_packages.sh [FOLDER]

Writes the wheel and the source archive for Python, the archive for npm, and the POM and the three jars for Maven into
FOLDER, by default build/clients. Fails unless twine, npm, Maven, javadoc and Go accept the packages. It needs no
network, and the programs of tools/install-dependencies.sh --ci.

Example: tools/client_packages.sh && ls build/clients
END
}

case $#:${1:-} in
    1:-h | 1:--help) usage && exit 0 ;;
    0: | 1:[!-]*) ;;
    *) usage >&2 && exit 2 ;;
esac
root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/..")
folder=$(realpath -m "${1:-$root/build/clients}")
source "$root/tools/steps.sh"

pack_python() {
    cd "$scratch/python"
    /usr/bin/python3 -B -c 'import setuptools.build_meta as b; b.build_sdist("dist"); b.build_wheel("dist")' >log 2>&1 ||
        { cat log && return 1; }
    twine --no-color check --strict dist/*
    cp dist/* "$folder"
}

pack_node() {
    cd "$scratch/node"
    export npm_config_offline=true npm_config_update_notifier=false npm_config_cache=$scratch/npm
    npm publish --dry-run --loglevel warn
    npm pack --loglevel warn --pack-destination "$folder"
}

pack_java() {
    cd "$scratch/java"
    local jar
    jar=$(./build.sh --docs)
    mvn --offline --quiet --batch-mode "-Dmaven.repo.local=$scratch/maven" validate
    cp pom.xml "${jar%.jar}.pom"
    cp target/bellwether-client-* "$folder"
}

# A Go module is published as its source.
check_go() {
    cd "$scratch/go"
    export GOPROXY=off
    go mod tidy
    diff go.mod "$root/client/go/go.mod"
    go vet ./...
}

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cp -r "$root"/client/{go,java,node,python} "$scratch"
rm -rf "$scratch"/{java/target,python/{build,dist}}
mkdir -p "$folder"
rm -f "$folder"/bellwether[-_]client-*
step python pack_python
step node pack_node
step java pack_java
step go check_go
report_steps
