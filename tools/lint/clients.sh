#!/usr/bin/env bash
# Checks the sources in Go, JavaScript and Java with gofmt, go vet, gotype, eslint, tsc, javac and checkstyle. It runs
# all, and fails if any fails. Debian's packages: golang-go, default-jdk-headless, checkstyle. npm fetches the rest.
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.." || exit

drivers=$PWD/tests/integration/clients
ways=("$PWD"/tests/integration/{ends,waiting,combined,defaults,nested,locks})
status=0
fail() {
    echo "$1 failed" >&2
    status=1
}

if ! changes=$(gofmt -d client "$drivers" "${ways[@]}" tools/lab) || [[ -n $changes ]]; then
    echo "$changes"
    fail gofmt
fi
for source in ./... "$drivers/driver.go" "$PWD/tools/lab/lock_timers/timer.go" "${ways[@]/%//program.go}"; do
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
export NODE_PATH=$PWD/build/node-tools/node_modules
if ! cmp --silent {tools/lint/node,"$NODE_PATH"}/package-lock.json; then
    install -D -m 644 --target-directory build/node-tools tools/lint/node/package{,-lock}.json
    { npm ci --prefix build/node-tools --ignore-scripts --no-audit --no-fund --loglevel warn &&
        cp tools/lint/node/package-lock.json "$NODE_PATH"; } || fail npm
fi
"$NODE_PATH/.bin/eslint" --config client/node/eslint.config.js client/node "$drivers" "${ways[@]}" tools/lab ||
    fail eslint
"$NODE_PATH/.bin/tsc" --noEmit --strict --skipDefaultLibCheck --module nodenext --lib esnext \
    --typeRoots "$NODE_PATH/@types" --types node "$drivers/types.ts" || fail tsc
mapfile -t library < <(find client/java/src -name '*.java')
mapfile -t programs < <(find client/examples "$drivers" "${ways[@]}" tools/lab -name '*.java')
javac -Xlint:all -Werror -Xdoclint:all/protected -Xdoclint/package:-bellwether.internal --release 17 \
    -d "$scratch/library" "${library[@]}" || fail javac
javac -Xlint:all -Werror --release 17 -cp "$scratch/library" -d "$scratch" "${programs[@]}" || fail javac
checkstyle -c client/java/checkstyle.xml "${library[@]}" "${programs[@]}" || fail checkstyle
exit "$status"
