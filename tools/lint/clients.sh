#!/usr/bin/env bash
# Checks the sources in Go, JavaScript and Java with gofmt, go vet, gotype, eslint, tsc, javac and checkstyle. It runs
# all, and fails if any fails. Debian's packages: golang-go, eslint, node-typescript, default-jdk-headless, checkstyle.
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.." || exit

export NODE_PATH=/usr/share/nodejs # Only Debian's own build of Node.js looks there by itself.
drivers=$PWD/tests/integration/clients
ways=("$PWD"/tests/integration/{ends,waiting,combined,defaults,nested})
status=0
fail() {
    echo "$1 failed" >&2
    status=1
}

if ! changes=$(gofmt -d client "$drivers" "${ways[@]}") || [[ -n $changes ]]; then
    echo "$changes"
    fail gofmt
fi
for source in ./... "$drivers/driver.go" "${ways[@]/%//program.go}"; do
    (cd client/go && go vet "$source") || fail "go vet"
done
# With GOOS, go vet would first compile the standard library for a minute. The type checker that comes with Go reads it.
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
gotype=$scratch/gotype
go build -o "$gotype" "$(go env GOROOT)/src/go/types/gotype.go" || fail "building gotype"
for target in darwin:. windows:. windows:bellwethertest; do
    (cd client/go && CGO_ENABLED=0 GOOS=${target%:*} "$gotype" -c source "${target#*:}") || fail "gotype for $target"
done
eslint --format unix --no-eslintrc --config client/node/.eslintrc.json client "$drivers" "${ways[@]}" ||
    fail eslint
tsc --noEmit --strict --skipDefaultLibCheck --target es2020 --moduleResolution node "$drivers/types.ts" || fail tsc
mapfile -t library < <(find client/java/src -name '*.java')
mapfile -t programs < <(find client/examples "$drivers" "${ways[@]}" tools/lab -name '*.java')
javac -Xlint:all -Werror -Xdoclint:all/protected -Xdoclint/package:-bellwether.internal --release 17 \
    -d "$scratch/library" "${library[@]}" || fail javac
javac -Xlint:all -Werror --release 17 -cp "$scratch/library" -d "$scratch" "${programs[@]}" || fail javac
checkstyle -c client/java/checkstyle.xml "${library[@]}" "${programs[@]}" || fail checkstyle
exit "$status"
