"""Programs in which one call fails for lack of memory."""

import functools
import mmap
import struct
import tempfile
from pathlib import Path
from unittest import SkipTest

from .places import BIN, need, need_preloading
from .process import run

_PLAN = struct.Struct("5q" + 5 * "32s")  # As in memory.c.


@functools.cache
def _library() -> Path:
    need("cc")
    need_preloading()
    if any(mark in (BIN / "bellwetherd").read_bytes() for mark in (b"__asan_init", b"__tsan_init")):
        raise SkipTest("the sanitizer has a malloc of its own")
    library = Path(tempfile.mkdtemp(prefix="")) / "memory.so"
    run("cc", "-shared", "-fPIC", "-o", library, Path(__file__).with_suffix(".c"))
    return library


class Memory:
    """Governs the programs that are started with `env`."""

    def __init__(self) -> None:
        file = Path(tempfile.mkdtemp(prefix="")) / "plan"
        self.env = {"LD_PRELOAD": str(_library()), "MEMORY_PLAN": str(file)}
        file.write_bytes(bytes(_PLAN.size))
        with file.open("r+b") as opened:
            self._plan = mmap.mmap(opened.fileno(), _PLAN.size)

    def fail(self, number: int = 1, call: str = "malloc", *, pid: int = 0, least: int = 0, library: str = "",
             thread: str = "", after: str = "", before: str = "") -> None:
        """Of the calls that fit, the one with this number fails.

        call:    "malloc", "send", "setenv", or "later part" of a ZeroMQ message
        least:   the bytes that it asks for
        library: a part of the name of the library that makes the call
        after:   the count begins when a frame with this word is received, or a path with it is opened
        before:  the count ends when this word is sent
        thread:  "main", "reader" for the one that has met `after`, or the beginning of its name
        """
        self.relax()
        self._plan[:] = _PLAN.pack(0, 0, 0, pid, least, *map(str.encode, (call, library, thread, after, before)))
        struct.pack_into("q", self._plan, 0, number)

    def relax(self) -> None:
        struct.pack_into("q", self._plan, 0, 0)

    def has_failed(self) -> bool:
        return bool(_PLAN.unpack(self._plan[:])[1])
