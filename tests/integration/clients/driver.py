"""Uses the Python package as tests/integration/clients_test.py asks."""

import os
import signal
import sys
import time
from datetime import datetime
from zoneinfo import ZoneInfo

import bellwether

TIMEOUT = {"timeout": float(os.environ["TIMEOUT"])} if "TIMEOUT" in os.environ else {}
STUCK = {"stuck_after": float(os.environ["STUCK_AFTER"])} if "STUCK_AFTER" in os.environ else {}


def write_steps(lead, path):
    with open(path, "ab", buffering=0) as journal:
        word = "start"
        while (at := time.clock_gettime_ns(time.CLOCK_BOOTTIME)) and lead.may_act():
            journal.write(f"{word} {at} {lead.token} {os.getpid()} {os.environ['HOST']}\n".encode())
            word = "work"
            while os.path.exists(f"{path}.hangs-on-{os.environ['HOST']}"):
                time.sleep(0.05)
            if os.path.exists(f"{path}.fails"):
                raise RuntimeError("the work has failed")
            lead.wait(0.05)


def work(path):
    while True:
        with bellwether.lead("jobs", metadata={"host": os.environ["HOST"]}, **STUCK) as lead:
            write_steps(lead, path)


def share(folder):
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    bellwether.lead_shards("orders", int(os.environ.get("SHARDS", 6)),
                           lambda lead: write_steps(lead, f"{folder}/orders-{lead.shard}.journal"),
                           metadata={"host": os.environ["HOST"]}, **STUCK)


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
    bellwether.lead_shards("orders", int(count), by_number, forks="FORKS" in os.environ, **STUCK)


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
    while True:
        with bellwether.lead(election, priority=7, forks=True, **TIMEOUT, **STUCK) as leadership:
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
    with bellwether.once("report", per=int(seconds), at=at, **TIMEOUT, **STUCK) as job:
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
