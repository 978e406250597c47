"""Runs the recipes of docs/recipes.md as the page prints them, and judges them by what their users get."""

import os
import shutil
import signal
import subprocess
import tempfile
import time
from contextlib import contextmanager, nullcontext
from pathlib import Path

import harness
from harness import PYTHON, ROOT, manual, plain, until
from harness.places import environment
from integration import faults
from integration.clients import java
from integration.load_balancers_test import NGINX
from integration.postgres import PROGRAMS, Postgres

EXAMPLES = ROOT / "client/examples"


class _Recipe(faults.Recipe, harness.TestCase):
    SECTION = ""

    def blocks(self, language):
        return manual.blocks("docs/recipes.md", language, self.SECTION)

    def boot(self, nodes="a b c", lease=2, **options):
        """Without preemption, the work stays where a fault has put it."""
        self.hosts = self.mesh(nodes, "[election]\npreempt = false\n" + self.blocks("toml")[0], lease=lease, lan=True,
                               **options)
        self.runs = {}
        return self.hosts

    def spawn_line(self, node, replacements):
        line = self.blocks("sh")[0]
        for printed, ours in replacements.items():
            self.assertIn(printed, line)
            line = line.replace(printed, str(ours))
        self.runs[node] = node.spawn("sh", "-c", f"PATH={PROGRAMS}:$PATH; exec {line}")


class _WithDatabase(_Recipe):
    """The server is on the network of the mesh, so a partition cuts a host off from it."""

    WORKERS = 0

    def setUp(self):
        if harness.run("/usr/bin/python3", "-c", "import psycopg", status=None).status != 0:
            self.skipTest("python3-psycopg is not installed")
        self.db = self.boot(workers=self.WORKERS)["db"]
        self.server = Postgres(self.db)
        self.addCleanup(self.server.close)

    @contextmanager
    def held_at(self, statement, database):
        """The program has a batch, and its next statement of that kind hangs in the server. Yields such a session."""
        gate = self.server.session(f"""
            CREATE OR REPLACE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS
                'BEGIN PERFORM pg_advisory_xact_lock_shared(1); RETURN NULL; END';
            CREATE OR REPLACE TRIGGER hold BEFORE {statement} EXECUTE FUNCTION hold();
            SELECT pg_advisory_lock(1);""", database)
        gate.until_says("1 row")
        self.server.sql(self.insert(), "shop")
        yield until(lambda: self.server.sql("SELECT pid FROM pg_locks WHERE NOT granted"), "the program is held")
        gate.communicate()


def owners_of_shards(node):
    return next((each["owners"] for each in node.status()["shard_sets"]), [])


class SharingTheLoad(_WithDatabase):
    SECTION = "Sharing the load"

    def setUp(self):
        super().setUp()
        self.server.sql("CREATE ROLE consumer LOGIN; CREATE DATABASE shop")
        self.server.sql(manual.blocks("docs/fencing.md", "sql")[0] + self.blocks("sql")[0]
                        + "GRANT ALL ON ALL TABLES IN SCHEMA public TO consumer", "shop")
        self.rounds = 0

    def start_on(self, node):
        self.spawn_line(node, {"/opt/shop/.venv/bin/python": PYTHON, "/usr/local/bin": plain(EXAMPLES),
                               "db1": self.db.address})

    def insert(self):
        """Two more orders of each of 24 customers."""
        self.rounds += 2
        return (f"INSERT INTO orders (customer, body) SELECT customer, round FROM generate_series(1, 24) customer, "
                f"generate_series({self.rounds - 1}, {self.rounds}) round ORDER BY round")

    def until_served(self, without=None):
        def shared():
            owners = owners_of_shards(next(node for node in self.hosts.running() if node != without))
            return len(owners) == 12 and all(owners) and str(without) not in owners and owners

        owners = until(shared, f"each shard has an owner, and not {without}")
        self.server.sql(self.insert(), "shop")
        until(lambda: self.server.sql("SELECT count(*) FROM orders", "shop") == "0", "all orders are shipped")
        shipped = self.server.sql("SELECT string_agg(body, ' ' ORDER BY id) FROM shipments GROUP BY customer", "shop")
        self.assertEqual(shipped.splitlines(), 24 * [" ".join(map(str, range(1, self.rounds + 1)))])
        return self.hosts[max(owners, key=owners.count)]

    def at_worst_moment(self, fault):
        """A hand-over waits for the transactions, so it cannot begin and end while they are held."""
        return nullcontext() if fault == "hand-over" else self.held_at("INSERT ON shipments", "shop")

    def test_each_order_is_shipped_once_and_those_of_a_customer_in_order(self):
        for node in self.hosts:
            self.start_on(node)
        self.go_through_faults(self.hosts)


