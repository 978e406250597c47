"""The program for Python, with threads or with the argument `asyncio`. __init__.py describes it."""

import asyncio
import contextlib
import os
import signal
import sys
import threading
import time

import bellwether

HOST, ELECTION, SHARDS = os.environ["HOST"], os.environ["ELECTION"], int(os.environ["SHARDS"])
OPTIONS = {name.lower(): int(os.environ[name]) for name in ("STUCK_AFTER", "FORKS", "RELEASE_ON_ERROR")
           if name in os.environ}
CAUGHT = [OSError] if "CATCHES" in os.environ else []
STEPS, START_TAKES, STOP_TAKES = (int(os.environ.get(name, 0)) for name in ("STEPS", "START_TAKES", "STOP_TAKES"))


def has(fault: str) -> bool:
    with contextlib.suppress(FileNotFoundError):
        os.unlink(f"{HOST}.{fault}-once")
        return True
    return os.path.exists(f"{HOST}.{fault}")


def step(lead):
    with open("journal", "a") as journal:
        journal.write(f"{time.time_ns() // 10**6} {HOST} {getattr(lead, 'shard', 0)} {lead.token} {os.getpid()}\n")


def pauses(lead):
    """Does the work, and yields the seconds to sleep between its steps."""
    if has("hangs"):
        step(lead)
        yield 3600
    yield START_TAKES
    steps = 0
    while lead.may_act():
        if has("fails"):
            raise OSError("the work has failed")
        if has("exits"):
            sys.exit(143)
        step(lead)
        yield 0.25
        if (steps := steps + 1) == STEPS:
            return
    yield STOP_TAKES
    if has("fails-at-stop"):
        raise OSError("the stop has failed")


def work(lead):
    for pause in pauses(lead):
        time.sleep(pause)


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    if SHARDS:
        return bellwether.lead_shards(ELECTION, SHARDS, work, **OPTIONS)
    while True:
        with contextlib.suppress(*CAUGHT), bellwether.lead(ELECTION, **OPTIONS) as lead:
            work(lead)
        time.sleep(0.5)


async def work_async(lead):
    for pause in pauses(lead):
        await asyncio.sleep(pause)


async def main_async():
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, asyncio.current_task().cancel)
    if SHARDS:
        return await bellwether.lead_shards_async(ELECTION, SHARDS, work_async, **OPTIONS)
    while True:
        with contextlib.suppress(*CAUGHT):
            async with bellwether.lead(ELECTION, **OPTIONS) as lead:
                await work_async(lead)
        await asyncio.sleep(0.5)


threading.Thread(target=threading.Event().wait, daemon=True).start()  # As a server for metrics would.
with contextlib.suppress(asyncio.CancelledError):
    asyncio.run(main_async()) if sys.argv[1:] == ["asyncio"] else main()
