"""The program for Python, with threads or with the argument `asyncio`. __init__.py describes it."""

import asyncio
import contextvars
import os
import sys
import threading
import time

import bellwether

ELECTION, SHAPE = os.environ["ELECTION"], os.environ["SHAPE"]
tasks = set()


def say(word):
    os.write(1, f"{word}\n".encode())


def serve(number):
    while True:
        with bellwether.lock(f"{ELECTION}_order{number}"):
            say("holds")
            while time.sleep(0.1) or not os.path.exists("go"):
                pass
            with bellwether.lock(f"{ELECTION}_ledger"):
                say("books")


def visit(page):
    with bellwether.lock(f"{ELECTION}_page{page % 8}"):
        say("visits")
        time.sleep(0.2)
        threading.Thread(target=contextvars.copy_context().run, args=[visit, page + 1]).start()
        time.sleep(0.4)


def pair_lock(kind):
    timeout = os.environ.get("TIMEOUT")
    return bellwether.lock(f"{ELECTION}_{os.environ[kind]}", timeout=timeout and float(timeout))


def take_pair():
    with pair_lock("OUTER"):
        say("holds")
        while time.sleep(0.1) or not os.path.exists("go"):
            pass
        try:
            with pair_lock("INNER"):
                say("books")
        except bellwether.Timeout as timeout:
            say(f"{timeout.reason}: {timeout}")


def main():
    if SHAPE == "job":
        with bellwether.once(f"{ELECTION}_job", per="1d") as job:
            return job and say("books")
    if SHAPE == "pair":
        return take_pair()
    if SHAPE == "chain":
        visit(0)
    else:
        for number in range(4):
            threading.Thread(target=serve, args=[number]).start()
    threading.Event().wait()


async def book():
    async with bellwether.lock(f"{ELECTION}_ledger"):
        say("books")


async def serve_async(number):
    while True:
        async with bellwether.lock(f"{ELECTION}_order{number}"):
            say("holds")
            while await asyncio.sleep(0.1) or not os.path.exists("go"):
                pass
            await asyncio.gather(book())  # In a task of its own.


async def visit_async(page):
    async with bellwether.lock(f"{ELECTION}_page{page % 8}"):
        say("visits")
        await asyncio.sleep(0.2)
        tasks.add(asyncio.create_task(visit_async(page + 1)))
        await asyncio.sleep(0.4)


async def take_pair_async():
    async with pair_lock("OUTER"):
        say("holds")
        while await asyncio.sleep(0.1) or not os.path.exists("go"):
            pass
        try:
            async with pair_lock("INNER"):
                say("books")
        except bellwether.Timeout as timeout:
            say(f"{timeout.reason}: {timeout}")


async def main_async():
    if SHAPE == "job":
        async with bellwether.once(f"{ELECTION}_job", per="1d") as job:
            return job and say("books")
    if SHAPE == "pair":
        return await take_pair_async()
    await (visit_async(0) if SHAPE == "chain" else asyncio.gather(*map(serve_async, range(4))))
    await asyncio.Event().wait()


if __name__ == "__main__":
    asyncio.run(main_async()) if sys.argv[1:] == ["asyncio"] else main()