class SharingTheLoadInJava(SharingTheLoad):
    """Outside the checkout: one host has the jar that Maven has installed, and the others that of the script."""

    JDBC = Path("/usr/share/java/postgresql.jar")

    def setUp(self):
        harness.need("java", "javac")
        if not self.JDBC.exists():
            self.skipTest("libpostgresql-jdbc-java is not installed")
        self.project = self.folder() / "shop"
        self.project.mkdir()
        shutil.copytree(ROOT / "client/java", self.project.parent / "bellwether/client/java",
                        ignore=shutil.ignore_patterns("target"))
        built = java.build(self.project)
        self.jars = {"a": java.install(self.project), "b": built, "c": built}
        java.javac("-cp", built, "-d", self.project, EXAMPLES / "Consumer.java")
        super().setUp()

    def start_on(self, node):
        classes = f"{self.jars[node.name]}:{self.JDBC}:{self.project}"
        self.runs[node] = node.spawn(*java.JAVA, "-cp", classes, "Consumer",
                                     f"jdbc:postgresql://{self.db.address}/shop?user=consumer")

    def test_each_order_is_shipped_once_and_those_of_a_customer_in_order(self):
        def deploy(node):
            self.assertEqual(self.runs[node].stop(), 143)
            self.start_on(node)

        def pause(node):
            self.runs[node].send_signal(signal.SIGSTOP)
            time.sleep(3)
            self.runs[node].send_signal(signal.SIGCONT)

        self.assertLessEqual(len((EXAMPLES / "Consumer.java").read_text().splitlines()), 50)
        super().test_each_order_is_shipped_once_and_those_of_a_customer_in_order()
        for fault in (deploy, harness.Node.restart, pause):
            node = self.until_served()
            self.server.sql(self.insert(), "shop")
            fault(node)
            self.hosts.until_linked()
            until(lambda: node.election("orders-0").get("sessions"), f"{node} stands again")
        self.until_served()


class Routing(_Recipe):
    SECTION = "Routing"
    KEYS = 30  # They reach all 12 shards.

    def start_on(self, node):
        self.spawn_line(node, {"/opt/shop/.venv/bin/python": PYTHON, "/usr/local/bin": plain(EXAMPLES),
                               "$(hostname)": node.address})
        until(lambda: node.run("ss", "-Hltn", "sport = 8080").out, f"{node} listens")

    def until_served(self, without=None):
        """The caller asks once. It is for the replicas to bridge a failover."""
        owners = []
        for node in self.hosts.running():
            if node == without:
                continue
            lines = self.caller.run("curl", "--silent", "--show-error", "--fail", "--fail-early", "--request", "POST",
                                    f"http://{node.address}:8080/key-[1-{self.KEYS}]").out.splitlines()
            self.assertEqual(len(lines), self.KEYS)
            for key, (token, number, address) in enumerate(map(str.split, lines)):
                self.assertGreater((int(token), int(number)), self.tickets.get(key, ()), f"key {key} through {node}")
                self.tickets[key] = int(token), int(number)
                owners += [host for host in self.hosts if address == f"{host.address}:8080"]
        self.assertNotIn(without, owners[-self.KEYS:])
        return max(owners[-self.KEYS:], key=owners.count)

    def test_each_replica_answers_for_each_key_with_rising_tickets(self):
        harness.need("curl", "ss")
        self.caller, self.tickets = self.boot()["caller"], {}
        for node in self.hosts:
            self.start_on(node)
        self.go_through_faults(self.hosts)


