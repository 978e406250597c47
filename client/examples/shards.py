#!/usr/bin/python3
"""Prints when this host begins and ends the work of each shard. Run it on every host.

Usage: shards.py ELECTION COUNT

It needs the package for Python. Each line has the time of day, `start` or `stop`, the shard and its token.
"""

import asyncio
import contextlib
import signal
import sys
import time

import bellwether


async def work(lead: bellwether.Shard) -> None:
    if lead.may_act():
        print(f"{time.time():.3f} start {lead.shard} {lead.token}", flush=True)
        reason = await lead.ended()
        print(f"{time.time():.3f} stop {lead.shard} {lead.token} {reason}", flush=True)


async def main(election: str, count: int) -> None:
    shards = asyncio.create_task(bellwether.lead_shards_async(election, count, work))
    stop = asyncio.Event()
    for number in signal.SIGTERM, signal.SIGINT:
        asyncio.get_running_loop().add_signal_handler(number, stop.set)
    await asyncio.wait([shards, asyncio.create_task(stop.wait())], return_when=asyncio.FIRST_COMPLETED)
    shards.cancel()  # Only once: the call now waits for the work, and a second cancellation would end that wait.
    with contextlib.suppress(asyncio.CancelledError):
        await shards


if __name__ == "__main__":
    if len(sys.argv) != 3 or not sys.argv[2].isdigit():
        sys.exit(__doc__)
    try:
        asyncio.run(main(sys.argv[1], int(sys.argv[2])))
    except bellwether.Error as error:
        sys.exit(f"shards.py: {error}")
