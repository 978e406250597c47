"""The program for Python: with threads and `stop=`, or with the argument `asyncio` and a cancellation.

With the argument `http`, it uses no package. __init__.py describes it. The event loop is blocked from
SIGUSR1 until it reads a line.
"""

import asyncio
import contextlib
import json
import os
import signal
import socket
import sys
import threading
import time

import bellwether

ELECTION, KIND, LOOP = os.environ["ELECTION"], os.environ["KIND"], "LOOP" in os.environ
TIMEOUT = float(os.environ["TIMEOUT"]) if "TIMEOUT" in os.environ else None


def say(text):
    os.write(1, f"{text}\n".encode())


def call(**options):
    if KIND == "job":
        return bellwether.once(ELECTION, per="1d", timeout=TIMEOUT, **options)
    return bellwether.lead(ELECTION, timeout=TIMEOUT, **options)


def ask(**options):
    """Returns whether the call has timed out."""
    try:
        with call(**options) as lead:
            if lead:
                say("begins")
    except bellwether.Timeout as error:
        say(f"timeout: {error}")
        return True
    return False


def main():
    while KIND == "server":
        threading.Thread(target=ask, daemon=True).start()
        time.sleep(0.2)
    stop = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stop.set())
    if KIND == "set":
        return bellwether.lead_shards(ELECTION, 1, lambda _: say("begins"), stop=stop)
    with contextlib.suppress(bellwether.Stopped):
        while ask(stop=stop) and LOOP:
            pass


async def work(_):
    say("begins")


async def main_async():
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, asyncio.current_task().cancel)
    asyncio.get_running_loop().add_signal_handler(signal.SIGUSR1, lambda: say("blocks") or input())
    if KIND == "set":
        return await bellwether.lead_shards_async(ELECTION, 1, work)
    while True:
        try:
            async with call() as lead:
                return lead and await work(lead)
        except bellwether.Timeout as error:
            say(f"timeout: {error}")
            if not LOOP:
                return


def post(target):
    """Yields the lines of the answer. The daemon sends one every second."""
    with socket.socket(socket.AF_UNIX) as connection:
        connection.connect(os.environ["BELLWETHER_RUN_DIR"] + "/http.sock")
        connection.sendall(f"POST /lead/{target} HTTP/1.0\r\n\r\n".encode())
        with connection.makefile() as lines:
            yield from (json.loads(line) for line in lines if line.startswith("{"))


def ask_over_http():
    """Returns whether the call has timed out. It then reports `unused`, but at SIGTERM it only closes."""
    with contextlib.closing(post(ELECTION + {"service": "", "job": "?once_per=1d", "set": "?shards=1"}[KIND])) as lines:
        secret, cause = next(lines)["secret"], ""

        def give_up(*_):  # Before the stream is closed.
            next(post(f"{ELECTION}/stopped?unused=1&secret={secret}"))
            raise TimeoutError

        signal.signal(signal.SIGALRM, give_up)
        try:
            signal.setitimer(signal.ITIMER_REAL, TIMEOUT or 0)
            for line in lines:
                cause = line.get("text", cause)
                if line["event"] in ("granted", "lost"):
                    break
            signal.setitimer(signal.ITIMER_REAL, 0)
        except TimeoutError:
            say(f"timeout: {cause}")
            return True
        if line["event"] == "granted":
            say("begins")
            next(post(f"{ELECTION}/stopped?token={line['token']}&status=0&secret={secret}"))
        return False


def main_http():
    while ask_over_http() and LOOP:
        pass


with contextlib.suppress(asyncio.CancelledError):
    {"": main, "asyncio": lambda: asyncio.run(main_async()), "http": main_http}["".join(sys.argv[1:])]()
