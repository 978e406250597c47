"""Owns shards through bellwether's package, for tools/compare_shards.py: owner.py COUNT

Prints "+SHARD" when it gets a shard, and "-SHARD" when it loses one.
"""

import asyncio
import sys
from functools import partial

import bellwether

PER_SET = 240


async def own(first: int, lead: bellwether.Shard) -> None:
    print(f"+{first + lead.shard}", flush=True)
    await lead.ended()
    print(f"-{first + lead.shard}", flush=True)


async def main(count: int) -> None:
    await asyncio.gather(*(
        bellwether.lead_shards_async(f"from{first}", min(PER_SET, count - first), partial(own, first))
        for first in range(0, count, PER_SET)))


asyncio.run(main(int(sys.argv[1])))
