"""One allocation after the other fails. A program may exit then. But no client gets the frame of another, no leader
stays without work, and no file is taken for damaged."""

import itertools
import os
import re
import shutil
import signal
from http.client import HTTPException
from pathlib import Path

import harness
import msgpack
import zmq
from harness import BIN, ROOT, until
from harness.clock import NOON
from harness.memory import Memory
from harness.places import QUARANTINE_MS

AT_ONCE = {QUARANTINE_MS: "0"}
FRAME = {"library": "libzmq", "thread": "reader"}  # The memory for a frame of control.sock.


class Session:
    """A client that checks each frame, and that acts with no token."""

    def __init__(self, host, election):
        self.election, self.heard = election, []
        self.socket = zmq.Context.instance().socket(zmq.DEALER)
        self.socket.linger, self.socket.reconnect_ivl = 0, -1
        self.socket.connect(f"ipc://{host.run_dir}/control.sock")
        self.say("campaign", election=election)

    def say(self, kind, **fields):
        self.socket.send(msgpack.packb({"v": 1, "type": kind, **fields}), zmq.DONTWAIT)

    def got(self, kind):
        while self.socket.poll(0):
            parts = self.socket.recv_multipart()
            assert len(parts) == 1, f"UNSAFE: a session of {self.election} got the frame of another: {parts}"
            self.heard.append(frame := msgpack.unpackb(parts[0]))
            assert frame.get("election", self.election) == self.election, frame
            if frame["type"] == "challenge":
                self.say("answer", nonce=frame["nonce"])
        return [frame for frame in self.heard if frame["type"] == kind]

    def until(self, kind):
        until(lambda: self.got(kind), f"a session of {self.election} gets {kind}")
        return self


class _Host(harness.TestCase):
    """The only voter. It has made no promise to another one, so it needs no quarantine."""

    def setUp(self):
        self.memory = Memory()
        self.one = self.mesh("a", '[local]\nsession_timeout = "1h"', lease=3, judged=False, synced=False)
        self.a, self.job = self.one["a"], self.one.job("mail")
        self.sessions = []
        self.addCleanup(self.close_sessions)
        self.a.stop()
        self.start()

    def start(self):
        self.a.start(env=AT_ONCE | self.memory.env)

    def session(self, election):
        self.sessions.append(Session(self.a, election))
        return self.sessions[-1]

    def close_sessions(self):
        while self.sessions:
            self.sessions.pop().socket.close()

    def forget(self, daemon):
        self.a.processes.remove(daemon)
        daemon.log.unlink()

    def keep_daemon_running(self):
        """As a service manager does. Returns whether it had ended."""
        daemon = self.a.daemon
        if daemon.poll() is None:
            return False
        self.assertIn(daemon.returncode, (1, -signal.SIGABRT), daemon.output())  # libzmq aborts.
        self.memory.relax()
        daemon.returncode = 1  # The harness would take the abort for a crash.
        self.a.daemon = None
        self.start()
        return True

    def until_with_daemon(self, condition, what):
        return until(lambda: not self.keep_daemon_running() and condition(), what)

    def until_service_works(self):
        since = harness.now()
        self.until_with_daemon(lambda: any(act.end > since for act in self.job.acts()), "the service works")

    def run_service(self, env=None):
        return self.a.spawn("bellwether", "run", "--election", "mail", "--restart", "--", *self.job.command, env=env)

    def sweep(self, trial, at_least):
        """Until a trial makes fewer allocations than its number."""
        for number in itertools.count(1):
            print("allocation", number, flush=True)
            trial(number)
            self.memory.relax()
            if not self.memory.has_failed():
                return self.assertGreater(number, at_least)


