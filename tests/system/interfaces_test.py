"""Injects faults into three daemons and the processes that lead through them, and judges what these did.

On each host a worker leads the election "jobs", over HTTP (client/python) or under `bellwether run`, and a follower
acts on the deadlines of the leader topic. Each writes down when its acts begin and end. One after another, a daemon, a
worker or both are killed, ended or stopped for a while, the leader steps down, or a host is flooded with requests.
Processes with different tokens must never act at the same time, tokens must rise, and work must go on. The exception is
that of rule 17.6: a follower may have the next token of a term before the worker of its host has heard of it.

BELLWETHER_FAULTS sets the number of faults, and BELLWETHER_SEED repeats those of an earlier run.
"""

import os
import random
import signal
import socket
import time
from contextlib import ExitStack

import harness
from harness.judge import assert_never_two

FAULTS = int(os.environ.get("BELLWETHER_FAULTS", 50))
SEED = int(os.environ.get("BELLWETHER_SEED", random.randrange(10**6)))
LEASE = 0.6

# No fault here may make the next leader wait for a timeout. With these, work would not go on.
TIMEOUTS = '[election]\nhandover_timeout = "1h"\n[local]\nsession_timeout = "1h"'

# An act that has ended in time was permitted from its beginning to its end. The end of any other act is not compared,
# as a deadline cannot stop a process that was paused in the middle of an act.
COMMON = """
import os, random, sys, time

log = os.open(sys.argv[1], os.O_WRONLY | os.O_APPEND)

def say(word, moment, token):
    os.write(log, f"{word} {moment} {token} {os.getpid()} {os.environ['HOST']}\\n".encode())

def now():
    return time.clock_gettime_ns(time.CLOCK_BOOTTIME)

def work():
    time.sleep(random.choice([0.001, 0.01, 0.05]))
"""

PROGRAMS = {
    # The clock is read before may_act() at the beginning, and before seconds_left() at the end.
    "library": """
import bellwether

while True:
    with bellwether.lead("jobs") as lead:
        while (begin := now()) and lead.may_act():
            say("start", begin, lead.token)
            work()
            end = now()
            if lead.seconds_left() > 0:
                say("stop", end, lead.token)
""",
    # It is killed before its time is over.
    "command": """
token = os.environ["BELLWETHER_TOKEN"]
while True:
    say("start", now(), token)
    work()
    say("stop", now(), token)
""",
    "follower": """
import msgpack, zmq

socket = zmq.Context().socket(zmq.SUB)
socket.connect("ipc://" + os.environ["BELLWETHER_RUN_DIR"] + "/leader.sock")
socket.subscribe("leader/jobs/")
while True:
    news = msgpack.unpackb(socket.recv_multipart()[1])
    until = news.get("valid_until_ns", 0)
    begin = now()
    if news["clock_ns"] <= begin < until:
        say("start", begin, news["token"])
        work()
        end = now()
        if end < until:
            say("stop", end, news["token"])
""",
}


def flood(node):
    """Clients that poll, and that do not read."""
    with ExitStack() as clients:
        for number in range(300):
            client = clients.enter_context(socket.socket(socket.AF_UNIX))
            client.connect(str(node.run_dir / "http.sock"))
            client.sendall(b"GET /events/jobs HTTP/1.1\r\nHost: x\r\n\r\n" if number % 2 else
                           b"GET /leader/jobs HTTP/1.1\r\nHost: x\r\n\r\n" * 50)
        time.sleep(LEASE)


class FaultInjection(harness.TestCase):
    def program(self, name):
        job = self.following if name == "follower" else self.job
        return [harness.PYTHON, "-c", COMMON + PROGRAMS[name], job.journal]

    def judge_both_journals(self):
        """Compares the workers with the followers. Each journal by itself is judged when the mesh closes."""
        work, followed = self.job.acts(), self.following.acts()
        self.assertTrue(followed)
        assert_never_two((act._replace(token=act.token // 1000) for act in work + followed), "the terms of both")
        for first in {act.token: act for act in reversed(work)}.values():
            late = [act for act in followed if act.token < first.token and act.end > first.begin]
            self.assertEqual(late, [], f"UNSAFE: these followers still acted at the beginning of {first}")

    def start_worker(self, node):
        under_run = ["bellwether", "run", "--election", "jobs", "--restart", "--", *self.program("command")]
        self.workers[node] = node.spawn(*self.dice.choice([under_run, self.program("library")]))

    def strike(self, node, fault):
        """One fault, and its end. At most one node is away at any time, so that the others have a majority."""
        daemon, worker = node.living_daemon(), self.workers[node]
        victims = self.dice.choice([[daemon], [worker], [daemon, worker]])
        away = LEASE * self.dice.choice([0, 0.3, 1.7])
        print(harness.now(), fault.name, node, *(each.log.stem for each in victims), f"for {away:.1f} s")
        for victim in victims:
            victim.send_signal(fault)
        if fault == signal.SIGSTOP:
            time.sleep(away)
            for victim in victims:
                victim.send_signal(signal.SIGCONT)
            return
        for victim in victims:
            victim.wait()
        time.sleep(away)
        if daemon in victims:
            node.until_exit(0 if fault == signal.SIGTERM else -fault)
            node.start()
        if worker in victims:
            self.start_worker(node)

    def test_work_goes_on_and_is_never_done_by_two(self):
        print(f"BELLWETHER_SEED={SEED}")
        mesh = self.mesh("a b c", TIMEOUTS, lease=LEASE)
        self.job, self.workers, self.dice = mesh.job("jobs"), {}, random.Random(SEED)
        self.following = mesh.job("following")
        for node in mesh:
            self.start_worker(node)
            node.spawn(*self.program("follower"))
        for number in range(FAULTS):
            if number % 5 == 0:
                self.job.working()
            node = self.dice.choice(list(mesh))
            if self.dice.random() < 0.1:
                flood(node)
            elif self.dice.random() < 0.25:
                node.cli("stepdown", "--election", "jobs", "--for", "1s", status=None)
            else:
                self.strike(node, self.dice.choice([signal.SIGKILL, signal.SIGTERM, signal.SIGSTOP]))
            time.sleep(self.dice.choice([0, 0.1, 0.3]))
        self.job.working()
        self.judge_both_journals()
        acts = self.job.acts()
        print(f"{FAULTS} faults, {len(acts)} acts with {len({act.token for act in acts})} tokens")


if __name__ == "__main__":
    harness.main()
