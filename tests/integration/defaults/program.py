"""The program for Python, with threads or with the argument `asyncio`. __init__.py describes it."""

import asyncio
import ctypes
import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import bellwether

HOST, ELECTION, SHAPE = os.environ["HOST"], os.environ["ELECTION"], os.environ["SHAPE"]
stop = bellwether.stop_at_signals()


def note(event):
    os.write(1, f"{time.time_ns() // 10**6} {HOST} {event}\n".encode())


def step():
    note("begins")
    time.sleep(0.4)
    if os.path.exists("blocks"):
        os.remove("blocks")
        ctypes.PyDLL(None).sleep(int(os.environ["BLOCKS"]))  # It holds the GIL, as many calls into C do.
    while os.path.exists("slow"):
        time.sleep(0.1)
    note("ends")


def is_chosen(shard):
    Path(f"{HOST}.{shard}").touch()
    return os.path.exists(f"chosen.{shard}")


def is_whole():
    if os.path.exists("done"):
        Path(f"{HOST}.whole").touch()
    return os.path.exists(f"{HOST}.whole")


# --- With threads ---

def steps(lead):
    while lead.may_act():
        step()


def shard(lead):
    while lead.may_act():
        step() if is_chosen(lead.shard) else time.sleep(0.2)


def until_done(context):
    with context as held:
        while held.may_act() and not stop.is_set():
            step()
            if is_whole():
                return


def beside(lead):
    with ThreadPoolExecutor() as threads:
        threads.submit(steps, lead).result()


def inner(lead):
    with ThreadPoolExecutor() as threads:
        threads.submit(steps, lead)
        lead.wait()
        with bellwether.lock(f"{ELECTION}_lock", timeout=3):
            Path("locked").touch()


def flush(lead):
    steps(lead)
    raise OSError("disk full")


def main():
    if SHAPE == "job":
        until_done(bellwether.once(ELECTION, per="1d", stop=stop))
    elif SHAPE == "lock":
        until_done(bellwether.lock(ELECTION, stop=stop))
    elif SHAPE == "shard":
        bellwether.lead_shards(ELECTION, 3, shard, stop=stop)
    else:
        work = {"service": steps, "beside": beside, "inner": inner, "flush": flush}[SHAPE]
        bellwether.lead_service(ELECTION, work, stop=stop)


# --- With asyncio ---

async def steps_async(lead):
    while lead.may_act():
        await asyncio.to_thread(step)


async def shard_async(lead):
    while lead.may_act():
        await (asyncio.to_thread(step) if is_chosen(lead.shard) else asyncio.sleep(0.2))


async def until_done_async(context):
    async with context as held:
        while held.may_act() and not stop.is_set():
            await asyncio.to_thread(step)
            if is_whole():
                return


async def beside_async(lead):
    await asyncio.gather(steps_async(lead), lead.ended())


async def inner_async(lead):
    async def last_write():
        await lead.ended()
        async with bellwether.lock(f"{ELECTION}_lock", timeout=3):
            Path("locked").touch()

    await asyncio.gather(steps_async(lead), last_write())


async def flush_async(lead):
    await steps_async(lead)
    raise OSError("disk full")


async def main_async():
    if SHAPE == "job":
        await until_done_async(bellwether.once(ELECTION, per="1d", stop=stop))
    elif SHAPE == "lock":
        await until_done_async(bellwether.lock(ELECTION, stop=stop))
    elif SHAPE == "shard":
        await bellwether.lead_shards_async(ELECTION, 3, shard_async, stop=stop)
    else:
        work = {"service": steps_async, "beside": beside_async, "inner": inner_async, "flush": flush_async}[SHAPE]
        await bellwether.lead_service_async(ELECTION, work, stop=stop)


if __name__ == "__main__":
    asyncio.run(main_async()) if sys.argv[1:] == ["asyncio"] else main()