class EachAllocationOfAGrant(_Host):
    """The holder of a token resigns, and the next process of its host gets the grant."""

    def prepare(self):
        """Each trial has a new daemon, so that its allocations come in the same order."""
        self.close_sessions()
        self.keep_daemon_running()
        self.a.kill()
        self.start()
        self.session("orders").until("granted")
        return self.session("orders").until("joined"), self.session("mail").until("granted")

    def assert_no_foreign_frame(self, standby, holder):
        self.assertEqual(standby.got("extended") + standby.got("granted") + standby.got("held"), [])
        self.assertEqual((len(holder.got("granted")), len(self.sessions[0].got("granted"))), (1, 1))

    def grant_to_run(self, number, thread):
        standby, holder = self.prepare()
        service = self.run_service()
        until(lambda: self.a.status()["counters"]["watched_processes"] == 6, "run has named its processes")
        self.memory.fail(number, thread=thread, after="resign", before="granted")
        holder.say("resign")
        self.until_service_works()
        self.memory.relax()
        self.assert_no_foreign_frame(standby, holder)
        service.stop()

    def grant_over_http(self, number):
        standby, holder = self.prepare()
        stream = self.a.stream("/lead/mail")
        stream.until("joined")
        self.memory.fail(number, thread="reader", after="resign")
        holder.say("resign")
        until(lambda: stream.named("granted") or self.a.daemon.poll() is not None, "a grant or an exit")
        has_come = stream.named("granted")
        self.assert_no_foreign_frame(standby, holder)
        stream.close()
        return has_come

    def test_on_the_thread_of_the_sessions(self):
        self.sweep(lambda number: self.grant_to_run(number, "reader"), at_least=5)

    def test_in_the_main_loop(self):
        self.sweep(lambda number: self.grant_to_run(number, "main"), at_least=5)

    def test_over_http(self):
        grants = (number for number in itertools.count(1) if self.grant_over_http(number))
        self.assertGreater(list(itertools.islice(grants, 5))[-1], 10)  # Then the later allocations fail.
        self.memory.relax()
        self.keep_daemon_running()


class ALostFrame(_Host):
    def test_from_the_campaign_to_the_grant_the_service_starts_all_the_same(self):
        def trial(number):
            self.memory.fail(number, after="campaign", before="granted", **FRAME)
            service = self.run_service()
            self.job.working()
            service.stop()

        self.sweep(trial, at_least=5)
        self.assertGreaterEqual(self.a.status()["counters"]["replies_dropped"], 5)

    def test_a_standby_gets_no_frame_in_the_place_of_its_own(self):
        holder = self.session("orders").until("granted")
        for number in 1, 2:
            self.memory.fail(number, after="answer", **FRAME)
            standby = self.session("orders")
            until(lambda: standby.got("granted") or self.memory.has_failed(), "a frame is lost")
            extended = len(holder.got("extended"))
            until(lambda: standby.got("granted") or len(holder.got("extended")) > extended + 2, "frames follow")
            self.assertEqual(standby.got("granted") + standby.got("extended"), [])

    def test_without_its_revoke_a_session_ends_and_the_next_waits_for_its_last_deadline(self):
        def trial(number):
            holder = self.session("mail").until("granted")
            self.memory.fail(number, after="pause", **FRAME)
            order = self.a.spawn("bellwether", "pause", "mail")
            until(lambda: holder.got("revoke") or holder.got("refused"), "it is told to stop, or its session is over")
            self.memory.relax()
            if not holder.got("revoke"):
                refusals.append(holder.got("refused")[0])
                deadline = (holder.got("granted") + holder.got("extended"))[-1]["valid_until_ns"]
                self.a.cli("resume", "mail")
                granted, = self.session("mail").until("granted").got("granted")
                self.assertGreaterEqual(granted["clock_ns"], deadline)
            self.sessions[-1].say("resign")
            order.stop()
            self.a.cli("resume", "mail", status=None)

        refusals = []
        for number in range(1, 10):
            trial(number)
            if refusals:
                break
        self.assertEqual([(each["reason"], each["final"]) for each in refusals], [("unknown", False)])

    def test_an_extension_an_announcement_or_a_bundle_ends_nothing(self):
        shards = self.a.spawn("bellwether", "run", "--election", "set", "--shards", "2", "--", "sleep", "infinity")
        self.run_service()
        first = self.job.working()
        until(lambda: self.a.status()["counters"]["bundled_sessions"] == 2, "the shards are in a bundle")
        for number in range(1, 7):
            self.memory.fail(number, after="alive", **FRAME)
            until(self.memory.has_failed, "an extension or the answer to a bundle is lost")
        self.memory.fail(after="view/", **FRAME)
        with zmq.Context.instance().socket(zmq.SUB) as subscriber:
            subscriber.subscribe("view/mail/")
            subscriber.connect(f"ipc://{self.a.run_dir}/leader.sock")
            until(self.memory.has_failed, "an announcement is lost")
            until(lambda: subscriber.poll(0), "the next one comes")
            self.assertEqual(msgpack.unpackb(subscriber.recv_multipart()[1])["token"], first.token)
        self.assertEqual(self.job.working().pid, first.pid)
        self.assertIsNone(shards.poll(), shards.output())
        self.a.living_daemon()

    def test_the_daemon_exits_if_it_can_send_only_a_part_of_a_message(self):
        holder = self.session("orders").until("granted")
        # libzmq reports each new or closed connection in two parts, and would swallow the failure.
        self.memory.fail(call="later part", library="bellwetherd")
        self.a.until_exit(1)
        self.assertIn("a message could be sent only in part", self.a.log())
        self.assertEqual(len(holder.got("granted")), 1)


