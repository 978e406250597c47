"""The story of each row. Beside what a story asks, the record of each cell must show no second run and no overlap."""

import itertools
import signal
import time
from collections.abc import Callable
from typing import NamedTuple

import harness
from integration.clients.shortage import without_descriptors
from integration.waiting.ways import PACKAGES

from .hosts import BEYOND_LEASE, KINDS

HELD = "another call holds the lock"
ERRORS = 6  # So many errors under `lead` are a finding.
PREEMPT_DELAY = 2  # Seconds, by default.
TOLD_OF_CANCELLATION = ("Go", "Node", "Cpp")
TRIES = 10  # One of so many must succeed, because the host may stall.


class Cell(NamedTuple):
    way: str
    story: Callable
    kind: str

    @property
    def name(self):
        """That of its lock."""
        return f"{self.way}_{self.story.__name__}_{self.kind}"


def rows(*stories, ways=PACKAGES):
    return [Cell(way, story, kind) for story in stories for kind in KINDS for way in ways]


def goes_on(holder, beside=lambda: True, seconds=2):
    harness.holds(lambda: not holder.has("told") and beside(), "the holder goes on, and the others wait", seconds, 0.25)


def finishes(holder):
    holder.order("return")
    holder.succeeds()


def tries_in_vain(scene, reason, text):
    """The best try counts, because the host may stall."""
    harness.until(lambda: scene.lock(timeout=0).gives_up(reason, text) <= 0.3, "a try-lock gives up within 0.3 s")


# --- What needs a quick mesh ---

def try_lock(scene):
    """The test holds the lock, because it would read of a program's release too late to try just after that."""
    def hold():
        holder = scene.stream(scene.other, "?lock=1")
        scene.until_knows(scene.host, holder.until("granted")["token"])
        return holder

    def release(holder):
        query = f"secret={holder.until('joined')['secret']}&token={holder.until('granted')['token']}"
        answer = harness.request(scene.other.run_dir / "http.sock", f"/lead/{scene.cell.name}/stopped?{query}", "POST")
        assert answer.status == 200, answer.text
        holder.close()

    def succeeds_after_release():
        release(hold())
        return not scene.lock(timeout=0).has_timed_out()

    def succeeds_if_news_is_late():
        """For its daemon, a release after 80 ms is the same as an earlier one whose news takes so long."""
        holder = hold()
        call = scene.lock(timeout=0)
        time.sleep(0.08)
        release(holder)
        return not call.has_timed_out()

    first = hold()
    tries_in_vain(scene, "held", HELD)
    release(first)
    assert any(all(succeeds_after_release() for _ in range(5)) for _ in range(TRIES)), "no five tries in a row succeed"
    assert any(succeeds_if_news_is_late() for _ in range(TRIES)), "a try-lock believes its daemon too soon"
    assert not all(scene.lock(timeout=0.001).has_timed_out() for _ in range(TRIES)), "a free lock gets no time"
    scene.assert_silent()


QUICK = rows(try_lock)


# --- The ordinary life of a lock ---

def result(scene):
    holder = scene.hold()
    scene.until_knows(scene.hosts.best, int(holder.until("begins").text))
    waiter = scene.queue()
    finishes(holder)
    scene.follows_at_once(holder, waiter)
    scene.assert_silent()


def threads(scene):
    for call in [scene.lock(by=program) for program in 6 * [scene.program, scene.rival]]:
        call.succeeds()
    scene.assert_silent()


def beside_run(scene):
    holder = scene.hold()
    command = scene.run_lock(scene.other)
    scene.until_waits(scene.other)
    goes_on(holder)
    finishes(holder)
    command.until("begins")
    waiter = scene.lock()
    waiter.until("asks")
    goes_on(command)
    command.order("return")
    assert command.process.wait() == 0
    scene.follows_at_once(command, waiter)


def nested(scene):
    outer = scene.lock("nest")
    outer.succeeds()
    assert outer.inner().gives_up("held") >= 0.49


def timeout(scene):
    holder = scene.hold(by=scene.rival)
    assert 2.99 <= scene.lock(timeout=3).gives_up("held", HELD) < 3 + scene.soon
    finishes(holder)
    holder = scene.hold(timeout=scene.soon)
    harness.holds(lambda: not holder.has("ends"), "the work outlasts the timeout", scene.soon + 1, 0.25)
    finishes(holder)
    scene.assert_silent()


