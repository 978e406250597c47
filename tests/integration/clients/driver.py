"""Uses the Python package as tests/integration/clients_test.py asks."""

import os
import signal
import sys
import time
from datetime import datetime
from zoneinfo import ZoneInfo

import bellwether

TIMEOUT = {"timeout": float(os.environ["TIMEOUT"])} if "TIMEOUT" in os.environ else {}
PACE = {name.lower(): float(os.environ[name]) for name in ("STUCK_AFTER", "GRACE") if name in os.environ}
PACE["exit_when_stuck"] = "EXIT_WHEN_STUCK" in os.environ
if "RELEASE_ON_ERROR" in os.environ:
    PACE["release_on_error"] = True
JOBS, ORDERS = (os.environ.get("ELECTION", name) for name in ("jobs", "orders"))


def now():
    return time.clock_gettime_ns(time.CLOCK_BOOTTIME)


def write_steps(lead, path):
    with open(path, "ab", buffering=0) as journal:
        def write(word, at):
            journal.write(f"{word} {at} {lead.token} {os.getpid()} {os.environ['HOST']}\n".encode())

        word = "start"
        while (at := now()) and lead.may_act():
            write(word, at)
            word = "work"
            while os.path.exists(f"{path}.slow-on-{os.environ['HOST']}"):
                write(word, now())
                time.sleep(0.01)
            while os.path.exists(f"{path}.hangs-on-{os.environ['HOST']}"):
                time.sleep(0.05)
            lead.wait(0.05)
        if "STOPS_IN" in os.environ and word == "work":
            time.sleep(float(os.environ["STOPS_IN"]))
            if (at := now()) and lead.seconds_left():
                write("stop", at)


def work(path):
    while True:
        with bellwether.lead(JOBS, metadata={"host": os.environ["HOST"]}, **PACE) as lead:
            write_steps(lead, path)


def share(folder):
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    bellwether.lead_shards(ORDERS, int(os.environ.get("SHARDS", 6)),
                           lambda lead: write_steps(lead, f"{folder}/{ORDERS}-{lead.shard}.journal"),
                           metadata={"host": os.environ["HOST"]}, **PACE)


def shards(count):
    def by_number(lead):
        sys.stdout.write(f"leads {lead.shard} of {lead.shards} with {lead.token}\n")
        if lead.shard == 1:
            raise RuntimeError("the work has failed")
        if lead.shard > 1:
            sys.stdout.write(f"ended {lead.shard} {lead.wait()} {str(lead.may_act()).lower()}\n")
        if lead.shard == 2:
            input()

    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    bellwether.lead_shards("orders", int(count), by_number, forks="FORKS" in os.environ, **PACE)


def owner(shard):
    news = bellwether.owner("orders", int(shard), wait=60)
    print("owner", news.leader, news.metadata["host"])


def obey(lead):
    print("leads", lead.token)
    while (order := input()) == "wait":
        print("ended", lead.wait(), str(lead.may_act()).lower())
    if order == "fail":
        raise RuntimeError("the work has failed")


def lead(election):
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    while True:
        with bellwether.lead(election, priority=7, forks=True, **TIMEOUT, **PACE) as leadership:
            obey(leadership)
            if not leadership.reason:
                return


def once(seconds):
    at = None
    if "AT" in os.environ:
        at = datetime.fromtimestamp(int(os.environ["AT"]), ZoneInfo(os.environ.get("ZONE", "UTC")))
    if "EARLY" in os.environ:
        due = int(time.time() + 1.2)
        print("due", due)
        time.sleep(max(0, due - 0.2 - time.time()))
    past = {"make_up": "MAKE_UP" in os.environ, "again": "AGAIN" in os.environ}
    with bellwether.once("report", per=int(seconds), at=at, **past, **TIMEOUT, **PACE) as job:
        if job:
            print("slot", job.slot)
            obey(job)
    print("ran", "true" if job else "false")


def watch(election):
    print("asked", bellwether.leader(election).leader or "-")
    for news in bellwether.watch(election):
        print("leader", news.leader or "-", news.metadata.get("host", "-"))


MODES = {mode.__name__: mode for mode in (work, lead, once, watch, share, shards, owner)}
MODES[sys.argv[1]](sys.argv[2])
