# What cluster.sh and three_nodes.sh share: etcd, API server, controllers and scheduler, with their files in /k.
# shellcheck shell=bash
[[ -e /run/booted && -z $(ip route) ]] || { echo "only in a new engine box" >&2 && exit 2; }
mkdir /k && cd /k || exit
start() {
    setsid "$@" </dev/null >"/k/$1.log" 2>&1 &
    echo $! >"/k/$1.pid"
}
await() { for _ in {1..240}; do "$@" >/dev/null 2>&1 && return; sleep 0.5; done && "$@"; }
ip=192.0.2.1
ip link add cni0 address 02:00:00:00:00:01 up type bridge && ip address add $ip/24 dev cni0

# As in system.slice, all of Kubernetes has one share of the processors. Otherwise each thread would outweigh a pod.
[[ ! -d /sys/fs/cgroup/cpu ]] || { mkdir /sys/fs/cgroup/cpu/system && echo $$ >/sys/fs/cgroup/cpu/system/cgroup.procs; }

# start_control_plane GRACE: a node counts as ready for so long after its last report.
start_control_plane() {
    start etcd --data-dir /run/etcd --listen-client-urls http://127.0.0.1:24379 \
        --advertise-client-urls http://127.0.0.1:24379 --listen-peer-urls http://127.0.0.1:24380
    openssl genrsa -out accounts.key 2048 2>/dev/null
    token=$(openssl rand -hex 16) && echo "$token,admin,1,system:masters" >tokens.csv
    start kube-apiserver --etcd-servers http://127.0.0.1:24379 --cert-dir /k --secure-port 24443 --bind-address $ip \
        --advertise-address $ip --token-auth-file tokens.csv --service-cluster-ip-range 198.51.100.0/24 \
        --service-account-key-file accounts.key --service-account-signing-key-file accounts.key \
        --service-account-issuer box --kubelet-preferred-address-types InternalIP
    await test -s apiserver.crt
    {
        kubectl config set-cluster box --server https://$ip:24443 --certificate-authority /k/apiserver.crt
        kubectl config set-credentials admin --token "$token"
        kubectl config set-context box --cluster box --user admin && kubectl config use-context box
    } >/dev/null
    await kubectl get --raw /readyz

    common=(--kubeconfig ~/.kube/config --leader-elect=false --secure-port 0)
    start kube-controller-manager "${common[@]}" --service-account-private-key-file accounts.key \
        --root-ca-file apiserver.crt --node-monitor-grace-period "$1"
    start kube-scheduler "${common[@]}"
    await kubectl get serviceaccount default
}
