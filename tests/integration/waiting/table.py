"""The cells, and the story of each row."""

import re
import signal
import time
from typing import Callable, NamedTuple

import harness

from .wait import until
from .ways import PACKAGES, WAYS

KINDS = ("service", "job", "set")
WITHOUT_RELAY = ("run", "C")
AT_GRANT = 10  # Seconds. The grant must come before this timeout, also on a busy host.


class Cell(NamedTuple):
    way: str
    story: Callable
    kind: str

    @property
    def name(self):
        return f"{self.way}_{self.story.__name__}_{self.kind}"


def row(story, kinds=KINDS, ways=WAYS):
    return [Cell(way, story, kind) for kind in kinds for way in ways if way != "C" or kind == "service"]


# --- A standby on another host then leads without the wait of a lease, and a job's slot stays free ---

def told_to_stop(wait):
    wait.hold()
    wait.start(relayed=wait.cell.way == "HTTP")
    wait.stand_by()
    wait.process.stop()
    wait.let_go()
    wait.until_standby_leads()
    assert not wait.has_begun()


def timed_out_in_a_loop(wait):
    wait.hold()
    wait.start(TIMEOUT=3 if wait.cell.kind == "job" else 0.5, LOOP=1)  # A job's claim must reach the disks in time.
    until(lambda: wait.output().count("timeout: ") >= 3, "it has timed out three times")
    if wait.cell.kind == "service" and wait.cell.way in PACKAGES:
        assert re.search(r"(?m)^timeout: [^:]*$", wait.output()), "behind a healthy leader, it names no cause"
    wait.let_go()
    until(wait.has_begun, "it leads without the wait of a lease", wait.soon)
    if wait.cell.kind != "job":
        wait.stand_by()
        wait.until_standby_leads()


def timed_out_at_grant(wait):
    _at_grant(wait, TIMEOUT=AT_GRANT)


def cancelled_at_grant(wait):
    _at_grant(wait)


def _at_grant(wait, **timeout):
    if wait.cell.way in WITHOUT_RELAY:
        wait.hold()
        wait.start(**timeout)
        wait.stand_by()
        wait.freeze_until_granted()
        time.sleep(AT_GRANT) if timeout else wait.process.terminate()
        wait.process.send_signal(signal.SIGCONT)
    else:
        wait.start(holds_grant=True, **timeout)
        until(lambda: wait.relay.has_grant, "the daemon has written the grant")
        wait.stand_by()
        wait.process.wait() if timeout else wait.process.stop()
        assert not wait.has_begun()
    wait.until_standby_leads()


def closed_after_grant(wait):
    """The exception: the daemon cannot know that this caller has begun nothing."""
    wait.start(holds_grant=True)
    until(lambda: wait.relay.has_grant, "the daemon has written the grant")
    wait.stand_by()
    wait.process.stop()
    harness.holds(lambda: not wait.standby.named("granted"), "the standby waits for the deadline", 5)


def blocked_loop(wait):
    wait.hold()
    wait.start()
    wait.stand_by()
    wait.process.send_signal(signal.SIGUSR1)
    wait.process.until_says("blocks")
    wait.let_go()
    wait.until_standby_leads()
    harness.holds(lambda: not wait.sessions(), "it does not stand", 1)
    print(file=wait.process.stdin, flush=True)
    until(wait.sessions, "it stands again")
    assert not wait.has_begun()


WITH_TIMEOUT = ("service", "job")  # A set of a package has none.
TABLE = [*row(timed_out_at_grant, WITH_TIMEOUT), *row(told_to_stop), *row(timed_out_in_a_loop, WITH_TIMEOUT),
         *row(cancelled_at_grant, ways=[way for way in WAYS if way != "HTTP"]),
         *row(closed_after_grant, WITH_TIMEOUT, ["HTTP"]), *row(blocked_loop, ["service"], ["asyncio"])]


# --- On a host that is drained ---

def gives_cause(wait):
    wait.start(TIMEOUT=2)
    wait.process.wait()
    assert "drained" in wait.output()


def logs_cause(wait):
    """A job is silent until it gives up."""
    since, is_job = time.monotonic(), wait.cell.kind == "job"
    wait.start(**({"TIMEOUT": 600} if is_job else {}))
    if not is_job:
        until(lambda: "drained" in wait.output(), "it logs the cause", 60 + harness.PATIENCE)
        assert time.monotonic() - since >= 60, "it has logged the cause before a minute had passed"
    harness.holds(lambda: wait.output().count("drained") == (not is_job), "it logs no more", 65 if is_job else 3, 1)


CAUSES = [*row(logs_cause, ways=["run", *PACKAGES]), *row(gives_cause, WITH_TIMEOUT, ["run", *PACKAGES, "HTTP"])]


# --- A server that takes a lock for each request ---

def serves_again(wait):
    def answers():
        return re.findall("(?m)^(begins|timeout)", wait.output())

    wait.hold()
    wait.start(TIMEOUT=2.5)
    until(lambda: len(answers()) >= 15, "requests have timed out behind the slow holder")
    wait.let_go()
    before = len(answers())
    until(lambda: len(answers()) >= before + 75, "75 more requests are answered")
    served = answers()[before:before + 75].count("begins")
    assert served >= 68, f"it has served {served} of 75 requests"


SERVERS = row(serves_again, ["server"], ["Python", "Go", "Node", "Java", "Cpp"])
