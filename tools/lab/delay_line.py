"""Usage: delay_line.py DEVICE SECONDS. Returns each packet of a TUN device after that time, for kernels without netem.

The time varies by a fifth up and down. Packets between two hosts keep their order.
"""

import fcntl
import heapq
import os
import random
import select
import struct
import sys
import time

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000
ADDRESSES = slice(12, 20)  # Source and destination in an IPv4 header.


def delay(device: str, seconds: float) -> None:
    tun = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(tun, TUNSETIFF, struct.pack("16sH22x", device.encode(), IFF_TUN | IFF_NO_PI))
    queue: list[tuple[float, bytes]] = []
    last_due: dict[bytes, float] = {}
    while True:
        if select.select([tun], [], [], max(0, queue[0][0] - time.monotonic()) if queue else None)[0]:
            packet = os.read(tun, 1 << 16)
            way = packet[ADDRESSES]
            last_due[way] = max(time.monotonic() + seconds * random.uniform(0.8, 1.2), last_due.get(way, 0) + 1e-6)
            heapq.heappush(queue, (last_due[way], packet))
        while queue and queue[0][0] <= time.monotonic():
            os.write(tun, heapq.heappop(queue)[1])


if __name__ == "__main__":
    delay(sys.argv[1], float(sys.argv[2]))
