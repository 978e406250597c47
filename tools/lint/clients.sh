#!/usr/bin/env bash
# Checks the Go and JavaScript sources with gofmt, go vet, gotype, eslint and tsc. It runs all, and fails if any fails.
# Debian's packages: golang-go, eslint, node-typescript.
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.." || exit

export NODE_PATH=/usr/share/nodejs # Only Debian's own build of Node.js looks there by itself.
drivers=$PWD/tests/integration/clients
status=0
fail() {
    echo "$1 failed" >&2
    status=1
}

if ! changes=$(gofmt -d client "$drivers") || [[ -n $changes ]]; then
    echo "$changes"
    fail gofmt
fi
for source in ./... ../examples/http/lead.go "$drivers/driver.go"; do
    (cd client/go && go vet "$source") || fail "go vet"
done
# With GOOS, go vet would first compile the standard library for a minute. The type checker that comes with Go reads it.
gotype=$(mktemp)
trap 'rm -f "$gotype"' EXIT
go build -o "$gotype" "$(go env GOROOT)/src/go/types/gotype.go" || fail "building gotype"
for target in darwin:. windows:. windows:bellwethertest; do
    (cd client/go && CGO_ENABLED=0 GOOS=${target%:*} "$gotype" -c source "${target#*:}") || fail "gotype for $target"
done
eslint --format unix --no-eslintrc --config client/node/.eslintrc.json client "$drivers" || fail eslint
tsc --noEmit --strict --skipDefaultLibCheck --target es2020 --moduleResolution node "$drivers/types.ts" || fail tsc
exit "$status"
