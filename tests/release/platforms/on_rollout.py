"""Good and bad releases of the Deployment of docs/containers.md. Four Deployments get them side by side."""

import json
import re
import shutil
import time
from concurrent.futures import ThreadPoolExecutor
from itertools import pairwise

import boxes
import harness
from cluster import UNPACK, Cluster, printed

RUNS, LOCKS = boxes.SHARE / "runs", boxes.SHARE / "locks"  # See release.sh.
HALTED = 60  # Seconds without progress. A bad release has its first shards, and two more trials.
LONGEST_REST = 10  # Seconds that a shard may be without the old release.


class Consumer:
    """One Deployment, with a set of its own."""

    def __init__(self, test, replicas, shards):
        self.test, self.sh, self.replicas, self.shards = test, test.node.sh, replicas, shards
        self.name = f"pods{replicas}shards{shards}"
        self.rests = []

    def say(self, text):
        print(f"\n  {self.name}: {text}", end=" ", flush=True)

    def create(self):
        text = self.sh("cat deployment.yaml")
        if self.shards == 1:
            text = re.sub(r"command: .*", printed('--shards, "1"').strip(), text)
        text = re.sub(r"(?<=name: )consumer|(?<=app: )consumer|orders", self.name, text)
        (boxes.SHARE / f"{self.name}.yaml").write_text(text)
        small = {"requests": {"cpu": "20m"}}  # The node must have room for all pods.
        mounts = [{"name": "share", "mountPath": "/share"},
                  {"name": "share", "mountPath": "/usr/local/bin/consumer",
                   "subPath": "source/tests/release/platforms/release.sh"}]
        pod = {"initContainers": [{"name": "bellwetherd", "image": "bellwether:archive"}],
               "containers": [self.container("first") | {"volumeMounts": mounts, "resources": small}],
               "volumes": [{"name": "share", "hostPath": {"path": "/share"}}]}
        patch = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": self.name},
                 "spec": {"replicas": self.replicas, "template": {"spec": pod}}}
        self.sh(f"""cd "$(mktemp -d)"; cp /share/{self.name}.yaml all.yaml; echo '{json.dumps(patch)}' >patch.json
            echo '{{resources: [all.yaml], patches: [{{path: patch.json}}]}}' >kustomization.yaml
            kubectl apply -k .""")
        self.until_all_are("first")

    def container(self, release):
        return {"name": self.name, "env": [{"name": "RELEASE", "value": release}]}

    def patch(self, **spec):
        self.sh(f"kubectl patch deployment/{self.name} --patch '{json.dumps({'spec': spec})}'")

    def release(self, release, deadline=600):
        self.patch(progressDeadlineSeconds=deadline, template={"spec": {"containers": [self.container(release)]}})

    def pods(self):
        """For each name, its release and whether it is ready."""
        def release_of(pod):
            return next(each["value"] for each in pod["spec"]["containers"][0]["env"] if each["name"] == "RELEASE")

        return {pod["metadata"]["name"]: (release_of(pod),
                                          any(each["type"] == "Ready" and each["status"] == "True"
                                              for each in pod["status"].get("conditions", [])))
                for pod in self.test.get(f"pods --selector app={self.name}")["items"]}

    def acts(self, shard, release="*"):
        def act(file):
            _, begin, token, pod, _ = file.name.split(".")
            return harness.Act(int(begin), max(int(begin), file.stat().st_mtime_ns), int(token), pod)

        return sorted(map(act, RUNS.glob(f"{self.name}-{shard}.*.{release}")))

    def until_all_are(self, release, poisoned=None):
        def all_work():
            since = time.time_ns() - 2e9
            return all(any(act.end > since for act in self.acts(shard, release))
                       for shard in range(self.shards) if shard != poisoned)

        harness.until(lambda: all_work() and list(self.pods().values()) == [(release, True)] * self.replicas,
                      f"all pods of {self.name} are ready and work with the release {release}", 400, pause=4)

    def until_halted(self):
        self.test.assertIn("exceeded its progress deadline",
                           self.sh(f"kubectl rollout status deployment/{self.name}", status=1))

    def check_bad_release(self, release):
        old, since = self.pods(), time.time_ns()
        self.release(release, HALTED)
        self.until_halted()
        pods, until = self.pods(), time.time_ns()
        rests, failures = [], 0
        for shard in range(self.shards):
            acts = [act for act in self.acts(shard, "first") if act.end > since]
            rests += [(b.begin - a.end) / 1e9 for a, b in pairwise([*acts, harness.Act(until, until, 0, "")])]
            failures += len(self.acts(shard, release))
            self.test.assertTrue(acts, f"the old release has not run the shard {shard}")
        self.say(f"{release}: halted after {failures} failed runs; the longest rest of a shard was {max(rests):.1f} s")
        self.test.assertEqual({name: pods.get(name) for name in old}, old)
        self.test.assertEqual([pod for name, pod in pods.items() if name not in old], [(release, False)])
        self.test.assertGreater(failures, 0)
        self.rests += rests
        self.sh(printed("rollout undo").replace("consumer", self.name))
        self.until_all_are("first")
        self.test.assertEqual(self.pods(), old)

    def check_good_release(self, release, poisoned=None):
        began = time.monotonic()
        self.release(release)
        self.until_all_are(release, poisoned)
        self.say(f"{release}: through after {time.monotonic() - began:.0f} s")

    def check_poisoned_shard(self):
        (LOCKS / f"{self.name}-0.poisoned").touch()
        self.check_good_release("good-with-poison", poisoned=0)
        self.test.assertGreater(len(self.acts(0, "good-with-poison")), 1)

    def check_outage(self):
        """Of a set with one shard."""
        old, outage = self.pods(), LOCKS / f"{self.name}-0.poisoned"
        outage.touch()
        self.release("good-after-outage", HALTED)
        self.until_halted()
        self.test.assertLess(old.keys(), self.pods().keys())
        outage.unlink()
        self.check_good_release("good-after-outage")

    def check_pause(self):
        """The docs warn of this."""
        self.sh(f"kubectl exec bellwether-0 -- bellwether pause {self.name}")
        self.release("fails-at-once")
        self.sh(f"kubectl rollout status deployment/{self.name} --timeout 5m")
        self.say("fails-at-once: through during a pause")

    def check_releases(self):
        self.create()
        self.check_bad_release("fails-at-once")
        self.check_bad_release("fails-after-3-s")
        self.check_good_release("good")
        if self.shards > 1:
            self.check_poisoned_shard()
        elif self.replicas == 1:
            self.check_outage()
        else:
            self.check_pause()
        for shard in range(self.shards):
            harness.assert_never_two(self.acts(shard), f"{self.name}-{shard}")
        self.test.assertLess(max(self.rests), LONGEST_REST)


class Rollout(Cluster):
    def test_only_good_releases_go_through(self):
        for folder in RUNS, LOCKS:
            shutil.rmtree(folder, ignore_errors=True)
            folder.mkdir()
            folder.chmod(0o777)
        add_workers, _ = printed("-f deployment.yaml").split("kubectl apply -f deployment.yaml")
        self.node.sh(UNPACK + printed("only-voters.yaml") + boxes.patient(printed("cat settings.toml")) + add_workers)
        self.node.sh("kubectl annotate pods --all now=deliver-the-new-file")
        consumers = [Consumer(self, replicas, shards) for replicas in (1, 4) for shards in (24, 1)]
        with ThreadPoolExecutor(len(consumers)) as pool:
            results = [pool.submit(consumer.check_releases) for consumer in consumers]
        for consumer, result in zip(consumers, results):
            with self.subTest(consumer.name):
                result.result()