class _ZeroMQ(_WithDatabase):
    SECTION = "Routing messages with ZeroMQ"
    # While another session has the advisory lock, a commit hangs in the server.
    HOLD_COMMITS = """
        CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS
            'BEGIN PERFORM pg_advisory_xact_lock_shared(1); RETURN NULL; END';
        CREATE CONSTRAINT TRIGGER hold AFTER INSERT ON intake INITIALLY DEFERRED
            FOR EACH ROW EXECUTE FUNCTION hold();"""

    def setUp(self):
        super().setUp()
        self.server.sql("CREATE ROLE intake LOGIN; CREATE DATABASE shop")
        self.server.sql(manual.blocks("docs/fencing.md", "sql")[0] + self.blocks("sql")[0] + self.HOLD_COMMITS
                        + "GRANT ALL ON ALL TABLES IN SCHEMA public TO intake", "shop")
        self.programs, self.sent = plain(self.folder()), []
        for name, code in zip(("intake.py", "send.py"), self.blocks("python"), strict=True):
            (self.programs / name).write_text(code)

    def start_on(self, node):
        self.spawn_line(node, {"python3": PYTHON, "/usr/local/bin": self.programs, "$(hostname)": node.address,
                               "db1": self.db.address})

    def stored(self):
        return self.server.sql("SELECT convert_from(body, 'UTF8') FROM intake ORDER BY position", "shop").splitlines()


class RoutingWithZeroMQ(_ZeroMQ):
    """The client runs on a worker, which no fault hits."""

    WORKERS = 1

    def start_client(self):
        worker = self.hosts.worker("w")
        worker.start()
        line = self.blocks("sh")[1].replace("python3 ", f"{PYTHON} {self.programs}/").replace("<orders.txt", "")
        line = line.replace("/run/bellwether/demo/a", str(worker.run_dir))
        self.client = worker.spawn("sh", "-c", f"exec {line}", stdin=subprocess.PIPE)

    def send(self):
        """Two equal orders in a row are still two orders."""
        orders = [f"order {(len(self.sent) + number) // 2}" for number in range(50)]
        self.sent += orders
        print(*orders, sep="\n", file=self.client.stdin, flush=True)

    def acknowledged(self):
        return [line.removeprefix("stored ") for line in self.client.output().splitlines()]

    def until_served(self, without=None):
        self.send()
        until(lambda: len(self.acknowledged()) >= len(self.sent), "all orders are acknowledged")
        self.assertEqual(self.acknowledged(), self.sent)
        self.assertEqual(self.stored(), self.sent)
        return until(lambda: [node for node in self.hosts.running() if node != without and node.leads("intake")],
                     "a host leads")[0]

    @contextmanager
    def at_worst_moment(self, fault):
        """The leader has sent a commit, and will not live to acknowledge it."""
        gate = self.server.session("SELECT pg_advisory_lock(1);", "shop")
        gate.until_says("1 row")
        before = self.sent.copy()
        self.send()
        until(lambda: self.server.sql("SELECT pid FROM pg_locks WHERE NOT granted"), "the commit is held")
        yield
        self.assertEqual(self.acknowledged(), before)
        gate.communicate()

    def test_each_acknowledged_order_is_stored_once_and_in_order(self):
        self.start_client()  # It waits for the first leader.
        for node in self.hosts:
            self.start_on(node)
        self.go_through_faults(self.hosts)
        self.client.communicate()
        self.assertEqual(self.client.wait(), 0)


