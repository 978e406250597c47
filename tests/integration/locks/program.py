"""The program for Python, with threads or with the argument `asyncio`. __init__.py describes it."""

import asyncio
import contextlib
import os
import queue
import sys
import threading
import time

import bellwether

KINDS = {bellwether.Timeout: "timeout", bellwether.Interrupted: "interrupted", bellwether.Stopped: "cancelled",
         KeyboardInterrupt: "cancelled", asyncio.CancelledError: "cancelled", bellwether.Error: "refused",
         LookupError: "error"}
orders, cancels = {}, {}
exits = queue.SimpleQueue()
stopping = bellwether.stop_at_signals() if "GRACEFUL" in os.environ else None


def say(call, event):
    os.write(1, f"{call} {time.time_ns() // 10**6} {event}\n".encode())


@contextlib.contextmanager
def asking(call):
    say(call, "asks")
    try:
        yield
    except tuple(KINDS) as error:
        word = next(word for kind, word in KINDS.items() if isinstance(error, kind))
        say(call, f"gives {word} ({error.reason}) {error}" if word == "timeout" else f"gives {word} {error}")
    else:
        say(call, f"gives result result of {call}")


@contextlib.contextmanager
def working(call, held):
    say(call, f"begins {held.token}")
    try:
        yield
    finally:
        say(call, "ends")


def next_order(call, held):
    """Returns "wait" while there is nothing to do."""
    order = orders.get(call, "wait")
    if order == "hang":
        return "wait"
    while order == "block" and not os.path.exists(os.environ["GATE"]):
        time.sleep(0.05)
    if order not in ("sleep", "regret", "block") and not held.may_act():
        say(call, "told")
        return "return"
    if order == "fail":
        raise LookupError(f"error of {call}")
    if order == "exit":
        sys.exit(3)
    return order


def wake(call, order):
    say(call, "told")
    if order == "regret":
        raise LookupError(f"error of {call}")


def lock(call, name, **options):
    stop = threading.Event()
    cancels[call] = stop.set
    with asking(call), bellwether.lock(name, stop=stopping or stop, **options) as held, working(call, held):
        order = "wait"
        while order == "wait":
            if stop.wait(0.05):  # As Ctrl-C does in the main thread.
                raise KeyboardInterrupt
            order = next_order(call, held)
        if order == "nest":
            lock(f"{call}-inner", name, timeout=0.5)
        if order in ("sleep", "regret") and held.wait():
            wake(call, order)


def lock_or_exit(call, name, options):
    try:
        lock(call, name, **options)
    except SystemExit as error:
        exits.put(error)


async def lock_async(call, name, **options):
    task = asyncio.current_task()
    cancels[call] = lambda: task.get_loop().call_soon_threadsafe(task.cancel)
    with asking(call):
        async with bellwether.lock(name, stop=stopping, **options) as held:
            with working(call, held):
                order = "wait"
                while order == "wait":
                    await asyncio.sleep(0.05)
                    order = next_order(call, held)
                if order == "nest":
                    await lock_async(f"{call}-inner", name, timeout=0.5)
                if order in ("sleep", "regret") and await held.ended():
                    wake(call, order)


def read(loop):
    for call, order, *words in map(str.split, sys.stdin):
        if order == "cancel":
            cancels[call]()
        elif order != "lock":
            orders[call] = order
        else:
            options = {key: int(value) / 1000 if key in ("timeout", "stuck_after") else True
                       for key, value in (word.split("=") for word in words[1:])}
            if loop:
                asyncio.run_coroutine_threadsafe(lock_async(call, words[0], **options), loop)
            else:
                threading.Thread(target=lock_or_exit, args=(call, words[0], options), daemon=True).start()
    exits.put(SystemExit())
    if loop:
        loop.call_soon_threadsafe(loop.stop)


loop = asyncio.new_event_loop() if sys.argv[1:] == ["asyncio"] else None
threading.Thread(target=read, args=(loop,), daemon=True).start()
if loop:
    loop.run_forever()
raise exits.get()
