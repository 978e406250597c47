"""What the tests on Kubernetes share: the node of cluster.sh, and the means to kill its pods."""

import json

import boxes

LOGS = "tail -n 500 /var/log/containers/*; timeout 10 kubectl get events,pods"
UNPACK = "tar -xf /srv/build/archives/*.tar.gz -C /tmp; /tmp/bellwether-*/install.sh\n"
JOURNAL = {"name": "journal", "mountPath": "/share/journal"}
JOURNAL_VOLUME = {"name": "journal", "hostPath": {"path": "/share/journal"}}


def printed(words):
    return boxes.printed("containers.md", words)


class Cluster(boxes.TestCase):
    def setUp(self):
        super().setUp()
        self.node = self.box("kubernetes", "engine", "packaging/container/kubernetes", logs=LOGS)
        self.node.sh("/srv/tests/release/platforms/cluster.sh\n" + printed("[small-cluster]"))

    def kill(self, pod, container):
        """Sends SIGKILL to all its processes, without the API server. With the container "" to the whole pod."""
        wanted = f'"io.kubernetes.container.name"=={container}' if container else '"io.cri-containerd.kind"==sandbox'
        self.node.sh(f"""export CONTAINERD_NAMESPACE=k8s.io
            ctr containers list --quiet 'labels."io.kubernetes.pod.name"=={pod},labels.{wanted}' |
                grep --file <(ctr tasks list --quiet) | xargs ctr tasks kill --all --signal KILL""")

    def get(self, what):
        return json.loads(self.node.sh(f"kubectl get {what} --output json"))

    def replace_voters(self, script):
        """Runs a script that must give each voter a new pod."""
        def pods():
            return {pod["metadata"]["uid"] for pod in self.get("pods --selector app=bellwether")["items"]}

        before = pods()
        output = self.node.sh(f"exec 2>&1\n{script}")
        self.assertEqual(len(pods() - before), 3, output)

    def evict(self, pod, status):
        eviction = json.dumps({"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}})
        path = f"/api/v1/namespaces/default/pods/{pod}/eviction"
        return self.node.sh(f"echo '{eviction}' | kubectl create --raw {path} -f -", status)

    def check_pod_security(self, file):
        self.node.sh(f"""kubectl create namespace strict
            kubectl label namespace strict pod-security.kubernetes.io/warn=restricted
            kubectl apply --namespace strict --dry-run=server --warnings-as-errors -f {file}""")
