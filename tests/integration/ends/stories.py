"""How each end of a run is brought about. Each story asks the four questions."""

import time

import harness

from .work import MOMENT, PATIENCE, SHARDS, TRIAL, until

STUCK_AFTER = 15  # Longer than a trial, which a release that hangs must not pass.


def begin(work):
    """The work has lasted on the host, and the other one stands by or has half of the shards."""
    work.start_both(work.host, work.other)
    until(lambda: work.is_ready(work.host), "the work has lasted", TRIAL + MOMENT)
    until(lambda: has_even_shares(work) if work.is_set else work.is_ready(work.other), "the other host takes part")
    assert work.share(work.host), "the host has lost its work"
    return time.time()


def has_even_shares(work):
    return work.share(work.host) == work.share(work.other) == SHARDS // 2


def until_fails(work):
    until(lambda: work.fails_on(work.host), "the host knows of the failure", MOMENT)


def fail_on_one_host(work):
    since = begin(work)
    work.fault(work.host, "fails").touch()
    until_fails(work)
    work.ask_status()
    work.ask_where(since)
    work.ask_rest(since)


def error(work):
    fail_on_one_host(work)
    work.ask_ready()


def kill(work):
    since = begin(work)
    work.kill(work.host)
    until_fails(work)
    work.ask_ready()
    work.ask_status()
    work.ask_where(since)
    work.ask_rest(since)


def hang(work):
    work.fault(work.host, "hangs").touch()
    if work.is_set:
        work.start_both(work.other, work.host)
    else:  # A standby gets no trial.
        work.start_both(work.host, work.other)
    until(lambda: work.share(work.host), "the work hangs")
    since = time.time() + TRIAL
    harness.holds(lambda: not work.is_ready(work.host), "the host is not ready", STUCK_AFTER, pause=1)
    until_fails(work)
    work.ask_status()
    work.ask_where(since)
    work.ask_rest(since, besides=STUCK_AFTER)
    work.ask_ready()


def sigterm(work):
    since = begin(work)
    work.stop(work.host)
    work.ask_where(since)
    work.ask_rest(since)
    work.start(work.host)
    work.ask_status()
    work.ask_ready(within=TRIAL + 2 * MOMENT)


def drain(work):
    begin(work)
    if work.cell.end.fault:
        work.fault(work.host, work.cell.end.fault).touch()
    order = work.mesh.drain()
    since = time.time()
    work.ask_where(since)
    work.ask_rest(since)
    assert order.wait() == 0, order.output()
    work.ask_status()
    work.ask_ready()


def outage(work):
    since = begin(work)
    faults = [work.fault(host, work.cell.end.fault) for host in work.mesh.hosts]
    for fault in faults:
        fault.touch()
    until(lambda: all(map(work.fails_on, work.mesh.hosts)), "the work fails on both hosts", 3 * MOMENT)
    assert not any(map(work.is_ready, work.mesh.hosts)), "a host is ready during the outage"
    work.ask_status()
    for fault in faults:
        fault.unlink()
    mended = time.time()
    work.ask_where(mended)
    work.ask_rest(since, besides=mended - since)
    work.ask_ready(within=PATIENCE)
    until(lambda: work.is_ready(work.other), "the other host is ready, too")
    until(lambda: not work.is_set or has_even_shares(work), "the shares are even again")


def rollback(work):
    """The host gets a release that fails, and then the good one again."""
    fail_on_one_host(work)
    harness.holds(lambda: not work.is_ready(work.host), "the bad release stays unready", TRIAL + 3, pause=0.5)
    work.stop(work.host)
    work.fault(work.host, "fails").unlink()
    work.start(work.host)
    only_stands_by = not work.is_set and work.cell.hosts == "workers"  # The better voter takes the service back.
    work.ask_ready(within=MOMENT if only_stands_by else PATIENCE)
