#!/usr/bin/env bash
# Gives the nodes of a running mesh new keys, without a restart: docs/security.md.
set -euo pipefail

usage() {
    cat <<'EOF'
Usage: tools/rotate_keys.sh CONFIG [--node NAME]... [--each COMMAND] [--workers COMMAND]

Gives a new key to all nodes of CONFIG, or only to those named. First the new public keys are added on every host, then
one node after the other starts to use its new secret, and at last the old keys are removed. If this is interrupted,
repeat the same call to continue.

This script drains no node. A new key closes the links of its node for about 14 round trips, which can kill the work of
a distant host, as in another region. For such a mesh, take the steps of "Replacing a key" in docs/security.md instead.

  --each COMMAND  bash command that copies CONFIG and the secret of the node $NODE to the host of $NODE, makes the
                  daemon there reload them, and returns when that node is linked to the others again. Without it, the
                  mesh must have been started by tools/mesh.sh on this host.
  --workers COMMAND
                  bash command that gives workers.toml to the workers that start from now on; they need the new keys.
                  It runs after the first and the last step. The script keeps the workers.toml beside CONFIG up to date.

Example: tools/mesh.sh up mesh.toml && tools/rotate_keys.sh mesh.toml
         tools/rotate_keys.sh mesh.toml --node alpha --each 'scp mesh.toml root@$NODE:/etc/bellwether/ &&
             scp keys/$NODE.secret root@$NODE:/etc/bellwether/keys/ && ssh root@$NODE bellwether reload && sleep 2'
EOF
}

readonly link_seconds=20

# shellcheck source=tools/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

# True if node $1 is linked to every voter, itself included.
is_linked() {
    "$bin/bellwether" status --json --run-dir "$mesh/run/$cluster/$1" | /usr/bin/python3 -c '
import json, sys
status = json.load(sys.stdin)
sys.exit(status["linked"] != status["voters"])'
}

# Copies the configuration and the new secret key to the host of node $1, and makes the daemon use them.
bring_to() {
    local node deadline=$((SECONDS + link_seconds))
    if [[ -n $each ]]; then
        NODE=$1 bash -c "$each" || fail "for $1, the command of --each failed; repeat this call to continue from here"
        return
    fi
    "$bin/bellwether" reload --run-dir "$mesh/run/$cluster/$1" >/dev/null
    sleep 0.5 # A link that was cut counts as up until the first heartbeat is missing.
    for node in "${all_nodes[@]}"; do
        until is_linked "$node"; do
            ((SECONDS < deadline)) || fail "$node has not been linked to all others for $link_seconds s"
            sleep 0.1
        done
    done
}

bring_everywhere() {
    local node
    for node in "${all_nodes[@]}"; do bring_to "$node"; done
}

keygen() { "$bin/bellwether" keygen --mesh "$config" "$@" | grep -v '^next: '; }

# A running worker learns the new keys from the voters. One that starts has only its file.
update_workers() {
    local facts
    facts=$("$bin/bellwether" check "$config" --json)
    if [[ $facts == *'workers.toml does not have the voters'* ]]; then
        "$bin/bellwether" keygen --mesh "$config" --workers >/dev/null
        echo "$(dirname "$config")/workers.toml: has the present keys; workers that start from now on need this file"
    fi
    bash -c "$for_workers" || fail "the command of --workers failed; repeat this call to continue from here"
}

config='' each='' for_workers=''
nodes=()
while (($# > 0)); do
    case $1 in
        --node) nodes+=("${2:?--node needs a name}") && shift 2 ;;
        --each) each=${2:?--each needs a command} && shift 2 ;;
        --workers) for_workers=${2:?--workers needs a command} && shift 2 ;;
        -h | --help) usage && exit 0 ;;
        -*) usage >&2 && exit 2 ;;
        *) [[ -z $config ]] || { usage >&2 && exit 2; } && config=$1 && shift ;;
    esac
done
[[ -n $config ]] || { usage >&2 && exit 2; }

find_programs bellwether
read_config "$config"
((${#nodes[@]} > 0)) || nodes=("${all_nodes[@]}")
for node in "${nodes[@]}"; do
    [[ " ${all_nodes[*]} " == *" $node "* ]] ||
        fail "$config has no node \"$node\", only ${all_nodes[*]}; docs/security.md has the steps for the workers' key" 2
done
names=$(IFS=, && echo "${nodes[*]}")

echo "== 1. Add the new keys to the configuration"
keygen --new-key "$names"
bring_everywhere
update_workers
echo "== 2. Use the new secrets, one node after the other"
for node in "${nodes[@]}"; do
    keygen --use-new-key "$node"
    bring_to "$node"
done
echo "== 3. Remove the old keys from the configuration"
keygen --drop-old-key "$names"
bring_everywhere
update_workers
