#!/usr/bin/env bash
# Applies the kustomization of this directory to one pod, and to the others only if the service works in that one. A
# plain rollout cannot tell, because a pod that does not lead never starts the service. See docs/containers.md.
set -euo pipefail

usage() {
    cat <<'END'
Usage: ./upgrade.sh STATEFULSET ELECTION CHECK

Runs `kubectl apply -k .` for the last pod only, gives that pod the lead, and runs the bash command CHECK on this host,
with the name of the pod in $POD. If the check passes and the service keeps running, it upgrades the other pods.
Otherwise it takes the pod back to the old release, and exits with 1. It uses the namespace of kubectl's context.

  READY_SECONDS   how long a new pod may take to become ready; default 300
  START_SECONDS   how long the service may take to pass the check; default 20
  STEADY_SECONDS  how long it must then keep passing, without a restart; default 10

Example: ./upgrade.sh bellwether web 'kubectl get --raw /api/v1/namespaces/default/pods/$POD:8080/proxy/'
END
}

[[ ${1:-} != -h && ${1:-} != --help ]] || { usage && exit 0; }
(($# == 3)) || { usage >&2 && exit 2; }
name=$1 election=$2 check=$3
: "${READY_SECONDS:=300}" "${START_SECONDS:=20}" "${STEADY_SECONDS:=10}"

fail() {
    echo "upgrade: $1" >&2
    exit 1
}

field() { kubectl get "$1" --output "jsonpath={$2}"; }
in_pod() { kubectl exec "$1" --container bellwetherd -- bellwether "${@:2}" --election "$election"; }
await_pods() { kubectl rollout status "statefulset/$name" --timeout "${1}s"; }

# Kubernetes replaces only the pods with this number or a higher one.
set_partition() {
    kubectl patch "statefulset/$name" --patch '{"spec": {"updateStrategy": {"rollingUpdate": {"partition": '"$1}}}}"
}

# within SECONDS COMMAND...: macOS has no `timeout`, but it has Perl.
within() {
    if command -v timeout >/dev/null; then timeout "$@"; else perl -e 'alarm shift; exec @ARGV; exit 127' "$@"; fi
}

# Prints the token if the new pod leads and passes the check within $1 seconds. Each start of the service has a new one.
token_if_well() {
    local leader
    leader=$(in_pod "$POD" leader --format '{leader} {token}') && [[ $leader == "$POD "* ]] &&
        within "$1" bash -c "$check" >&2 && echo "${leader#* }"
}

try_service() {
    local token deadline=$((SECONDS + START_SECONDS)) hold=$((2 * START_SECONDS + STEADY_SECONDS + 10))s
    until in_pod "$POD" transfer "$POD" --for "$hold"; do
        ((SECONDS < deadline)) || fail "$POD does not take the lead of $election"
        sleep 1
    done
    deadline=$((SECONDS + START_SECONDS))
    until token=$(token_if_well $((deadline > SECONDS ? deadline - SECONDS : 1))); do
        ((SECONDS < deadline)) || fail "the service in $POD has not passed the check within $START_SECONDS s"
        sleep 1
    done
    deadline=$((SECONDS + STEADY_SECONDS))
    while ((SECONDS < deadline)); do
        sleep 1
        [[ $(token_if_well "$START_SECONDS") == "$token" ]] || fail "the service in $POD has ended or failed the check"
    done
}

go_back() {
    echo "upgrade: going back to the old release" >&2
    in_pod "$name-0" transfer "$name-0" || true # The service need not wait for the new pod to stop.
    kubectl rollout undo "statefulset/$name" --to-revision "$old_number"
    # Kubernetes may wait for ever for a pod that is not ready, instead of replacing it.
    [[ $(field "pod/$POD" .metadata.labels.controller-revision-hash) == "$old" ]] || kubectl delete "pod/$POD"
    set_partition 0
    await_pods "$READY_SECONDS"
    fail "all pods run the old release; take the change out of the files here, or the next \`apply\` rolls it out"
}

replicas=$(field "statefulset/$name" .spec.replicas)
export POD=$name-$((replicas - 1))
await_pods "$READY_SECONDS" || fail "not all pods are ready, so nothing was changed"
old=$(field "pod/$name-0" .metadata.labels.controller-revision-hash)
old_number=$(field "controllerrevision/$old" .revision)

trap go_back EXIT
set_partition $((replicas - 1))
kubectl apply -k .
await_pods "$READY_SECONDS" || fail "$POD has not become ready within $READY_SECONDS s"
try_service
trap - EXIT

echo "upgrade: the service works in $POD; upgrading the other pods"
set_partition 0
await_pods $((replicas * READY_SECONDS))
