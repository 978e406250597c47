"""The program for Python, with threads or with the argument `asyncio`. __init__.py describes it."""

import asyncio
import contextlib
import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime

import bellwether

HOST, ELECTION, SHAPE = os.environ["HOST"], os.environ["ELECTION"], os.environ["SHAPE"]
INNER, SIBLING = f"{ELECTION}_lock", f"{ELECTION}_sibling"
PLANNED = datetime.fromtimestamp(int(os.environ["PLANNED"]))
TIMEOUT = 1.5  # It is short, because a hand-over waits it out.
stop = bellwether.stop_at_signals()
OUTER = {"stop": stop, "grace": 20}


def note(event):
    os.write(1, f"{time.time_ns() // 10**6} {HOST} {event}\n".encode())


def step():
    note("begins")
    time.sleep(1)
    while not os.path.exists("finish"):
        time.sleep(0.2)
    note("ends")


def fail_if_told():
    if os.path.exists(f"{HOST}.fails"):
        raise OSError("the sibling has failed")


# --- With threads ---

def ask(lead):
    with bellwether.lock(INNER, timeout=TIMEOUT, stop=stop) as held:
        if held.may_act() and lead.may_act():
            step()


def insist(lead):
    """Asks for the lock until the step has run, or the work must stop."""
    while lead.may_act():
        with contextlib.suppress(bellwether.Timeout):
            return ask(lead)


def locked_step(lead):
    with contextlib.suppress(bellwether.Interrupted, bellwether.Stopped):
        insist(lead)


def steps(lead):
    while lead.may_act():
        locked_step(lead)


def late(lead):
    while lead.may_act():
        step()
        with contextlib.suppress(bellwether.Timeout, bellwether.Interrupted, bellwether.Stopped):
            ask(lead)


def failing(lead):
    while lead.may_act():
        fail_if_told()
        lead.wait(0.2)


def hold(name, work):
    with contextlib.suppress(bellwether.Interrupted, bellwether.Stopped), bellwether.lock(name, **OUTER) as held:
        if held.may_act():
            work(held)


def job():
    try:
        with bellwether.once(ELECTION, per="1d", at=PLANNED, **OUTER) as run:
            insist(run) if run else hold(INNER, lambda _: step())
    except bellwether.Interrupted as error:
        print(error, file=sys.stderr)


def loop():
    while not stop.is_set():
        hold(ELECTION, lambda _: step())


def siblings():
    with ThreadPoolExecutor() as threads:
        service = threads.submit(bellwether.lead_service, ELECTION, steps, **OUTER)
        try:
            bellwether.lead_service(SIBLING, failing, **OUTER)
        finally:
            stop.set()
            service.result()


def main():
    {
        "service": lambda: bellwether.lead_service(ELECTION, steps, **OUTER),
        "shard": lambda: bellwether.lead_shards(ELECTION, 1, steps, **OUTER),
        "job": job,
        "late": lambda: bellwether.lead_service(ELECTION, late, **OUTER),
        "nested": lambda: hold(ELECTION, locked_step),
        "loop": loop,
        "siblings": siblings,
    }[SHAPE]()


# --- With asyncio ---

async def step_async(_=None):
    await asyncio.to_thread(step)


async def ask_async(lead):
    async with bellwether.lock(INNER, timeout=TIMEOUT, stop=stop) as held:
        if held.may_act() and lead.may_act():
            await step_async()


async def insist_async(lead):
    while lead.may_act():
        with contextlib.suppress(bellwether.Timeout):
            return await ask_async(lead)


async def locked_step_async(lead):
    with contextlib.suppress(bellwether.Interrupted, bellwether.Stopped):
        await insist_async(lead)


async def steps_async(lead):
    while lead.may_act():
        await locked_step_async(lead)


async def late_async(lead):
    while lead.may_act():
        await step_async()
        with contextlib.suppress(bellwether.Timeout, bellwether.Interrupted, bellwether.Stopped):
            await ask_async(lead)


async def failing_async(lead):
    while lead.may_act():
        fail_if_told()
        await asyncio.sleep(0.2)


async def hold_async(name, work):
    with contextlib.suppress(bellwether.Interrupted, bellwether.Stopped):
        async with bellwether.lock(name, **OUTER) as held:
            if held.may_act():
                await work(held)


async def job_async():
    try:
        async with bellwether.once(ELECTION, per="1d", at=PLANNED, **OUTER) as run:
            await (insist_async(run) if run else hold_async(INNER, step_async))
    except bellwether.Interrupted as error:
        print(error, file=sys.stderr)


async def loop_async():
    while not stop.is_set():
        await hold_async(ELECTION, step_async)


async def siblings_async():
    async with asyncio.TaskGroup() as group:
        group.create_task(bellwether.lead_service_async(ELECTION, steps_async, **OUTER))
        group.create_task(bellwether.lead_service_async(SIBLING, failing_async, **OUTER))


async def consume():
    await asyncio.to_thread(note, "begins")  # That leaves an idle thread, as each look-up of a name does.
    try:
        await asyncio.Event().wait()
    finally:
        note("ends")


async def cancels(lead):
    task = asyncio.create_task(consume())
    await lead.ended()
    task.cancel()
    await task


async def main_async():
    shapes = {
        "service": lambda: bellwether.lead_service_async(ELECTION, steps_async, **OUTER),
        "shard": lambda: bellwether.lead_shards_async(ELECTION, 1, steps_async, **OUTER),
        "job": job_async,
        "late": lambda: bellwether.lead_service_async(ELECTION, late_async, **OUTER),
        "nested": lambda: hold_async(ELECTION, locked_step_async),
        "loop": loop_async,
        "siblings": siblings_async,
        "cancels": lambda: bellwether.lead_service_async(ELECTION, cancels, **OUTER),
    }
    await shapes[SHAPE]()


if __name__ == "__main__":
    asyncio.run(main_async()) if sys.argv[1:] == ["asyncio"] else main()
    if SHAPE in ("job", "nested"):
        stop.wait()  # As a scheduler or a server would.
