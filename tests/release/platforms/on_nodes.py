"""The manifests in daily use, with the scheduler and the controllers of three_nodes.sh."""

import boxes
import harness
from cluster import UNPACK, printed

NODES = ["node-1", "node-2", "node-3"]
DRAIN, UNCORDON = printed("kubectl drain").splitlines()
APPLY = "kubectl apply -f deployment.yaml\n"
AWAIT_CONSUMERS = "kubectl rollout status deployment/consumer --timeout 3m\n"
AWAIT_VOTERS = "kubectl rollout status statefulset/bellwether --timeout 3m\n"


class Nodes(boxes.TestCase):
    def test_the_manifests_bear_scaling_drains_and_upgrades(self):
        self.cluster = self.box("nodes", "engine", "packaging/container/kubernetes",
                                logs="tail /k/*.log; timeout 10 kubectl get events,pods --output wide")
        self.sh = self.cluster.sh
        self.sh("/srv/tests/release/platforms/three_nodes.sh\n" + UNPACK + printed("cat settings.toml"))
        self.check_upgrade_keeps_replicas()
        self.check_bad_release_after_scaling()
        self.check_drain()
        self.check_scaling_to_zero()
        self.check_small_cluster()

    def pods(self, app, field=".metadata.name"):
        return sorted(self.sh(f"kubectl get pods --selector app={app} --output jsonpath={{.items[*]{field}}}").split())

    def replicas(self):
        return int(self.sh("kubectl get deployment/consumer --output jsonpath={.spec.replicas}"))

    def until_count(self, app, count):
        harness.until(lambda: len(self.pods(app)) == count, f"{app} has {count} pods", 180, pause=1)

    def until_voter_waits(self):
        self.cluster.until("kubectl get pods --selector app=bellwether --output jsonpath={..message} | "
                           "grep 'topology spread constraints'")

    def nodes_of_voters(self):
        return self.pods("bellwether", ".spec.nodeName")

    def check_upgrade_keeps_replicas(self):
        (boxes.SHARE / "old.yaml").write_text(boxes.of_last_release("packaging/container/kubernetes/deployment.yaml"))
        self.sh("kubectl apply -f /share/old.yaml; kubectl scale deployment/consumer --replicas 3")
        self.sh(APPLY + AWAIT_CONSUMERS)
        self.assertEqual(self.replicas(), 3)

    def check_bad_release_after_scaling(self):
        self.sh(printed("kubectl scale"))
        self.until_count("consumer", 8)
        good = self.pods("consumer")
        self.sh("sed -E 's/(bellwether-consumer):.*/\\1:bad/; s/(progressDeadlineSeconds):.*/\\1: 6/' deployment.yaml |"
                "kubectl apply -f -")
        self.assertIn("exceeded its progress deadline", self.sh(AWAIT_CONSUMERS, status=1))
        pods = self.pods("consumer")
        self.assertLess(set(good), set(pods))
        self.assertEqual(len(pods), 9)
        self.sh(printed("rollout undo") + APPLY)
        self.until_count("consumer", 8)
        self.assertEqual(self.pods("consumer"), good)

    def check_drain(self):
        self.assertEqual(self.nodes_of_voters(), NODES)
        self.sh(f"{DRAIN}\n{AWAIT_CONSUMERS}")
        self.until_voter_waits()
        second = DRAIN.replace("node-1", "node-2") + " --pod-selector app=bellwether --timeout 8s"
        self.assertIn("disruption budget", self.sh(second, status=1))
        self.assertEqual(self.nodes_of_voters(), NODES[1:])
        self.sh(f"{UNCORDON} node-2\n{AWAIT_VOTERS}")
        self.assertEqual(self.nodes_of_voters(), NODES)

    def check_scaling_to_zero(self):
        claims = "kubectl get pvc --output jsonpath={..metadata.uid}"
        before = self.sh(claims)
        self.sh("kubectl scale deployment/consumer statefulset/bellwether --replicas 0\n" + APPLY + AWAIT_CONSUMERS)
        self.assertEqual(self.replicas(), 0)
        self.until_count("bellwether", 0)
        self.sh("kubectl apply -k .; kubectl scale deployment/consumer --replicas 2\n" + AWAIT_VOTERS + AWAIT_CONSUMERS)
        self.assertEqual(self.nodes_of_voters(), NODES)
        self.assertEqual(self.sh(claims), before)

    def check_small_cluster(self):
        """The overlay also helps if it comes too late, and it goes with the patch for voters without a service."""
        self.sh(f"{DRAIN}; kubectl delete node node-1")
        self.until_voter_waits()
        self.sh(printed("[small-cluster]") + printed("only-voters.yaml") + "kubectl apply -k .\n" + AWAIT_VOTERS)
        self.assertEqual(set(self.nodes_of_voters()), set(NODES[1:]))