class ZeroMQUnderLoad(_ZeroMQ):
    """Each commit takes 0.1 s."""

    HOLD_COMMITS = _ZeroMQ.HOLD_COMMITS.replace("pg_advisory_xact_lock_shared(1)", "pg_sleep(0.1)")
    # So many copies of the client each send so many orders. Forks spare the host 300 starts of Python.
    CROWD = """import os, runpy, sys, msgpack, uuid, zmq
program, run_dir, clients, orders = sys.argv[1:]
for client in range(int(clients)):
    if not os.fork():
        sys.argv, sys.stdin = [program, run_dir], [f"{client}-{order}" for order in range(int(orders))]
        runpy.run_path(program)
        os._exit(0)
sys.exit(any(os.wait()[1] for _ in range(int(clients))))"""
    FRAMES = """import sys, zmq
for kind, head in (zmq.REQ, []), (zmq.DEALER, []), (zmq.DEALER, [b"a proxy", b""]):
    server = zmq.Context.instance().socket(kind)
    server.connect(sys.argv[1])
    server.send_multipart([*head, b"%016d" % (kind + len(head)), b"two frames"])
    assert server.recv_multipart() == [*head, b"stored"]"""

    def setUp(self):
        super().setUp()
        self.a, self.b, self.c = self.hosts.nodes("a b c")
        self.start_on(self.a)
        self.hosts.until_leads(self.a, "intake")
        self.start_on(self.b)
        until(lambda: "b" in self.a.election("intake")["candidates"], "b could take over")

    def crowd(self, clients, orders):
        return self.c.spawn(PYTHON, "-c", self.CROWD, self.programs / "send.py", self.c.run_dir, clients, orders,
                            env={"PYTHONUNBUFFERED": ""})

    def test_300_clients_get_each_order_stored_once_although_they_queue_for_30_s(self):
        crowd = self.crowd(300, 2)
        until(lambda: crowd.output().count("stored") > 100, "the first clients have their answer", pause=1)
        self.c.cli("transfer", "b", "--election", "intake")
        self.assertEqual(crowd.wait(2 * 600 * 0.1), 0, crowd.output()[-1000:])
        orders = sorted(f"{client}-{order}" for client in range(300) for order in range(2))
        self.assertEqual(sorted(crowd.output().replace("stored ", "").split()), orders)
        self.assertEqual(sorted(self.stored()), orders)

    def test_a_client_follows_a_hand_over_at_once(self):
        """The best try counts, because the next server must start first, and the host may stall."""
        client = self.crowd(1, 10_000)

        def seconds_to_follow(host):
            client.until_says("stored")
            self.c.cli("transfer", host.name, "--election", "intake")
            start, so_far = time.monotonic(), client.output().count("stored")
            until(lambda: client.output().count("stored") > so_far + 1, "the client goes on")
            return time.monotonic() - start

        self.assertTrue(any(seconds_to_follow(host) < 1.5 for host in 3 * [self.b, self.a]))

    def test_a_request_in_two_frames_is_one_order(self):
        self.c.run(PYTHON, "-c", self.FRAMES, f"tcp://{self.a.address}:5555")
        self.assertEqual(self.stored(), 3 * ["two frames"])


class ReplicatingData(_WithDatabase):
    """One server has both databases."""

    SECTION = "Replicating data"

    def setUp(self):
        super().setUp()
        self.server.sql("CREATE ROLE relay LOGIN; CREATE DATABASE shop; CREATE DATABASE reports")
        grant = "GRANT ALL ON ALL TABLES IN SCHEMA public TO relay"
        source, target = self.blocks("sql")
        self.server.sql(source + grant, "shop")
        self.server.sql(manual.blocks("docs/fencing.md", "sql")[0] + target + grant, "reports")
        self.written = []

    def start_on(self, node):
        self.spawn_line(node, {"/usr/local/bin": plain(EXAMPLES), "db1": self.db.address, "db2": self.db.address})

    def insert(self, count=5):
        """The statement with which the application writes more rows."""
        bodies = [f"row {len(self.written) + number}" for number in range(count)]
        self.written += bodies
        return "INSERT INTO outbox (body) VALUES " + ", ".join(f"('{body}')" for body in bodies) + ";"

    def until_delivered(self, rows):
        until(lambda: self.server.sql("SELECT count(*) FROM outbox", "shop") == "0", "the outbox is empty")
        self.assertEqual(self.server.sql("SELECT body FROM inbox ORDER BY position", "reports").splitlines(), rows)

    def until_served(self, without=None):
        leader = until(lambda: [node for node in self.hosts.running() if node != without and node.leads("relay")],
                       "a host leads")[0]
        self.server.sql(self.insert(), "shop")
        self.until_delivered(self.written)
        return leader

    @contextmanager
    def at_worst_moment(self, fault):
        if fault == "partition":  # Its session keeps the row of the fence.
            with self.held_at("INSERT ON inbox", "reports"):
                yield
        else:  # The batch is in both databases, and the deletion never arrives.
            with self.held_at("DELETE ON outbox", "shop") as session:
                yield
                self.server.sql(f"SELECT pg_terminate_backend({session}, 60000)")

    def test_each_row_arrives_once_and_in_order(self):
        for node in self.hosts:
            self.start_on(node)
        self.go_through_faults(self.hosts)
        self.expect_a_row_that_is_committed_late()
        self.expect_the_fence_to_stop_an_old_relay()

    def expect_a_row_that_is_committed_late(self):
        late = self.server.session("BEGIN; INSERT INTO outbox (body) VALUES ('late');", "shop")
        late.until_says("INSERT")
        self.until_served()
        late.communicate("COMMIT;\n")
        self.written.append("late")
        self.until_delivered(self.written)

    def expect_the_fence_to_stop_an_old_relay(self):
        """This one has escaped `run`. It wakes after a later leader has begun, and is the first to see new rows."""
        token = 10**9  # Above those of the mesh.
        for run in self.runs.values():
            run.close()
        addresses = [f"postgresql://relay@{self.db.address}/{name}" for name in ("shop", "reports")]
        old = self.db.spawn(EXAMPLES / "relay.py", *addresses,
                            env={"BELLWETHER_ELECTION": "relay", "BELLWETHER_TOKEN": str(token)})
        self.server.sql(self.insert(), "shop")
        self.until_delivered(self.written)
        self.server.sql(f"CALL pass_fence('relay', {token + 1})", "reports")
        self.server.sql("INSERT INTO outbox (body) VALUES ('for the later leader')", "shop")
        self.assertEqual(old.wait(), 1)
        self.assertIn("relay has a newer leader", old.output())
        self.assertEqual(self.server.sql("SELECT body FROM outbox", "shop"), "for the later leader")


