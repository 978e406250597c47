"""Ports that no other script or test uses, also if those of several checkouts run at once.

A process owns a port while it holds the abstract Unix socket that is named after it. The tests in C++ do the same.
"""

import random
import socket
from contextlib import ExitStack

PORTS = range(10000, 30000)  # Below those that the kernel gives to outgoing connections.
_owned = ExitStack()


def free_port(count: int = 1) -> int:
    """The first of `count` consecutive ports, which belong to this process until it ends."""
    for first in random.SystemRandom().sample(PORTS[:-count], 1000):
        with ExitStack() as claims:
            try:
                for port in range(first, first + count):
                    claims.enter_context(socket.socket(socket.AF_UNIX)).bind(f"\0bellwether-test-port-{port}")
                    with socket.socket() as probe:
                        probe.bind(("", port))
            except OSError:
                continue
            _owned.push(claims.pop_all())
            return first
    raise OSError(f"found no {count} free ports in {PORTS}")
