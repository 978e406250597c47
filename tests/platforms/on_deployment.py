"""The Deployment of docs/containers.md consumes a steady stream of orders from PostgreSQL, while it scales."""

import json
import time
from collections import Counter
from contextlib import contextmanager
from itertools import pairwise

import boxes
import harness
from cluster import JOURNAL, JOURNAL_VOLUME, UNPACK, Cluster, printed

SHARDS = 24
AT_REST = 4  # Seconds without a move. A new worker gets its share after `preempt_delay`, which is 2 s.
PSQL = "/usr/lib/postgresql/*/bin/psql --host 192.0.2.1 --username postgres --quiet --set ON_ERROR_STOP=1"
TEST_POD = {
    "containers": [{"name": "consumer", "image": "bellwether-consumer:orders",
                    "volumeMounts": [JOURNAL, {"name": "locks", "mountPath": "/share/shards"}]}],
    "volumes": [JOURNAL_VOLUME, {"name": "locks", "hostPath": {"path": "/run/shards"}}],
}


class Deployment(Cluster):
    def test_each_order_is_shipped_once(self):
        self.check_pod_security("deployment.yaml")
        self.node.sh(UNPACK + printed("only-voters.yaml") + printed("cat settings.toml"))
        self.open_shop()
        patch = json.dumps({"spec": {"template": {"spec": TEST_POD}}})
        self.node.sh(f"""install -d -m 777 /run/shards
            kubectl patch --local -f deployment.yaml --patch '{patch}' --output yaml >patched
            mv patched deployment.yaml""")
        self.node.sh(printed("-f deployment.yaml"))
        self.until_at_rest(2)

        self.scale(8)
        self.scale(1)
        with self.moves("a roll-out with one replica", replicas=1):
            self.node.sh(printed("rollout restart deployment"))
        self.scale(4)
        with self.moves("a roll-out", replicas=4):
            self.node.sh(printed("rollout restart deployment"))
        with self.moves("a pod is deleted by force", replicas=4, planned=False):
            self.node.sh(f"kubectl delete pod {self.pods()[0]} --force --grace-period 0")
        with self.moves("a pod is killed", replicas=4, planned=False):
            self.kill(self.pods()[0], "")
        with self.moves("the voters restart", replicas=4, moves_shards=False):
            self.node.sh(printed("rollout restart statefulset"))
        self.node.until("kubectl exec bellwether-0 -- bellwether status --check")
        self.check_shipments()

    def open_shop(self):
        (boxes.SHARE / "fence.sql").write_text(boxes.printed("fencing.md", "CREATE TABLE IF NOT EXISTS fence"))
        self.node.sh(f"""cd /etc/postgresql/*/main
            printf '%s\\n' "listen_addresses = '192.0.2.1'" 'ssl = off' 'fsync = off' >>postgresql.conf
            echo 'host all all 192.0.2.0/24 trust' >>pg_hba.conf
            service postgresql start
            {PSQL} --file /share/fence.sql --file /srv/tests/platforms/orders.sql
            setsid {PSQL} <<<'INSERT INTO orders SELECT FROM generate_series(1, 10) \\watch 0.1' &>/run/customers.log &
            echo $! >/run/customers.pid""")

    def rows(self, query):
        return [line.split("|") for line in self.node.sh(f"{PSQL} -At --command '{query}'").splitlines()]

    def acts(self):
        """For each shard, its owners in their order."""
        shards = [[] for _ in range(SHARDS)]
        for shard, first, last, token, node in self.rows("SELECT shard, first, last, token, node FROM acts ORDER BY 2"):
            shards[int(shard)].append(harness.Act(int(first), int(last), int(token), node))
        return shards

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
    def moves(self, what, replicas, planned=True, moves_shards=True):
        """A gap is the time from the last transaction of one owner to the first of the next."""
        since = time.time_ns()
        yield
        self.until_at_rest(replicas)
        gaps = [[(new.begin - old.end) / 1e9 for old, new in pairwise(acts) if new.begin > since]
                for acts in self.acts()]
        moved, longest = sum(map(bool, gaps)), max(max(each, default=0) for each in gaps)
        print(f"\n  {what}: {moved} shards moved, in {sum(map(len, gaps))} moves; the longest gap was {longest:.2f} s",
              end=" ", flush=True)
        with self.subTest(what):
            self.assertEqual(moved > 0, moves_shards)
            self.assertLess(longest, boxes.LEASE if planned else 3 * boxes.LEASE)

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
