"""docs/containers.md on a Kubernetes of one node, with a DNS cache of 30 s."""

import json
import re
import time

import boxes
import harness
from cluster import JOURNAL, JOURNAL_VOLUME, UNPACK, Cluster, printed

ROLLOUT = "kubectl rollout status statefulset/bellwether"


def patch(*containers):
    """Gives the pods the journal as a volume."""
    pod = {"containers": containers, "volumes": [JOURNAL_VOLUME]}
    return json.dumps({"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "bellwether"},
                       "spec": {"template": {"spec": pod}}})


class Kubernetes(Cluster):
    def setUp(self):
        super().setUp()
        self.node.sh(f"""echo '{patch({"name": "web", "volumeMounts": [JOURNAL]})}' >journal.json
            sed -i '1a patches: [{{path: journal.json}}]' kustomization.yaml""")

    def test_a_new_mesh(self):
        self.check_pod_security("statefulset.yaml")
        self.node.sh(UNPACK + printed("cat settings.toml"))
        self.check_callers()
        self.check_disruption_budget()
        self.check_forecast()
        restart = printed("kubectl delete pod")
        for script in restart, restart, boxes.during_backup("kubectl exec bellwether-2 -c web --", restart):
            with self.step("a rolling restart", boxes.LEASE):
                self.replace_voters(script)
        self.check_scaling()
        with self.step("the job is killed", boxes.LEASE) as act:
            self.kill(act.node, "web")
        with self.step("the pod is killed") as act:
            self.kill(act.node, "")
        with self.step("all pods are deleted"):
            self.node.sh("kubectl delete pods --all")
        self.until_well(voters=3)
        self.check_stopped_api_server()

    def test_releases_of_the_service(self):
        self.node.sh(UNPACK + printed("cat settings.toml"))
        self.until_well(voters=3)
        for tag in "ends", "hangs", "missing":
            with self.step(f"a release that is taken back ({tag})", 30, restarts=tag != "missing"):
                self.assertIn("all pods run the old release", self.upgrade_to(tag, status=1))
            self.assertEqual(self.tags(), [boxes.VERSION] * 3)
            self.until_well(voters=3)
        with self.step("a good release", boxes.LEASE):
            self.upgrade_to("good", status=0)
        self.assertEqual(self.tags(), ["good"] * 3)
        self.check_plain_rollout_of_broken_release()

    def test_a_second_copy(self):
        self.node.sh(UNPACK + printed("cat settings.toml"))
        # Its job has a journal of its own, as its tokens are those of another mesh.
        self.node.sh("install -m 666 /dev/null /run/second; sed -i 's|\"path\": \"[^\"]*|\"path\": \"/run/second|' "
                     "journal.json")
        self.node.sh(printed("namePrefix").replace("*.yaml", "journal.json *.yaml"))
        self.node.sh("kubectl rollout status statefulset/shop-bellwether")
        for name in "bellwether", "shop-bellwether":
            self.node.until(f"curl --fail http://{name}:7180/elections/web && curl http://{name}:8080/")
            self.assertRegex(self.node.sh(f"curl --silent http://{name}:8080/"), f"^{name}-. has token")
            pods = self.node.sh(f"kubectl get endpointslices --selector kubernetes.io/service-name={name} "
                                "--output jsonpath={..targetRef.name}")
            self.assertEqual(sorted(pods.split()), [f"{name}-{number}" for number in range(3)])
            self.node.until(f"kubectl get pdb/{name} --output jsonpath={{.status.expectedPods}} | grep -x 3")

    def test_an_upgrade(self):
        self.node.sh("""mkdir /tmp/old /tmp/new; cp kustomization.yaml statefulset.yaml network-policy.yaml /tmp/new
            tar -C /tmp/old -xf /share/old.tar.gz --strip-components 1; /tmp/old/install.sh
            cp /tmp/old/packaging/container/kubernetes/{statefulset.yaml,network-policy.yaml,settings.toml} .
            sed -i 's/newTag: [^}]*/newTag: old/' kustomization.yaml\n""" + printed("cat settings.toml"))
        self.until_well(voters=3)
        self.assertEqual(self.tags(), ["old"] * 3)
        with self.step("the upgrade"):
            self.node.sh(f"cp /tmp/new/* .; kubectl apply -k .; {ROLLOUT}")
        self.until_well(voters=3)
        self.assertNotIn(":old", self.node.sh("kubectl get pods --output yaml"))

    def until_well(self, voters):
        for number in range(voters):
            self.node.until(f"kubectl exec bellwether-{number} -c web -- bellwether status --check | "
                            f"grep 'voters_up={voters} voters={voters}'")
        self.node.sh(ROLLOUT)

    def set_tag(self, tag):
        self.node.sh(f"sed -i '/bellwether-web/s/newTag: [^}}]*/newTag: {tag}/' kustomization.yaml")

    def upgrade_to(self, tag, status):
        self.set_tag(tag)
        return self.node.sh("export READY_SECONDS=90; exec 2>&1\n" + printed("./upgrade.sh"), status)

    def tags(self):
        images = self.node.sh("kubectl get pods --output jsonpath={.items[*].spec.containers[0].image}")
        return [image.partition(":")[2] for image in images.split()]

    def check_plain_rollout_of_broken_release(self):
        """The docs warn of this."""
        self.set_tag("hangs")
        self.node.sh(f"kubectl apply -k .; {ROLLOUT}")
        self.assertEqual(self.tags(), ["hangs"] * 3)

    def check_callers(self):
        self.node.until("curl http://bellwether:8080/")
        act = boxes.working()
        answer, url = self.node.sh(printed("curl")).splitlines()
        self.assertEqual(answer, f"{act.node} has token {act.token}")
        self.assertEqual(self.node.sh(f"curl --silent {url}"), answer)

    def check_disruption_budget(self):
        self.node.sh("kubectl wait pdb/bellwether --for 'jsonpath={.status.disruptionsAllowed}=1' --timeout 2m")
        with self.step("two evictions at once", boxes.LEASE) as act:
            self.evict(act.node, 0)
            self.assertIn("disruption budget", self.evict(min({"bellwether-0", "bellwether-1"} - {act.node}), 1))
        self.until_well(voters=3)

    def check_forecast(self):
        (line,) = re.findall(r"`(kubectl exec [^`]* forecast)`", (harness.ROOT / "docs/containers.md").read_text())
        self.assertIn("survives the failure of any 1 host", self.node.sh(line))

    def check_scaling(self):
        with self.step("from 3 to 5", boxes.LEASE, restarts=False):
            self.node.sh(printed("member add"))
            self.until_well(voters=5)
        self.node.sh("kubectl exec bellwether-0 -c web -- bellwether transfer bellwether-4 --election web")
        with self.step("from 5 to 3, without the pod that led", boxes.LEASE):
            self.node.sh(printed("member remove"))
            self.until_well(voters=3)

    def check_stopped_api_server(self):
        with self.step("the API server is stopped", longest_gap=0, restarts=False):
            self.node.sh("kill -STOP $(</k/kube-apiserver.pid)")
            time.sleep(35)  # Longer than DNS caches a name.
        with self.step("the job is killed meanwhile", boxes.LEASE) as act:
            self.kill(act.node, "web")
        self.assertNotEqual(boxes.working().node, act.node)
