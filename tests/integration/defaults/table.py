"""The rows, the cells, and the limits that the manual states. __init__.py has the shapes, and ends.py the ends."""

from typing import NamedTuple

from integration.combined.table import INTERRUPTS, Sentence
from integration.waiting.ways import PACKAGES

KINDS = ("voter", "worker")
PLAIN = ("service", "shard", "job", "lock")
# The shape `brief` is `beside`, but its step is not made slow.
ROWS = {
    "stall": PLAIN,
    "freeze": PLAIN,
    "blocks": PLAIN,
    "drain": ("service", "shard", "brief", "beside", "inner", "flush"),
    "stop": (*PLAIN, "inner"),
    "restart": ("service", "job", "lock"),
    "sigterm": ("service", "job", "flush"),
    "outage": ("service", "job", "lock"),
}


class Cell(NamedTuple):
    way: str
    shape: str
    end: str
    kind: str

    @property
    def name(self):
        """That of its election."""
        return "_".join(self)

    @property
    def is_service(self):
        """A shard counts as a service."""
        return self.shape not in ("job", "lock")


CELLS = [Cell(way, shape, end, kind) for end, shapes in ROWS.items() for kind in KINDS for shape in shapes
         for way in PACKAGES]

UNASKED = ("Work in Go, Java and C++ often watches only its context, interrupt or stop token. So that must come as "
           "soon as the process wakes, since a frozen service may have a successor, and it cannot be taken back")

LIMITS = [
    Sentence(r".*_(service|shard)_freeze_.*", "beside", "docs/limits.md",
             "A process that freezes, as in a long GC pause, after it has checked its deadline may act too late"),
    Sentence(r"(Python|asyncio)_(service|shard)_blocks_.*", "beside moves", "docs/packages.md",
             "| a service or a shard | It fails over after `session_timeout` at the latest",
             language="No thread of Python runs while a call holds the GIL, so the process looks frozen"),
    Sentence(r"Go_(service|shard)_stall_.*", "", "docs/packages.md", "| Go | A service moves.",
             sometimes="moves", language=UNASKED),
    Sentence(r"Java_(service|shard)_stall_.*", "", "docs/packages.md", "| Java | As in Go |",
             sometimes="cut moves", language=UNASKED),
    Sentence(r"Cpp_(service|shard)_stall_.*", "", "docs/packages.md", "| C++ | A service may move, after its step.",
             sometimes="moves", language=UNASKED),
    Sentence(r"Node_beside_drain_.*", "beside", "client/node/README.md",
             "For longer steps side by side, use `Promise.allSettled()`, because `Promise.all()` leaves them running.",
             language="`Promise.all()` rejects at the first abort, and the package sees only that outer promise"),
    Sentence(r"Java_(service|shard|inner)_(stop|restart)_.*", "cut", "client/java/README.md",
             "The default of 8 s ends without that warning, and leaves the work 10 s more.", language=INTERRUPTS),
    Sentence(r"Java_(service|flush)_sigterm_.*", "cut", "client/java/README.md",
             "8 s, but 0.5 s at SIGTERM or `close()`", language=INTERRUPTS),
    Sentence(r"Java_job_stop_.*", "jobs", "docs/maintenance.md",
             "A job that returns after the signal is recorded as interrupted",
             language="Only in Java does `mayAct()` stay true during the grace of a job, which so gets to its end"),
    Sentence(r"Java_lock_stop_.*", "cut", "docs/locks.md", "A lock has no grace by default", language=INTERRUPTS),
]
