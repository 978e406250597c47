"""Meshes in faulty networks: the settings of TCP, the firewall of the harness, and tools/chaos/network.sh."""

import ctypes
import os
import signal
import socket
import unittest
from contextlib import suppress
from pathlib import Path

import harness
from harness import manual
from harness.places import environment
from harness.process import living_processes

SCRIPT = harness.ROOT / "tools/chaos/network.sh"
SYS_PIDFD_GETFD, TCP_THIN_LINEAR_TIMEOUTS, TCP_RTO_MIN_US = 438, 16, 45


class Tcp(harness.TestCase):
    def connections_of(self, pid):
        process = os.pidfd_open(pid)
        self.addCleanup(os.close, process)
        for entry in Path(f"/proc/{pid}/fd").iterdir():
            with suppress(OSError):  # Closed since, or not connected.
                if not entry.is_socket():
                    continue
                copy = ctypes.CDLL(None).syscall(SYS_PIDFD_GETFD, process, int(entry.name), 0)
                if copy < 0:
                    raise unittest.SkipTest("may not look at the sockets of a daemon")
                each = self.enterContext(socket.socket(fileno=copy))
                if each.family == socket.AF_INET and each.getpeername():
                    yield each

    def test_both_ends_of_each_connection_retransmit_early(self):
        pid = self.mesh("a b", lease=1)["a"].living_daemon().pid
        harness.until(lambda: [each.getsockopt(socket.IPPROTO_TCP, TCP_THIN_LINEAR_TIMEOUTS)
                               for each in self.connections_of(pid)] == [1] * 4, "all four have linear timeouts")
        for each in self.connections_of(pid):
            with suppress(OSError):  # Before Linux 6.15.
                self.assertAlmostEqual(each.getsockopt(socket.IPPROTO_TCP, TCP_RTO_MIN_US), 66_000, delta=10_000)

    def test_no_connection_uses_bbr(self):
        a, _ = mesh = self.mesh("a b", lan=True, start=False)
        if a.run("/sbin/sysctl", "net.ipv4.tcp_congestion_control=bbr", status=None).status != 0:
            self.skipTest("this kernel offers no BBR")
        mesh.start()
        harness.until(lambda: [each.getsockopt(socket.IPPROTO_TCP, socket.TCP_CONGESTION, 4)
                               for each in self.connections_of(a.daemon.pid)] == [b"reno"] * 4, "all four use Reno")

    def test_the_setting_for_debian_13_shortens_the_wait_of_new_connections(self):
        if tuple(map(int, os.uname().release.split(".")[:2])) < (6, 15):
            self.skipTest("only Linux 6.15 and later tell the wait of a socket")
        host, = self.mesh("a", lan=True, start=False)
        (host.home / "tcp.conf").write_text(manual.blocks("docs/networks.md", "ini")[0])
        host.run("/sbin/sysctl", "--load", "tcp.conf")
        ask = f"import socket; print(socket.socket().getsockopt(socket.IPPROTO_TCP, {TCP_RTO_MIN_US}))"
        self.assertEqual(host.run(harness.PYTHON, "-c", ask).text, "20000")


class SlowLinks(harness.TestCase):
    def test_voters_and_a_worker_connect_over_a_round_trip_of_a_second(self):
        a, b = mesh = self.mesh("a b", lan=True, workers=1, lease=18, start=False, synced=False)
        worker = mesh.worker("w")
        mesh.boot()
        mesh.stop()
        mesh.lan.add_router(round_trip=1)
        mesh.start((a, b, worker))
        mesh.until_linked()
        mesh.job().run_on(worker).working()


