"""Where the programs are. A test that lacks one is skipped, with the reason."""

import functools
import os
import shutil
import sys
import tempfile
from pathlib import Path
from unittest import SkipTest

ROOT = Path(__file__).resolve().parents[2]
# ctest sets BELLWETHER_BIN to the programs of its build, and `tests/run.py --programs` outranks that.
BIN = Path(os.getenv("BELLWETHER_PROGRAMS") or os.getenv("BELLWETHER_BIN") or ROOT / "build/dev/bin").resolve()
# The archive has no libraries, so those of the build also serve its programs.
LIBRARIES = Path(os.getenv("BELLWETHER_BIN") or ROOT / "build/dev/bin").resolve().parent
# Two commits: the minor release before the last one, which plays a daemon that is too old, and the last release.
RELEASES = (ROOT / "tests/support/releases.txt").read_text().split()
PYTHON = sys.executable
QUARANTINE_MS = "BELLWETHER_QUARANTINE_MS"
sys.path.append(str(ROOT / "tools"))


def environment(programs: Path = BIN) -> dict[str, str]:
    """Finds these programs and the Python package, but no daemon or proxy of the user who runs the tests."""
    kept = {name: value for name, value in os.environ.items()
            if not name.startswith(("BELLWETHER", "NOTIFY_SOCKET")) and not name.lower().endswith("_proxy")}
    return kept | {"PATH": f"{programs}:{os.environ['PATH']}:/usr/sbin:/sbin",
                   "PYTHONPATH": str(ROOT / "client/python"), "PYTHONDONTWRITEBYTECODE": "1"}


def release(name: str) -> Path:
    """The folder with the programs of an earlier release."""
    folder = os.environ.get("BELLWETHER_RELEASES")
    if not folder or not Path(folder, name).exists():
        raise SkipTest(f"BELLWETHER_RELEASES names no folder with release {name}")
    programs = Path(folder, name, "bin").resolve()
    assert (programs / "bellwetherd").exists(), f"{programs} has no bellwetherd"
    return programs


@functools.cache
def plain(path: Path) -> Path:
    """Another name of a file or folder of the checkout, which needs no quotes in a command, a crontab or a unit."""
    link = Path(tempfile.mkdtemp(prefix=""), "link")
    link.parent.chmod(0o755)
    link.symlink_to(path)
    return link


@functools.cache
def can_shorten_quarantine(programs: Path) -> bool:
    """Only a build with crash points can."""
    return QUARANTINE_MS.encode() in (programs / "bellwetherd").read_bytes()


def need(*programs: str) -> None:
    for program in programs:
        if shutil.which(program, path=environment()["PATH"]) is None:
            raise SkipTest(f"{program} is not installed")


def need_preloading() -> None:
    if b"/ld-linux" not in (BIN / "bellwetherd").read_bytes()[:4096]:
        raise SkipTest("static programs ignore LD_PRELOAD, with which it sets their clock")


def need_root(purpose: str) -> None:
    if os.geteuid() != 0:
        raise SkipTest(f"it needs root {purpose}")