def no_timeout(scene):
    """After a minute, `once` gives up, and `lead` logs why it waits."""
    holder = scene.hold()
    waiter = scene.lock()
    harness.holds(lambda: not waiter.has("gives"), "the call waits", 65, 1)
    finishes(holder)
    scene.follows_at_once(holder, waiter)
    scene.assert_silent()


def no_obstacle(scene):
    """A call waits for at least 1 s, and a try-lock for 5 s. Both give back a grant that was under way."""
    assert scene.lock(by=scene.deaf_program, timeout=0.001).gives_up("") >= 0.99
    unlucky = scene.lock(by=scene.deaf_program, timeout=0)
    assert 4.99 <= unlucky.gives_up("") < 5 + scene.soon, "a try-lock does not wait for 5 s"
    after = scene.lock()
    after.succeeds()
    assert after.until("begins").at - after.until("asks").at < scene.soon, "the try-lock has kept its grant"


def ended_obstacle(scene):
    """The holder is gone when the call gives up, so the call must not name that holder as its reason."""
    holder = scene.hold(by=scene.rival)
    call = scene.lock(by=scene.deaf_program, timeout=2 * scene.soon + 5)
    scene.until_waits(scene.host)
    finishes(holder)
    call.gives_up("")


def blocks(scene):
    """The deadline passes while the event loop is blocked, but the daemon keeps the lock for this process."""
    holder = scene.hold("block")
    waiter = scene.queue()
    harness.holds(lambda: not waiter.has("begins"), "the other host waits", scene.hosts.lease + 1, 0.25)
    scene.gate.touch()
    holder.succeeds()
    scene.follows_at_once(holder, waiter)
    scene.assert_silent()


def shutdown(scene):
    """SIGTERM reaches a program with a holder and a waiter. One more call comes while the program ends."""
    program = scene.graceful_program
    holder = scene.hold(by=program)
    waiter = scene.lock(by=program)
    scene.until_waits(scene.host, calls=2)
    rival = scene.queue()
    program.terminate()
    is_java = scene.cell.way == "Java"
    (_finishes_its_tasks if is_java else _ends_its_calls)(scene, holder, waiter, rival)
    program.stdin.close()
    assert program.wait() == (143 if is_java else 0)
    scene.assert_silent()


def _ends_its_calls(scene, holder, waiter, rival):
    """The program has given its stop to each call. In Python that stop ends only a wait, so the holder finishes."""
    waiter.gives("cancelled")
    late = scene.lock(by=holder.process)
    late.gives("cancelled")
    assert not waiter.has("begins") and not late.has("begins"), "work has begun after the signal"
    if scene.cell.way in TOLD_OF_CANCELLATION:
        holder.gives("interrupted")
        assert holder.has("told"), "the work was not told"
    else:
        finishes(holder)
    scene.follows_at_once(holder, rival)


def _finishes_its_tasks(scene, holder, waiter, rival):
    """The program's own hook waits for its threads, and those need their locks."""
    harness.until(lambda: scene.record.events("program", "told"), "the hook of the program runs")
    late = scene.lock(by=holder.process)
    goes_on(holder, lambda: not any(call.has("gives") for call in (waiter, late, rival)))
    finishes(holder)
    for call in waiter, late, rival:
        call.succeeds()


def errors(scene):
    _errors(scene, scene.follows_after_deadline)


def errors_that_release(scene):
    _errors(scene, scene.follows_at_once, release_on_error=True)


def _errors(scene, follows, **options):
    """No success lies between the errors, because the mesh might forgive them for it."""
    for _ in range(ERRORS - 1):
        call = scene.lock("fail", **options)
        call.gives("error", f"error of {call.id}$")
    holder = scene.hold(**options)
    waiter = scene.queue()
    holder.order("fail")
    holder.gives("error", f"error of {holder.id}$")
    findings = [each for each in scene.hosts.best.http("/mesh").json["findings"] if scene.cell.name in str(each)]
    assert not findings, findings
    follows(holder, waiter)
    assert holder.until("gives").at - holder.until("ends").at < scene.soon, "the error has come late"


ASLEEP = rows(no_timeout, errors)  # They take a minute, and need hardly any processor.
ORDINARY = [*rows(blocks, ways=("asyncio", "Node")),
            *rows(ended_obstacle, timeout, no_obstacle, errors_that_release, result, threads, beside_run, nested,
                  shutdown)]


# --- What may leave a finding: a service, the orders of an operator, and other ends of the work ---

def beside_lead(scene):
    """The service has the priority of the best host, and a lock has the lowest."""
    holder = scene.hold()
    service = scene.stream(scene.hosts.best, "")
    goes_on(holder, lambda: not service.named("granted"), seconds=3 * PREEMPT_DELAY)
    finishes(holder)
    service.until("granted")


