"""Hosts with another time of day."""

import functools
import os
import tempfile
import time
from pathlib import Path

from .places import need, need_preloading
from .process import run

# A zone in which it is noon, so that no test meets the end of a day.
OFFSET = 12 - time.gmtime().tm_hour
NOON = {"TZ": f"ZZZ{-OFFSET}"}


@functools.cache
def _library() -> Path:
    need("cc")
    library = Path(tempfile.mkdtemp(prefix="")) / "clock.so"
    run("cc", "-shared", "-fPIC", "-o", library, Path(__file__).with_suffix(".c"))
    return library


def clock_ahead(seconds: int) -> dict[str, str]:
    """The variables for a daemon or command whose time of day is ahead by so much."""
    need_preloading()
    return {"LD_PRELOAD": str(_library()), "CLOCK_AHEAD": str(seconds),
            "ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "") + ":verify_asan_link_order=0"}
