#!/usr/bin/env bash
# A Kubernetes of one node. Run it in an `engine` box (box.sh), after images.py; it ends with the box.
# etcd, API server, controllers, scheduler, kubelet, containerd, runc, CNI bridge, CoreDNS and eight local volumes.
# It has no kube-proxy.
set -euo pipefail
# shellcheck source=tests/release/platforms/control_plane.sh
source "$(dirname "$0")/control_plane.sh"

# kubelet would set these for the whole kernel. It sees files of the box instead, and an empty kernel log.
for pair in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    file=$(mktemp) && echo "${pair#*=}" >"$file" && mount --bind "$file" "/proc/sys/${pair%=*}"
done
ln -s null /dev/kmsg

mkdir -p /etc/cni/net.d
cat >/etc/cni/net.d/10-box.conflist <<EOT
{"cniVersion": "0.4.0", "name": "box", "plugins": [{"type": "bridge", "bridge": "cni0",
 "ipam": {"type": "host-local", "subnet": "192.0.2.0/24", "gateway": "$ip"}}]}
EOT
cat >containerd.toml <<EOT
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "docker.io/library/pause:latest"
restrict_oom_score_adj = true # Ask for no better score than ours: root may lack CAP_SYS_RESOURCE.
cni.bin_dir = "/usr/lib/cni"
EOT
start containerd --config containerd.toml
start_control_plane 50s
ctr --namespace k8s.io images import /share/images.tar >/dev/null
cat >kubelet.yaml <<EOT
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
port: 24250
healthzPort: 0
oomScoreAdj: 0
maxOpenFiles: $(ulimit -Hn)
protectKernelDefaults: true
failCgroupV1: false
makeIPTablesUtilChains: false
clusterDNS: [$ip]
clusterDomain: cluster.local
resolvConf: ""
evictionHard: {memory.available: 10Mi}
imageGCHighThresholdPercent: 100
localStorageCapacityIsolation: false
EOT
start kubelet --config kubelet.yaml --kubeconfig ~/.kube/config --node-ip $ip

# With the usual cache, and without forwarding. The box looks names up as a pod does.
printf 'nameserver %s\nsearch default.svc.cluster.local\n' $ip >/etc/resolv.conf
cat >Corefile <<EOT
.:53 {
    bind $ip
    kubernetes cluster.local {
        kubeconfig /root/.kube/config box
        ttl 30
    }
    cache 30
}
EOT
start coredns
for n in {1..8}; do
    mkdir -p "/k/volume$n"
    cat <<EOT
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume$n}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  local: {path: /k/volume$n}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
EOT
done | kubectl apply -f - >/dev/null
await kubectl wait --for condition=Ready "node/$HOSTNAME" --timeout 1s