# Answers with its host and pid. After SIGTERM it ends when the file "hold" does not exist.
WEB = """
import os, signal, socket, time

def note(word):
    with open(os.environ["JOURNAL"], "a") as journal:
        print(word, time.clock_gettime_ns(time.CLOCK_BOOTTIME), os.environ["BELLWETHER_TOKEN"], os.getpid(),
              os.environ["HOST"], file=journal)

signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
server = socket.create_server(("0.0.0.0", 80))
server.settimeout(0.1)
note("start")
while signal.SIGTERM not in signal.sigpending() or os.path.exists("hold"):
    note("work")
    try:
        with server.accept()[0] as caller:
            caller.recv(4096)
            caller.sendall(f"HTTP/1.0 200 OK\\r\\n\\r\\n{os.environ['HOST']} {os.getpid()}".encode())
    except OSError:
        pass
note("stop")
"""

# Answers one request, once the file exists that its argument names.
SLOW_BACKEND = """
import os, socket, sys, time
server = socket.create_server(("127.0.0.1", 8081))
print("listens")
with server.accept()[0] as caller:
    caller.recv(4096)
    print("asked")
    while not os.path.exists(sys.argv[1]):
        time.sleep(0.05)
    caller.sendall(b"HTTP/1.0 200 OK\\r\\n\\r\\nwhole")
"""

# Prints the IPv4 address of the name "web".
ASK_DNS = """
import socket, sys
with socket.socket(type=socket.SOCK_DGRAM) as server:
    server.settimeout(1)
    server.sendto(bytes.fromhex("0001 0100 0001 0000 0000 0000 03776562 00 0001 0001"), (sys.argv[1], 5353))
    print(socket.inet_ntoa(server.recv(512)[-4:]))
"""


