"""Uses the Python package as tests/integration/clients_test.py asks."""

import os
import sys
import time

import bellwether

TIMEOUT = {"timeout": float(os.environ["TIMEOUT"])} if "TIMEOUT" in os.environ else {}


def work(path):
    with open(path, "ab", buffering=0) as journal:
        while True:
            with bellwether.lead("jobs", metadata={"host": os.environ["HOST"]}) as lead:
                word = "start"
                while (at := time.clock_gettime_ns(time.CLOCK_BOOTTIME)) and lead.may_act():
                    journal.write(f"{word} {at} {lead.token} {os.getpid()} {os.environ['HOST']}\n".encode())
                    word = "work"
                    lead.wait(0.05)


def obey(lead):
    print("leads", lead.token)
    while (order := input()) == "wait":
        print("ended", lead.wait(), str(lead.may_act()).lower())
    if order == "fail":
        raise RuntimeError("the work has failed")


def lead(election):
    while True:
        with bellwether.lead(election, priority=7, forks=True, **TIMEOUT) as leadership:
            obey(leadership)
            if not leadership.reason:
                return


def once(seconds):
    with bellwether.once("report", per=int(seconds), **TIMEOUT) as job:
        if job:
            print("slot", job.slot)
            obey(job)
    print("ran", "true" if job else "false")


def watch(election):
    print("asked", bellwether.leader(election).leader or "-")
    for news in bellwether.watch(election):
        print("leader", news.leader or "-", news.metadata.get("host", "-"))


{"work": work, "lead": lead, "once": once, "watch": watch}[sys.argv[1]](sys.argv[2])
