"""Asks the daemon of this host for a lock with a new name at a fixed rate: lock_names.py RATE SECONDS

Each call waits for up to 4 s, and asks again after a refusal as the packages do. Prints "limited" at the first refusal,
and in the end the number of locks that were granted.
"""

import asyncio
import json
import os
import sys
import time

SOCKET = os.environ["BELLWETHER_RUN_DIR"] + "/http.sock"
LONGEST_WAIT = 4
is_limited = False


async def post(target: str) -> tuple[asyncio.StreamReader, asyncio.StreamWriter]:
    reader, writer = await asyncio.open_unix_connection(SOCKET)
    writer.write(f"POST {target} HTTP/1.0\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n".encode())
    return reader, writer


async def try_once(name: str) -> bool:
    global is_limited
    stream, writer = await post(f"/lead/{name}?lock=1")
    try:
        async for line in stream:
            heard = json.loads(line) if line.startswith(b"{") else {}
            if heard.get("event") == "granted":
                answer, second = await post(f"/lead/{name}/stopped?token={heard['token']}&status=0")
                await answer.read()
                second.close()
                return True
            if heard.get("reason") == "limit" and not is_limited:
                is_limited = True
                print("limited", flush=True)
    finally:
        writer.close()
    return False


async def take(name: str) -> bool:
    began = time.monotonic()
    while not await try_once(name):
        await asyncio.sleep(min(max((time.monotonic() - began) / 2, 0.2), 2))
    return True


async def main(rate: int, seconds: int) -> None:
    began, calls = time.monotonic(), []
    for number in range(rate * seconds):
        await asyncio.sleep(began + number / rate - time.monotonic())
        calls.append(asyncio.create_task(asyncio.wait_for(take(f"order-{os.getpid()}-{number}"), LONGEST_WAIT)))
    print(sum(result is True for result in await asyncio.gather(*calls, return_exceptions=True)))


if __name__ == "__main__":
    asyncio.run(main(int(sys.argv[1]), int(sys.argv[2])))