class Firewall(harness.TestCase):
    def test_it_drops_only_the_packets_to_one_port_of_one_host(self):
        a, b = self.mesh("a b", lan=True, lease=3)
        connect = "import socket, sys; socket.create_connection(sys.argv[1].removeprefix('tcp://').split(':'), 1)"

        def closed_ports():
            return [(node, port) for node, caller in ((a, b), (b, a)) for port in ("heartbeat", "vote")
                    if caller.run(harness.PYTHON, "-c", connect, node.settings[port], status=None).status != 0]

        a.block("vote")
        harness.until(lambda: closed_ports() == [(a, "vote")], "only that port is closed")
        a.unblock("vote")
        harness.until(lambda: not closed_ports(), "all ports are open")

    def test_a_voter_and_a_worker_name_one_that_rejects(self):
        harness.need("nft")
        a, b, _ = mesh = self.mesh(lan=True, workers=1, lease=1, start=False, synced=False)
        worker = mesh.worker("w")
        a.run("/sbin/sysctl", "net.ipv4.icmp_ratelimit=0")  # Otherwise some attempts get no answer.
        a.run("/usr/sbin/nft", "add table inet wall; add chain inet wall in { type filter hook input priority 0; }; "
              "add rule inet wall in tcp flags == syn reject with icmpx admin-prohibited")
        mesh.start((*mesh, worker))
        for host in (b, worker):
            harness.until(lambda: any("connection refused" in each["sentence"] and "firewall" in each["remedy"]
                                      for each in host.findings()), f"{host} names the firewall")
        harness.until(lambda: "a firewall rejects this port" in worker.log(), "the log of the worker does, too")


class Chaos(harness.TestCase):
    def setUp(self):
        harness.need_root("network namespaces")
        harness.need("ip", "nft")
        self.file, self.scratch = self.folder() / "mesh.toml", self.folder()
        self.file.write_text(harness.run(harness.BIN / "bellwether", "init", "--hosts", "a,b,c").out)
        harness.run(harness.BIN / "bellwether", "keygen", "--mesh", self.file)
        self.env = environment() | {"BELLWETHER_BIN": str(harness.BIN), "TMPDIR": str(self.scratch)}

    def chaos(self, *words, status=0):
        return harness.run(SCRIPT, self.file, *words, env=self.env, status=status, timeout=120).text

    def test_a_partition_moves_the_job(self):
        page = self.file.with_suffix(".html")
        said = self.chaos("--fault", "partition,delay=80ms,loss=1", "--for", "500ms", "--every", "1s", "--report", page)
        self.assertIn("never two leaders, tokens only grew", said)
        self.assertRegex(said, "kills: [1-9]")
        self.assertIn("was cut off", page.read_text())

    def test_a_blackout_beyond_the_lease_kills_for_nothing_and_the_mesh_proposes_a_lease(self):
        said = self.chaos("--fault", "blackout=1100ms", "--for", "1s", "--every", "3s")
        self.assertRegex(said, "needless: [1-9]")
        self.assertRegex(said, r"set timing.lease to [2-6]\d00 ms")

    def test_ctrl_c_leaves_nothing_behind(self):
        script = harness.Process([SCRIPT, self.file, "--fault", "pause=1m,delay=10ms"], self.file.with_suffix(".log"),
                                 env=self.env)
        self.addCleanup(script.close)
        script.until_says("network: pause")
        sessions = {each.session for each in living_processes() if each.parent == script.pid}
        self.assertGreater(len(sessions), 9)
        self.assertEqual(script.stop(signal.SIGINT), 130)
        self.assertIn("nodes observed", script.output())
        harness.until(lambda: not any(each.session in sessions for each in living_processes()), "all have ended")
        self.assertEqual(list(self.scratch.iterdir()), [])

    def test_a_wrong_call_says_what_is_right(self):
        for fault, hint in (("rain", "blackout=150ms"), ("loss=200", "loss=5"), ("delay=80", "such as 150ms")):
            self.assertIn(hint, self.chaos("--fault", fault, status=2))
        refusal = harness.run("unshare", "--user", SCRIPT, self.file, "--fault", "loss=5", env=self.env, status=2)
        self.assertIn("needs root", refusal.err)


if __name__ == "__main__":
    harness.main()