class TwoPrograms(_Recipe):
    """The callers come through eth1, so they still reach a host that is cut off from the mesh."""

    SECTION = "Two programs on one host"
    ADDRESS = "192.0.2.10"

    def setUp(self):
        harness.need("arping", "curl")

    def start_all(self, nodes, lease=2):
        self.caller = self.boot(nodes, lease)["caller"]
        # It follows a move only if it is told, as it does not ask again by itself.
        self.caller.run("ip", "ntable", "change", "name", "arp_cache", "dev", "eth1", "base_reachable", 3600_000)
        self.job = self.hosts.job("web")  # Its journal fails the test if two services ran at once.
        (self.hosts.folder / "web.py").write_text(WEB)
        for node in self.hosts:
            self.start_on(node)
        return self.hosts

    def start_on(self, node):
        web = f"env JOURNAL={self.job.journal} {PYTHON} -IS {self.hosts.folder}/web.py"
        self.spawn_line(node, {"/usr/local/bin/web": web, "/usr/local/bin": plain(EXAMPLES) / "follow", "eth0": "eth1"})

    def has_address(self, node):
        return bool(node.run("ip", "-oneline", "address", "show", "to", self.ADDRESS).text)

    def call(self):
        return self.caller.run("curl", "--silent", "--max-time", 1, self.ADDRESS, status=None).text.split()

    def until_served(self, without=None):
        def server():
            answer = self.call()
            if not answer or (node := self.hosts[answer[0]]) == without:
                return None
            return list(filter(self.has_address, self.hosts)) == [node] and node

        return until(server, f"the caller reaches the one host with the address, and not {without}")

    def test_the_caller_reaches_the_service_at_the_address(self):
        self.go_through_faults(self.start_all("a b c"))

    def test_each_program_ends_with_the_other_and_the_service_has_its_grace(self):
        a, = self.start_all("a")
        self.until_served()
        first = self.job.working()
        os.kill(first.pid, signal.SIGKILL)
        second = self.job.working(after=first)
        self.until_served()

        a.unplug("eth1")
        until(lambda: any(line.word == "stop" and line.pid == second.pid for line in self.job.lines()), "it stops")
        a.plug("eth1")
        self.until_served()

        (a.home / "hold").touch()
        self.runs[a].send_signal(signal.SIGTERM)
        until(lambda: not self.has_address(a), "the address is gone")
        harness.holds(lambda: self.runs[a].poll() is None, "run waits for the service", 1.5)
        (a.home / "hold").unlink()
        self.runs[a].wait()
        self.assertEqual(self.job.lines()[-1].word, "stop")

    def test_a_refused_address_starts_no_service_and_one_that_ignores_sigterm_does_not_outlive_its_address(self):
        a, = self.start_all("a")
        self.until_served()
        line = "run", "--election", "other", "--", EXAMPLES / "follow/with_address.sh", "192.0.2.1/24", "eth1", "echo"
        refused = a.cli(*line, "started", status=2)
        self.assertIn("is an address of this host", refused.err)
        self.assertEqual(refused.out, "")

        (a.home / "hold").touch()
        first = self.job.working()
        a.unplug("eth1")
        until(lambda: not Path(f"/proc/{first.pid}").exists(), "the service is killed")

    def test_a_stall_of_the_daemon_that_the_lease_bears_costs_only_the_address_for_that_time(self):
        a, = self.start_all("a", lease=30)
        self.until_served()
        first = self.job.working()
        a.pause()
        until(lambda: not self.has_address(a), "the address expires")
        harness.holds(lambda: Path(f"/proc/{first.pid}").exists(), "the service goes on", 4)
        a.resume()
        self.until_served()
        self.assertEqual(self.job.working().pid, first.pid)

    def test_each_stop_signal_reaches_the_service_or_keeps_it_from_starting(self):
        a, = self.boot("a")
        tools = self.folder()  # Its `ip` waits while the file "hold" exists.
        (tools / "ip").write_text(f'#!/bin/sh\nwhile [ -e hold ]; do touch held; sleep 0.05; done\n'
                                  f'exec {shutil.which("ip", path=environment()["PATH"])} "$@"')
        (tools / "ip").chmod(0o755)
        for name in "TERM", "INT", "QUIT", "HUP", "USR1", "WINCH":
            service = (f"import signal; signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIG{name}]); print('waits'); "
                       f"print('got', signal.sigwait([signal.SIG{name}]).name)")
            line = ("bellwether", "run", "--election", "web", "--grace", "10m", "--stop-signal", name, "--",
                    EXAMPLES / "follow/with_address.sh", f"{self.ADDRESS}/24", "eth1", PYTHON, "-uISc", service)
            run = a.spawn(*line)
            run.until_says("waits")
            run.stop()
            self.assertIn(f"got SIG{name}", run.output())
            self.assertFalse(self.has_address(a))
            if name in ("TERM", "INT", "QUIT"):
                (a.home / "hold").touch()
                run = a.spawn(*line, env={"PATH": f"{tools}:{environment()['PATH']}"})
                until((a.home / "held").exists, "the script waits for the address")
                run.terminate()
                harness.holds(lambda: "waits" not in run.output(), "the service does not start", 0.5)
                (a.home / "hold").unlink()
                run.wait()
                (a.home / "held").unlink()
                self.assertFalse(self.has_address(a))


