#!/usr/bin/python3
"""Prints when this host begins and ends the work of each shard. Run it on every host.

Usage: shards.py ELECTION COUNT

It needs the package for Python. Each line has the time of day, `start` or `stop`, the shard and its token.
"""

import asyncio
import sys
import time

import bellwether


async def work(lead: bellwether.Shard) -> None:
    if lead.may_act():
        print(f"{time.time():.3f} start {lead.shard} {lead.token}", flush=True)
        reason = await lead.ended()
        print(f"{time.time():.3f} stop {lead.shard} {lead.token} {reason}", flush=True)


if __name__ == "__main__":
    if len(sys.argv) != 3 or not sys.argv[2].isdigit():
        sys.exit(__doc__)
    stop = bellwether.stop_at_signals()
    try:
        asyncio.run(bellwether.lead_shards_async(sys.argv[1], int(sys.argv[2]), work, stop=stop))
    except bellwether.Error as error:
        sys.exit(f"shards.py: {error}")
