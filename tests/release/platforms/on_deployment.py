"""The Deployment of docs/containers.md consumes a steady stream of orders from PostgreSQL, while it scales.

Its pods, and those of the voters, also stop in time while work runs there.
"""

import json
import shutil
import signal
import socket
import struct
import time
from collections import Counter
from contextlib import contextmanager
from itertools import pairwise

import boxes
import harness
from cluster import JOURNAL, JOURNAL_VOLUME, UNPACK, Cluster, printed
from harness.clock import NOON

SHARDS = 24
AT_REST = 4  # Seconds without a move. A new worker gets its share after `preempt_delay`, which is 2 s.
# Seconds. All pods share the processors of one node, and `run` slows its starts down while these are busy.
LONGEST_GAP = 5
PSQL = "/usr/lib/postgresql/*/bin/psql --host 192.0.2.1 --username postgres --quiet --set ON_ERROR_STOP=1"
TEST_POD = {
    "containers": [{"name": "consumer", "image": "bellwether-consumer:orders",
                    "volumeMounts": [JOURNAL, {"name": "locks", "mountPath": "/share/shards"}]}],
    "volumes": [JOURNAL_VOLUME, {"name": "locks", "hostPath": {"path": "/run/shards"}}],
}
WORK = boxes.SHARE / "work"  # The files of obeys.sh.
WAIT_FOR_WORK = 4  # Seconds for which a daemon that stops lets a job or a lock go on.
WITHOUT_SIDECAR = {"initContainers": None, "containers": [{
    "name": "consumer",
    "command": "with-worker bellwether run --election orders --shards 24 --restart -- consumer".split(),
    "env": [{"name": "BELLWETHERD_CONFIG", "value": "/etc/bellwether/workers.toml"},
            {"name": "BELLWETHER_RUN_DIR", "value": "/run/bellwether"}, {"name": "BELLWETHER_URL", "$patch": "delete"}],
    "volumeMounts": [{"name": "config", "mountPath": "/etc/bellwether"}],
}]}


def patch_workers(pod):
    """A script that changes the pod in deployment.yaml."""
    patch = json.dumps({"spec": {"template": {"spec": pod}}})
    return f"""sed '/^---$/q' deployment.yaml >patched # The disruption budget comes first.
        sed '1,/^---$/d' deployment.yaml | kubectl patch --local -f - --patch '{patch}' --output yaml >>patched
        mv patched deployment.yaml\n"""