def transfer(scene):
    holder = scene.hold()
    waiter = scene.queue()
    harness.until(lambda: repr(scene.other.name) in str(scene.hosts.best.election(scene.cell.name)), "it may lead",
                  pause=0.5)
    order = scene.cli(scene.hosts.best, "transfer", scene.other.name, scene.cell.name)
    goes_on(holder, lambda: order.poll() is None)
    finishes(holder)
    scene.follows_at_once(holder, waiter)
    assert order.wait() == 0, order.output()


def pause(scene):
    holder = scene.hold()
    order = scene.cli(scene.hosts.best, "pause", scene.cell.name, "--force")
    harness.until(lambda: scene.lock(timeout=0).has_timed_out() and "paused" in scene.record.file.read_text(),
                  "the host knows of the pause")
    goes_on(holder, lambda: order.poll() is None)
    finishes(holder)
    assert order.wait() == 0, order.output()
    tries_in_vain(scene, "paused", "paused")
    waiter = scene.lock()
    assert scene.cli(scene.hosts.best, "resume", scene.cell.name).wait() == 0
    waiter.succeeds()


def cancelled_wait(scene):
    holder = scene.hold(by=scene.rival)
    call = scene.lock()
    scene.until_waits(scene.host)
    call.order("cancel")
    call.gives("cancelled")
    waiter = scene.lock()
    finishes(holder)
    scene.follows_at_once(holder, waiter)
    assert not call.has("begins")


def cancelled_work(scene):
    """In Go, Node.js and C++ the work is told, and returns. Elsewhere an exception breaks off whatever it awaits."""
    holder = scene.hold(release_on_error=True)
    waiter = scene.queue()
    holder.order("cancel")
    is_told = scene.cell.way in TOLD_OF_CANCELLATION
    holder.gives("interrupted" if is_told else "cancelled")
    assert holder.has("told") == is_told
    (scene.follows_at_once if is_told else scene.follows_after_deadline)(holder, waiter)


def echoed_cancellation(scene):
    """The work throws the very error with which a cancelled wait ends, and yet the caller can tell the two apart."""
    holder = scene.hold("echo", release_on_error=True)
    holder.order("cancel")
    holder.gives("interrupted")
    scene.lock().succeeds()


def error_after_loss(scene):
    holder = scene.hold("regret", stuck_after=3, release_on_error=True)
    holder.gives("error", f"error of {holder.id}$")
    assert holder.has("told"), "the work was not told"


def blocks_too_long(scene):
    """The work never hears of the loss, because it returns straight from its blocking step."""
    holder = scene.hold("block", stuck_after=3)
    waiter = scene.queue()
    holder.count_as_ended()
    scene.follows_after_deadline(holder, waiter)
    scene.gate.touch()
    holder.gives("interrupted", "the lock was lost while the work ran")


def exits(scene):
    holder = scene.hold()
    waiter = scene.queue()
    holder.count_as_ended()
    holder.order("exit")
    assert holder.process.wait() == 3
    scene.follows_at_once(holder, waiter)


def forks(scene):
    holder = scene.hold(forks=True)
    waiter = scene.queue()
    finishes(holder)
    scene.follows_at_once(holder, waiter)
    holder = scene.hold(forks=True)
    waiter = scene.queue()
    holder.count_as_ended()
    holder.process.kill()
    scene.follows_after_deadline(holder, waiter)


def stuck(scene):
    holder = scene.hold(stuck_after=3, release_on_error=True)
    waiter = scene.queue()
    holder.order("hang")
    holder.count_as_ended()
    scene.follows_after_deadline(holder, waiter)
    holder.order("return")
    is_interrupted(holder, "stuck")


def stalls(scene):
    """The stall outlasts `session_timeout`, and yet the holder keeps its lock."""
    holder = scene.hold()
    waiter = scene.queue()
    holder.process.send_signal(signal.SIGSTOP)
    harness.holds(lambda: not waiter.has("begins"), "the other host waits", 2 * scene.hosts.lease + BEYOND_LEASE + 2, 1)
    scene.host.until_finding("holder_silent")  # It names only one of the silent holders of a host.
    holder.process.send_signal(signal.SIGCONT)
    goes_on(holder)
    finishes(holder)
    scene.follows_at_once(holder, waiter)
    scene.assert_silent()