C_PROGRAM = r"""#include <stdio.h>
#include "client/bellwether.h"
int main(int count, char** words) {
    setbuf(stdout, NULL);
    bw_session* session = bw_session_open(words[count - 1], "mail", NULL, 0);
    for (;;) {
        const bw_event event = bw_session_next(session, 200);
        if (event.kind == BW_GRANTED) puts("works");
        if (event.kind == BW_REVOKE) bw_session_revoked(session);
    }
}"""


class AClient(_Host):
    def setUp(self):
        super().setUp()
        self.own = Memory()

    def test_a_program_in_c_that_goes_on_after_a_lost_grant_gets_another_one(self):
        if not (BIN.parent / "libbellwether.so").exists():
            self.skipTest("libbellwether.so is not in the folder above the programs")
        (self.a.home / "lead.c").write_text(C_PROGRAM)
        self.a.run("cc", "-I", ROOT, "lead.c", "-L", BIN.parent, "-lbellwether", f"-Wl,-rpath,{BIN.parent}")
        for number in itertools.count(1):
            self.own.fail(number, thread="reader", after="granted", before="alive")
            program = self.a.spawn("./a.out", self.a.run_dir, env=self.own.env)
            program.until_says("works")
            program.stop()
            if not self.own.has_failed() or number == 5:
                break
        self.assertGreater(number, 1)

    def test_run_that_fails_while_its_command_works_does_not_resign(self):
        service = self.run_service(self.own.env)
        first = self.job.working()
        standby = self.session("mail").until("joined")
        guardian, = children_of(service.pid)
        os.kill(guardian, signal.SIGSTOP)
        self.own.fail(pid=service.pid, library="libstdc++", thread="main")
        until(self.own.has_failed, "an allocation of run fails")
        until(lambda: standby.got("granted"), "the next process leads")
        granted_at = standby.got("granted")[0]["clock_ns"]
        self.assertEqual(service.wait(), 125)
        self.assertIn("run is out of memory", service.output())
        self.assertLess(self.job.acts()[-1].end, granted_at)
        self.assertFalse(is_alive(first.pid))
        until(lambda: "died" in self.a.log(), "the daemon says that run has died, and not that it has resigned")

    def test_a_guardian_that_cannot_report_the_end_exits_after_the_last_process(self):
        script = "setsid sleep 600 & echo $$ $! >pids.new && mv pids.new pids; wait"
        service = self.a.spawn("bellwether", "run", "--election", "mail", "--restart", "--", "sh", "-c", script,
                               env=self.own.env)
        pids = self.a.home / "pids"
        until(pids.exists, "the service runs")
        command, child = map(int, pids.read_text().split())
        guardian, = children_of(service.pid)
        pids.unlink()
        self.own.fail(call="send", pid=guardian)
        os.kill(command, signal.SIGKILL)
        until(lambda: not is_alive(guardian), "the guardian exits")
        self.assertEqual((self.own.has_failed(), is_alive(child)), (True, False))
        until(pids.exists, "the service runs again")

    def test_a_shard_starts_although_an_order_to_its_guardian_is_lost(self):
        for number in 1, 2:
            self.own.fail(number, "send", thread="main", after="granted")
            name = f"set{number}"
            self.a.spawn("bellwether", "run", "--election", name, "--shards", "1", "--restart", "--", "sh", "-c",
                         f"touch {name}; exec sleep 600", env=self.own.env)
            until((self.a.home / name).exists, "the shard works")
            self.assertTrue(self.own.has_failed())

    def test_a_command_does_not_start_with_the_token_of_an_outer_run(self):
        outer = self.own.env | {"BELLWETHER_TOKEN": "77"}
        for number in itertools.count(1):
            self.own.fail(number, "setenv")
            result = self.a.cli("run", "--election", f"lock{number}", "--lock", "--", "printenv", "BELLWETHER_TOKEN",
                                env=outer, status=None)
            if not self.own.has_failed():
                break
            self.assertEqual(result.status, 125, result.text)
            self.assertRegex(result.text, "the command cannot start: cannot set BELLWETHER_.*: Cannot allocate memory")
        self.assertGreater(number, 1)
        self.assertRegex(result.text, r"(?m)^\d+001$")


