#!/usr/bin/env bash
# Checks the Go and JavaScript sources with gofmt, go vet, eslint and tsc. It runs all four, and fails if any fails.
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
for source in . ../examples/http/lead.go "$drivers/driver.go"; do
    (cd client/go && go vet "$source") || fail "go vet"
done
eslint --format unix --no-eslintrc --config client/node/.eslintrc.json client "$drivers" || fail eslint
tsc --noEmit --strict --skipDefaultLibCheck --target es2020 --moduleResolution node "$drivers/types.ts" || fail tsc
exit "$status"
