#!/usr/bin/env bash
# Runs compare_commits.py on a copy of these sources, with a harmless commit and two that change one field each.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tar -C "$root" -c --exclude ./build --exclude ./.git . | tar -C "$work" -x --no-same-owner
cd "$work"

commit() { git -c user.name=test -c user.email=test@localhost commit -qam "$1"; }

# expect STATUS PATTERN ARGUMENT...
expect() {
    local said status=0
    said=$(tests/virtual/sim/compare_commits.py --seeds 1 "${@:3}" 2>&1) || status=$?
    echo "$said"
    [[ $status == "$1" && $said =~ $2 ]] || { echo "expected status $1 and: $2" >&2 && exit 1; }
}

git init -q
git add -A
commit "as it is"
expect 2 'is no commit' no-such-commit
expect 2 'are one commit' HEAD

sed -i 's/is_quorum_free/is_majority_free/' protocol/election/bully.cpp
commit "another name"
expect 0 'behave alike in [1-9]' HEAD~

sed -i 's/\.have = candidate.tally.grants(),/.have = 99,/' protocol/election/bully.cpp
commit "another number in the decision of a win"
expect 1 'differ first in step [0-9]+ .*\+ Decision #[0-9]+ = 99' HEAD~

sed -i 's/++wins_;/wins_ += 77;/' protocol/election/bully.cpp
commit "another count in the status"
expect 1 'differ first in step [0-9]+ .* ElectionStatus #[0-9]+ = 77' HEAD~
