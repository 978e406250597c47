"""Takes one lock again and again through bellwether's package, for compare_locks.py: taker.py THREADS BEGIN END

BEGIN and END are in seconds since 1970. Each thread holds the lock for 5 ms, and adds one to the file `counter`
meanwhile. Prints the wait of each call in microseconds.
"""

import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import bellwether

COUNTER = Path("counter")


def take_turns(begin: float, end: float) -> None:
    time.sleep(max(0, begin - time.time()))
    while (asked := time.time()) < end:
        with bellwether.lock("busy"):
            waited = time.time() - asked
            count = int(COUNTER.read_text())
            time.sleep(0.005)
            with COUNTER.open("r+") as file:
                file.write(str(count + 1))
        os.write(1, f"{waited * 1e6:.0f}\n".encode())


threads = int(sys.argv[1])
with ThreadPoolExecutor(threads) as pool:
    for taker in [pool.submit(take_turns, float(sys.argv[2]), float(sys.argv[3])) for _ in range(threads)]:
        taker.result()