def children_of(pid):
    return [int(word) for word in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]


def is_alive(pid):
    try:
        return ") Z " not in Path(f"/proc/{pid}/stat").read_text()
    except OSError:
        return False


class AQuestionOverHttp(_Host):
    def test_a_later_one_is_answered(self):
        def status_of(path):
            try:
                return harness.request(self.a.run_dir / "http.sock", path).status
            except (OSError, HTTPException):
                return None

        statuses = set()
        for number in range(1, 21):
            self.keep_daemon_running()
            self.a.kill()  # A new daemon has no copy of an answer.
            self.start_unasked()
            self.memory.fail(number, thread="MHD", library="libstdc++")
            statuses.add(status_of("/metrics"))
            self.memory.relax()
            self.until_with_daemon(lambda: status_of("/metrics") == 200, "/metrics answers")
        self.assertIn(500, statuses)

    def start_unasked(self):
        self.a.start(env=AT_ONCE | self.memory.env, wait=False)
        until(lambda: self.a.control("runs", 1), "the daemon answers")


class AStart(_Host):
    def setUp(self):
        super().setUp()
        a = self.a
        a.cli("run", "--election", "bills", "--once-per", "1d", "--", "true", env=NOON)
        a.reload(self.one.file(observers="a-host-that-has-left-the-mesh"))
        a.reload(self.one.file())
        self.ids = (a.state_dir / "id").read_text()

    def check_starts(self, numbers, **which):
        """Each from the same disk. Returns the names of the files that were not opened for lack of memory."""
        a, said = self.a, ""
        disk = shutil.copytree(a.state_dir, self.folder() / "disk")
        for number in numbers:
            a.wipe()
            shutil.copytree(disk, a.state_dir)
            self.memory.fail(number, thread="main", **which)
            a.start(env=AT_ONCE | self.memory.env, wait=False)
            daemon = a.daemon
            until(lambda: daemon.poll() is not None or "stores its state in" in daemon.output(), "it starts or ends")
            self.memory.relax()
            if "stores its state in" in daemon.output():
                daemon.stop(signal.SIGKILL)
                a.daemon = None
            else:
                a.until_exit(1)
            said += daemon.output()
            self.assertNotRegex(daemon.output(), "(?i)damaged|unreadable|is lost|in memory only|remove this file")
            self.assertEqual(list(a.state_dir.glob("*damaged*")), [])
            self.assertEqual((a.state_dir / "id").read_text(), self.ids)
            self.forget(daemon)
            if not self.memory.has_failed():
                break
        self.start()
        self.assertEqual([job["result"] for job in a.status()["jobs"]], ["succeeded"])
        self.assertFalse(a.status()["new_state"])
        return set(re.findall(r"(\w+)\.sqlite3: out of memory", said))

    def test_each_page_of_sqlite_after_a_stop(self):
        self.a.stop()
        files = self.check_starts(itertools.count(1), library="libsqlite3", least=4096)
        self.assertEqual(files, {"state", "jobs", "history"})

    def test_allocations_of_sqlite_after_a_crash(self):
        self.a.kill()
        self.assertIn("state", self.check_starts(itertools.count(1, 17), library="libsqlite3"))

    def test_each_allocation_while_the_ids_are_read(self):
        self.a.stop()
        self.check_starts(range(1, 30), after="/a/id")


if __name__ == "__main__":
    harness.main()
