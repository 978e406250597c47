#!/usr/bin/env bash
# The real scheduler and controllers, with three nodes that exist only in the API, and volumes that each node can mount.
# Run it in an `engine` box (box.sh); it ends with the box. No container runs.
set -euo pipefail
# shellcheck source=tests/release/platforms/control_plane.sh
source "$(dirname "$0")/control_plane.sh"

# A pod that has a node is ready at once, unless its image has the tag "bad". A deleted pod ends at once.
play_kubelet() {
    local fields='{.metadata.name} {.metadata.uid} {.status.phase} {..containers[0].image} {..deletionTimestamp}{"\n"}'
    kubectl get pods --watch --field-selector spec.nodeName!= --output "jsonpath=$fields" |
        while read -r name uid phase image deleted; do
            if [[ $deleted ]]; then
                kubectl delete --raw "/api/v1/namespaces/default/pods/$name" -f - \
                    <<<'{"gracePeriodSeconds": 0, "preconditions": {"uid": "'"$uid"'"}}'
            elif [[ $phase == Pending ]]; then
                ready=True && [[ $image != *:bad ]] || ready=False
                # The time is long past, so that no test waits for minReadySeconds.
                kubectl patch "pod/$name" --subresource status --patch "status: {phase: Running, conditions: [
                    {type: Ready, status: '$ready', lastTransitionTime: '2000-01-01T00:00:00Z'}]}"
            fi || true # The pod may be gone.
        done
}

start_control_plane 24h
for n in 1 2 3; do
    cat <<EOT
---
apiVersion: v1
kind: Node
metadata: {name: node-$n, labels: {kubernetes.io/hostname: node-$n}}
status: {capacity: {cpu: 4, memory: 8Gi, pods: 50}, conditions: [{type: Ready, status: "True"}]}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume$n}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /k/volume$n}}
EOT
done | kubectl create -f - >/dev/null
export -f play_kubelet
start bash -c play_kubelet
