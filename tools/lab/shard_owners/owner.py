"""Owns shards through bellwether's package, for the scripts that compare shards: owner.py COUNT

Prints "+SHARD" when it gets a shard, and "-SHARD" when it loses one, each with the monotonic time. More shards than
fit into one set are split into several.
"""

import asyncio
import math
import os
import sys
import time
from functools import partial

import bellwether

MOST_PER_SET = 256


async def own(first: int, lead: bellwether.Shard) -> None:
    os.write(1, f"+{first + lead.shard} {time.monotonic()}\n".encode())
    await lead.ended()
    os.write(1, f"-{first + lead.shard} {time.monotonic()}\n".encode())


async def main(count: int) -> None:
    per_set = math.ceil(count / math.ceil(count / MOST_PER_SET))
    await asyncio.gather(*(
        bellwether.lead_shards_async(f"from{first}", min(per_set, count - first), partial(own, first))
        for first in range(0, count, per_set)))


asyncio.run(main(int(sys.argv[1])))