class Deployment(Cluster):
    def test_each_order_is_shipped_once(self):
        self.check_pod_security("deployment.yaml")
        self.node.sh(UNPACK + printed("only-voters.yaml") + boxes.patient(printed("cat settings.toml")))
        self.open_shop()
        self.node.sh("install -d -m 777 /run/shards\n" + patch_workers(TEST_POD))
        self.node.sh(printed("-f deployment.yaml"))
        self.until_at_rest(1)

        self.scale(8)
        self.scale(1)
        with self.moves("a roll-out with one replica", replicas=1):
            self.node.sh(printed("rollout restart deployment"))
        self.scale(4)
        with self.moves("a roll-out", replicas=4):
            self.node.sh(printed("rollout restart deployment"))
        self.check_network_policy()
        self.assertIn("consumer-", self.node.sh(printed("bellwether why")))
        with self.moves("the voters restart", replicas=4, moves_shards=False):
            self.replace_voters(printed("kubectl delete pod"))
        with self.subTest("no planned step has left a warning"):
            self.node.sh("kubectl exec bellwether-0 -- bellwether status --check")
        self.check_way_back()
        with self.moves("two evictions at once, the first after a drain", replicas=4):
            first, second, *_ = self.pods()
            self.node.sh(f"""kubectl wait pdb/consumer --for 'jsonpath={{.status.disruptionsAllowed}}=1' --timeout 2m
                kubectl exec {first} -c bellwetherd -- bellwether drain""")
            self.evict(first, 0)
            self.assertIn("disruption budget", self.evict(second, 1))
        with self.moves("a pod is deleted by force", replicas=4, waits=boxes.PATIENT_LEASE):
            self.node.sh(f"kubectl delete pod {self.pods()[0]} --force --grace-period 0")
        with self.moves("a pod is killed", replicas=4, waits=boxes.PATIENT_LEASE):
            self.kill(self.pods()[0], "")
        self.check_shipments()

    def test_the_voters_do_not_fail_together(self):
        self.node.sh(UNPACK + printed("only-voters.yaml") + printed("cat settings.toml"))
        self.check_restart_while_one_is_down()
        self.check_spread(["a", "a", "a", "a", "b", "c"], zones=3)
        self.check_spread([None] * 3, zones=1)

    def check_way_back(self):
        """As docs/versions.md says, only the tags change. The workers go back first, and are upgraded last."""
        self.tag_workers("last", consumer="last")
        self.tag_voters("last")
        images = self.node.sh("kubectl get pods --output jsonpath={.items[*].spec..image}")
        self.assertEqual(set(images.split()), {"bellwether:last", "bellwether-consumer:last"})
        self.tag_voters(boxes.VERSION)
        self.tag_workers(boxes.VERSION, consumer="orders")

    def tag_workers(self, tag, consumer):
        with self.moves(f"the workers get the tag {tag}", replicas=4):
            self.node.sh(f"""sed -Ei 's/(image: bellwether):.*/\\1:{tag}/' deployment.yaml
                sed -Ei 's/(image: bellwether-consumer):.*/\\1:{consumer}/' deployment.yaml
                {boxes.printed("versions.md", "rollout status deployment")}""")

    def tag_voters(self, tag):
        with self.moves(f"the voters get the tag {tag}", replicas=4, moves_shards=False):
            self.node.sh(f"""sed -i 's/newTag: [^}}]*/newTag: {tag}/' kustomization.yaml
                {boxes.printed("versions.md", "rollout status statefulset")}""")

    def check_restart_while_one_is_down(self):
        others = "kubectl get pod/bellwether-{1,2} --ignore-not-found --output jsonpath={..metadata.uid}"
        before = self.node.sh(others)
        self.node.sh("kubectl cordon $HOSTNAME; kubectl delete pod bellwether-0")
        self.node.sh(printed("kubectl delete pod").replace("5m", "5s"), status=1)
        self.assertEqual(self.node.sh(others), before)
        self.node.sh("kubectl rollout restart statefulset/bellwether")  # The docs warn of this.
        harness.until(lambda: self.node.sh(others) != before, "a second voter is down", 60, pause=1)
        self.node.sh("kubectl delete statefulset/bellwether --cascade=foreground")

    def check_spread(self, zones_of_hosts, zones):
        """The scheduler places the voters on hosts that exist only in the API. The first is by far the largest."""
        hosts = {f"host-{number}": zone for number, zone in enumerate(zones_of_hosts)}
        objects = []
        for host, zone in hosts.items():
            labels = {"kubernetes.io/hostname": host, "pretended": "yes"}
            size = {"cpu": "1" if objects else "99", "memory": "1Gi", "pods": "9"}
            objects.append({"apiVersion": "v1", "kind": "Node", "status": {"capacity": size}, "metadata": {
                "name": host, "labels": labels | ({"topology.kubernetes.io/zone": zone} if zone else {})}})
        text = self.node.sh("kubectl create --dry-run=client -f statefulset.yaml --output json | jq -s '.[-1]'")
        voters = json.loads(text)
        del voters["spec"]["volumeClaimTemplates"]
        pod = voters["spec"]["template"]["spec"]
        pod["volumes"].append({"name": "state", "emptyDir": {}})
        pod |= {"nodeSelector": {"pretended": "yes"}, "tolerations": [{"operator": "Exists"}]}
        for each in objects, [voters]:
            (boxes.SHARE / "spread.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": each}))
            self.node.sh("kubectl create -f /share/spread.json")

        def placed():
            chosen = self.node.sh("kubectl get pods --output jsonpath={..nodeName}").split()
            return len(chosen) == 3 and chosen

        chosen = harness.until(placed, "the voters have hosts", 60, pause=1)
        self.assertEqual((len(set(chosen)), len({hosts[host] for host in chosen})), (3, zones), chosen)
        self.node.sh("""kubectl delete statefulset/bellwether --cascade=orphan
            kubectl delete pods --all --force; kubectl delete nodes --selector pretended""")

    def check_network_policy(self):
        """This network enforces none. So each connection that a voter has accepted must match a rule."""
        def selects(selector, labels):
            return selector.get("matchLabels", {}).items() <= labels.items()

        def allows(port, labels):
            return any({"port": port, "protocol": "TCP"} in rule["ports"]
                       and any(selects(peer["podSelector"], labels) for peer in rule["from"])
                       for rule in policy["ingress"])

        policy = self.get("networkpolicy/bellwether")["spec"]
        pods = {pod["status"].get("podIP"): pod["metadata"]["labels"] for pod in self.get("pods")["items"]}
        self.assertEqual({each["app"] for each in pods.values() if selects(policy["podSelector"], each)},
                         {"bellwether"})
        table = self.node.sh("kubectl exec bellwether-0 -- cat /proc/net/tcp").splitlines()[1:]
        sockets = [(int(own[-4:], 16), socket.inet_ntoa(struct.pack("=I", int(peer[:8], 16))), state)
                   for _, own, peer, state, *_ in map(str.split, table)]
        listening = {port for port, _, state in sockets if state == "0A"}
        accepted = [(port, pods[peer]) for port, peer, _ in sockets if port in listening and peer in pods]
        self.assertEqual({port for port, _ in accepted}, {7101, 7102, 7103})
        self.assertEqual([each for each in accepted if not allows(*each)], [])
        self.assertTrue(allows(7180, {"app": "consumer"}))
        self.assertFalse(allows(7102, {"app": "consumer"}))

    def open_shop(self):
        (boxes.SHARE / "fence.sql").write_text(boxes.printed("fencing.md", "CREATE TABLE IF NOT EXISTS fence"))
        self.node.sh(f"""cd /etc/postgresql/*/main
            printf '%s\\n' "listen_addresses = '192.0.2.1'" 'ssl = off' 'fsync = off' >>postgresql.conf
            echo 'host all all 192.0.2.0/24 trust' >>pg_hba.conf
            group=/sys/fs/cgroup/cpu/shop # Otherwise each session of the database would outweigh a pod.
            [[ ! -d /sys/fs/cgroup/cpu ]] || {{ mkdir $group; echo $$ >$group/cgroup.procs; }}
            service postgresql start
            {PSQL} --file /share/fence.sql --file /srv/tests/release/platforms/orders.sql
            setsid {PSQL} <<<'INSERT INTO orders SELECT FROM generate_series(1, 10) \\watch 0.1' &>/run/customers.log &
            echo $! >/run/customers.pid""")

    def rows(self, query):
        return [line.split("|") for line in self.node.sh(f"{PSQL} -At --command '{query}'").splitlines()]

    def acts(self, begin="first"):
        """For each shard, its owners in their order. `begin` is a column of orders.sql."""
        shards = [[] for _ in range(SHARDS)]
        for shard, *numbers, node in self.rows(f"SELECT shard, {begin}, last, token, node FROM acts ORDER BY first"):
            shards[int(shard)].append(harness.Act(*map(int, numbers), node))
        return shards

    def gaps(self, since, begin):
        """For each move since that time: the seconds from the last transaction of the old owner, and the shard."""
        return [((new.begin - old.end) / 1e9, shard) for shard, acts in enumerate(self.acts(begin))
                for old, new in pairwise(acts) if new.begin > since]

    def pods(self):
        """Also those that are ending."""
        names = self.node.sh("kubectl get pods --selector app=consumer --output jsonpath={.items[*].metadata.name}")
        return names.split()

    def until_at_rest(self, replicas):
        def is_at_rest():
            since = time.time_ns()
            time.sleep(1)
            pods = self.pods()
            shares = Counter(acts[-1].node for acts in self.acts()
                             if acts and acts[-1].end > since > acts[-1].begin + AT_REST * 1e9)
            return (len(pods) == replicas and sorted(shares) == sorted(pods)
                    and set(shares.values()) == {SHARDS // replicas})

        harness.until(is_at_rest, f"{replicas} pods have even shares, and work on all shards", 180)

    @contextmanager
    def moves(self, what, replicas, moves_shards=True, waits=0):
        since = time.time_ns()
        yield
        self.until_at_rest(replicas)
        gaps = self.gaps(since, "started")
        (longest, _), (until_work, _) = (max(each, default=(0, None)) for each in (gaps, self.gaps(since, "first")))
        print(f"\n  {what}: {len({shard for _, shard in gaps})} shards moved, in {len(gaps)} moves; at most "
              f"{longest:.2f} s until the next start, {until_work:.2f} s until its first transaction", end=" ",
              flush=True)
        with self.subTest(what):
            self.assertEqual(bool(gaps), moves_shards)
            self.assertLess(longest, waits + LONGEST_GAP)

    def scale(self, replicas):
        with self.moves(f"from {len(self.pods())} to {replicas}", replicas):
            self.node.sh(printed("kubectl scale").replace("--replicas 8", f"--replicas {replicas}"))

    def check_shipments(self):
        self.node.sh("kill $(</run/customers.pid)")  # This fails if the stream has ended early.
        harness.until(lambda: not self.rows("SELECT 1 FROM orders WHERE NOT shipped LIMIT 1"), "all orders are shipped")
        counts = self.rows("""SELECT times, count(*) FROM (SELECT count(order_id) AS times FROM orders
            LEFT JOIN shipments ON order_id = id GROUP BY id) AS each GROUP BY times""")
        self.assertEqual([times for times, _ in counts], ["1"], counts)
        print(f"\n  each of {counts[0][1]} orders was shipped once", end=" ", flush=True)
        for shard, acts in enumerate(self.acts()):
            harness.assert_never_two(acts, f"shard {shard}")


def obeying(service):
    """The patch of a pod in which obeys.sh is the program of that service. All containers also have it as `obeys`."""
    def script(name):
        return {"name": "obeys", "mountPath": f"/usr/local/bin/{name}"}

    mounts = [{"name": "work", "mountPath": "/share/work"}, script("obeys")]
    return {"initContainers": [{"name": "bellwetherd", "volumeMounts": mounts}],
            "containers": [{"name": service, "volumeMounts": [*mounts, script(service)]}],
            "volumes": [{"name": "work", "hostPath": {"path": "/share/work"}},
                        {"name": "obeys", "hostPath": {"path": "/srv/tests/release/platforms/obeys.sh"}}]}


class Stops(Cluster):
    def test_a_pod_whose_work_obeys_stops_in_time(self):
        shutil.rmtree(WORK, ignore_errors=True)
        self.node.sh("install -d -m 777 /share/work")
        voters = {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "bellwether"},
                  "spec": {"template": {"spec": obeying("web")}}}
        self.node.sh(f"""echo '{json.dumps(voters)}' >obeys.json
            sed -i '1a patches: [{{path: obeys.json}}]' kustomization.yaml
            sed -i 's/name: bellwether-web,/& newName: bellwether-consumer,/' kustomization.yaml""")
        self.node.sh(UNPACK + boxes.patient(printed("cat settings.toml")))
        self.node.sh(patch_workers(obeying("consumer")) + printed("-f deployment.yaml"))
        shards = [f"orders-{shard}" for shard in range(SHARDS)]

        self.check_stop("a voter", "bellwetherd", ["web"])
        self.check_stop("a worker", "bellwetherd", shards)
        self.node.sh(patch_workers(WITHOUT_SIDECAR) + boxes.printed("versions.md", "rollout status deployment"))
        self.check_stop("with-worker", "consumer", shards)

    def check_stop(self, what, container, services):
        """Deletes the pod of the services. The kubelet signals only the first process of a container, so the daemon
        must stop the job and the lock, which run in its own container."""
        self.node.until("! kubectl get pods | grep -v -e ^NAME -e Running")
        (pod,) = self.until_work_goes_on(services)
        other = min({"bellwether-0", "bellwether-1"} - {pod})
        job, lock = (f"{kind}-{pod}" for kind in ("job", "lock"))
        run = f"env TZ={NOON['TZ']} bellwether run --election"
        run_job, run_lock = f"{run} {job} --once-per 1d -- obeys", f"{run} {lock} --lock -- obeys"
        self.start_in(pod, container, run_job, run_lock)
        self.assertEqual(self.until_work_goes_on([job, lock]), {pod})
        self.start_in(other, "bellwetherd", run_lock)

        limit = self.get(f"pod/{pod}")["spec"]["terminationGracePeriodSeconds"]
        deleted, seconds, statuses = self.delete(pod)
        ends = map(str.split, (WORK / "ends").read_text().splitlines())
        signals = {work: int(at) / 1e6 - deleted for work, node, at in ends if node == pod and int(at) / 1e6 > deleted}
        self.assertCountEqual(signals, [*services, job, lock], "each piece of work gets its signal and its last step")
        print(f"\n  {what}: the pod was gone after {seconds:.1f} s of {limit} s, with the statuses {statuses}; the "
              f"signal came after {max(map(signals.get, services)):.1f} s for the service, {signals[job]:.1f} s for "
              f"the job, and {signals[lock]:.1f} s for the lock", end=" ", flush=True)
        self.assertLess(seconds, limit)
        self.assertLessEqual(set(statuses.values()), {0, 128 + signal.SIGTERM})
        self.assertGreater(min(signals[job], signals[lock]), WAIT_FOR_WORK)

        self.until_work_goes_on([*services, lock])
        self.node.sh(f"timeout 60 kubectl exec {other} -c bellwetherd -- {run_job}")
        self.assertEqual(len(boxes.acts(WORK / job)), 1, "the job of this slot has run twice")
        for work in *services, job, lock:
            harness.assert_never_two(boxes.acts(WORK / work), work)

    def start_in(self, pod, container, *commands):
        for command in commands:
            self.node.sh(f"setsid kubectl exec {pod} -c {container} -- {command} &>>/run/started.log &")

    def until_work_goes_on(self, elections):
        """Returns the pods on which it runs."""
        def last_acts():
            acts = [boxes.acts(WORK / name)[-1:] for name in elections if (WORK / name).exists()]
            return [act for each in acts for act in each if act.end > since]

        since = time.time_ns()
        harness.until(lambda: len(last_acts()) == len(elections), f"{elections} work", 180, pause=0.5)
        return {act.node for act in last_acts()}

    def delete(self, pod):
        """Returns the time of the deletion, the seconds until the pod was gone, and the status of each container."""
        self.node.sh(f"""setsid kubectl get pod/{pod} --watch --output-watch-events --output json &>/run/{pod}.json &
            until [[ -s /run/{pod}.json ]]; do sleep 0.1; done""")
        deleted = time.time()
        self.node.sh(f"kubectl delete pod {pod}")
        seconds = time.time() - deleted
        self.node.until(f"grep -q DELETED /run/{pod}.json")
        last = json.loads(self.node.sh(f"""jq -n 'first(inputs | select(.type == "DELETED"))' /run/{pod}.json"""))
        status = last["object"]["status"]
        containers = status.get("initContainerStatuses", []) + status["containerStatuses"]
        return deleted, seconds, {each["name"]: each["state"]["terminated"]["exitCode"] for each in containers}
