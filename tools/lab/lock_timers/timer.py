"""The program for Python. tools/compare_clients.py describes it."""

import sys
import time
from concurrent.futures import ThreadPoolExecutor

import bellwether

callers, first, count = map(int, sys.argv[1:])
locks = 0


def call() -> None:
    global locks
    while locks < first + count:
        with bellwether.lock("timed"):
            locks += 1
            if locks in (first, first + count):
                print(time.monotonic_ns() // 1000, time.process_time_ns() // 1000, flush=True)


with ThreadPoolExecutor(callers) as pool:
    for caller in [pool.submit(call) for _ in range(callers)]:
        caller.result()