def stalls_too_long(scene):
    """The work returns as soon as its process runs again."""
    holder = scene.hold(stuck_after=3)
    waiter = scene.queue()
    holder.process.send_signal(signal.SIGSTOP)
    holder.count_as_ended()
    scene.follows_after_deadline(holder, waiter)
    holder.process.send_signal(signal.SIGCONT)
    is_interrupted(holder)


def no_descriptor(scene):
    """Over HTTP, the release needs a connection of its own."""
    scene.lock().succeeds()  # A JVM opens a file for each class that it uses for the first time.
    holder = scene.hold()
    waiter = scene.queue()
    with without_descriptors(holder.process):
        holder.order("return")
        holder.until("ends")
        if scene.cell.way == "Cpp":
            holder.succeeds()
        else:
            harness.holds(lambda: not holder.has("gives"), "the call waits for a descriptor", 1)
    holder.succeeds()
    waiter.succeeds()


def is_interrupted(holder, reason=""):
    holder.gives("interrupted", f"the lock was lost while the work ran: .*{reason}")
    assert holder.has("told"), "the work was not told"


ENDS = [*rows(blocks_too_long, ways=("Node",)), *rows(echoed_cancellation, ways=("Go", "Node")),
        *rows(stalls, stalls_too_long, stuck, error_after_loss, forks, cancelled_work, beside_lead, transfer, pause,
              cancelled_wait, exits, no_descriptor)]


# --- What affects a whole host. The cells of one row share it ---

def drain(scene):
    holder = scene.hold()
    scene.together(scene.hosts.drain)
    goes_on(holder, lambda: all(order.poll() is None for order in scene.hosts.drains))
    scene.together()
    finishes(holder)
    assert all(order.wait() == 0 for order in scene.hosts.drains)
    tries_in_vain(scene, "drained", "drained")
    waiter = scene.lock()
    scene.together(lambda: [host.cli("undrain") for host in scene.hosts.own.values()])
    waiter.succeeds()


def new_names(scene):
    """The programs of a host ask for far more new names at once than the burst of 64.

    Each round has more try-locks than the limit admits in their 5 s.
    """
    def take(count, **options):
        return [scene.lock(name=f"{scene.cell.name}-{next(numbers)}", **options) for _ in range(count)]

    numbers = itertools.count()
    scene.lock().succeeds()
    scene.together()
    patient = take(12)
    for _ in range(TRIES):
        if refused := [call for call in take(48, timeout=0) if call.has_timed_out("limit")]:
            break
    else:
        raise AssertionError("no try-lock has met the limit")
    for call in refused:
        waited = call.gives_up("limit", "(8 new names a second, after a burst of 64: hash the entities|fewer threads)")
        assert waited >= 4.99, "a try-lock takes the limit for a holder"
    for call in patient:
        call.succeeds()
    # Hundreds of calls at once can keep the daemon of a small machine from answering for a second.
    assert all("does not answer" in line for line in scene.record.logged), scene.record.logged


def lost_majority(scene):
    others = scene.hosts.best, scene.hosts.other["voter"]
    _outage(scene, "no_majority", lambda: [host.pause() for host in others],
            lambda: [host.resume() for host in others])


def stopped_daemon(scene):
    own = scene.hosts.own.values()
    _outage(scene, "no_daemon", lambda: [host.stop() for host in own], lambda: [host.start() for host in own])


def killed_daemon(scene):
    own = scene.hosts.own.values()
    _outage(scene, "no_daemon", lambda: [host.kill() for host in own], lambda: [host.start() for host in own])


def frozen_daemon(scene):
    own = scene.hosts.own.values()
    _outage(scene, "no_daemon", lambda: [host.pause() for host in own], lambda: [host.resume() for host in own])


def _outage(scene, reason, begin, end):
    """One work asks whether it may act, and one waits to be told. A call that has not begun waits through it all.

    Another call hears of the holder first, and gives up during the outage, which is its reason by then.
    """
    holders = scene.hold(), scene.hold("sleep", name=f"{scene.cell.name}-asleep")
    waiter = scene.lock()
    waiter.until("asks")
    scene.together()
    hasty = scene.lock(timeout=scene.hosts.lease + 15)
    scene.until_waits(scene.host, calls=3)
    scene.together(begin)
    for holder in holders:
        is_interrupted(holder)
    hasty.gives_up(reason)
    scene.together(end)
    waiter.succeeds()


OF_HOSTS = [rows(story) for story in (drain, new_names, lost_majority, stopped_daemon, killed_daemon, frozen_daemon)]
TABLE = [*QUICK, *ASLEEP, *ORDINARY, *ENDS, *itertools.chain(*OF_HOSTS)]