class RealServers(_Recipe):
    """The line of the recipe with nginx and dnsmasq. Each listens on the floating address alone."""

    SECTION, ADDRESS = TwoPrograms.SECTION, TwoPrograms.ADDRESS
    GRACE = 600
    AS_NOBODY = "setpriv --reuid=nobody --regid=nogroup --init-groups "
    has_address = TwoPrograms.has_address

    def setUp(self):
        harness.need("arping", "curl", "setpriv", "nginx", "dnsmasq")
        self.files = Path(self.enterContext(tempfile.TemporaryDirectory(dir="/tmp")))
        self.files.chmod(0o777)

    def start_all(self, server, options):
        a, b = self.boot("a b")
        self.caller = self.hosts["caller"]
        for node in a, b:
            self.spawn_line(node, {"/usr/local/bin/web --foreground": server, "--restart": f"--restart {options}",
                                   "/usr/local/bin": plain(EXAMPLES) / "follow", "eth0": "eth1"})
            self.hosts.until_leads(a, "web")
        until(lambda: len(a.election("web")["candidates"]) == 2, "b could take over")
        return a, b

    def reload_and_hand_over(self, server, stop_signal, configure, ask, while_it_stops=nullcontext):
        """`configure` writes a file with which the server answers `ask` with that word."""
        configure("first")
        a, b = self.start_all(server, f"--grace {self.GRACE}s --stop-signal {stop_signal}")
        until(lambda: ask() == "first", "the server answers")
        token = a.election("web")["token"]
        configure("second")
        self.runs[a].send_signal(signal.SIGHUP)
        until(lambda: ask() == "second", "the server has reloaded")
        harness.holds(lambda: self.has_address(a) and a.election("web")["token"] == token, "it keeps its token", 1.5)
        with while_it_stops(a):
            order = a.spawn("bellwether", "transfer", "b", "--election", "web")
        self.assertEqual(order.wait(), 0)  # The patience of the harness is far below the grace.
        self.assertFalse(self.has_address(a))
        until(lambda: self.has_address(b) and ask() == "second", "b serves")
        self.assertNotRegex(self.runs[a].output(), "kill|failed")
        return self.runs[a].output()

    def nginx(self, prefix):
        url, release = f"http://{self.ADDRESS}:8080", self.files / "release"

        def configure(word):
            site = (f"server {{ listen {self.ADDRESS}:8080; location / {{ return 200 {word}; }} "
                    "location /slow { proxy_pass http://127.0.0.1:8081; } }")
            (self.files / "nginx.conf").write_text("error_log stderr notice;" + NGINX % site)

        @contextmanager
        def with_a_download(a):
            backend = a.spawn(PYTHON, "-uc", SLOW_BACKEND, release)
            backend.until_says("listens")
            download = self.caller.spawn("curl", "--silent", f"{url}/slow")
            backend.until_says("asked")
            yield
            self.runs[a].until_says("signal 3 (SIGQUIT) received")
            harness.holds(lambda: self.has_address(a), "the address stays for the download", 4)
            release.touch()
            download.until_says("whole")

        self.reload_and_hand_over(f"{prefix}nginx -p {self.files} -c nginx.conf -e stderr", "QUIT", configure,
                                  lambda: self.caller.run("curl", "--silent", "--max-time", 1, url, status=None).text,
                                  with_a_download)

    def dnsmasq(self, prefix):
        """Started as root, it drops root by itself."""
        addresses = {"first": "192.0.2.101", "second": "192.0.2.102"}

        def ask():
            answer = self.caller.run(PYTHON, "-ISc", ASK_DNS, self.ADDRESS, status=None).out.strip()
            return next((word for word, address in addresses.items() if address == answer), None)

        said = self.reload_and_hand_over(
            f"{prefix}dnsmasq --keep-in-foreground --conf-file=/dev/null --pid-file= --log-facility=- --no-resolv "
            f"--no-hosts --addn-hosts={self.files}/hosts --bind-interfaces --listen-address={self.ADDRESS} --port=5353",
            "TERM", lambda word: (self.files / "hosts").write_text(f"{addresses[word]} web\n"), ask)
        self.assertIn("exiting on receipt of SIGTERM", said)

    def test_nginx(self):
        self.nginx("")

    def test_nginx_as_another_user(self):
        self.nginx(self.AS_NOBODY)

    def test_dnsmasq(self):
        self.dnsmasq("")

    def test_dnsmasq_as_another_user(self):
        self.dnsmasq(self.AS_NOBODY)


if __name__ == "__main__":
    harness.main()
