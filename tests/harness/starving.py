"""Cgroups in which processes get little processor time, or none. A test is skipped on a host without them."""

import os
import tempfile
from contextlib import suppress
from pathlib import Path
from unittest import SkipTest

from .process import Word, run
from .systemd import new_cgroup


def _controller(name: str) -> Path | None:
    """A new cgroup of version 1, below that of this process."""
    mounts = run("findmnt", "--noheadings", "--types", "cgroup", "--options", name, "--output", "TARGET", status=None)
    for line in Path("/proc/self/cgroup").read_text().splitlines():
        _, names, own = line.split(":", 2)
        if name in names.split(",") and mounts.out and os.access(parent := mounts.out.split()[0] + own, os.W_OK):
            cgroup = Path(tempfile.mkdtemp(prefix="bellwether-", dir=parent))
            Path(tempfile.gettempdir(), f"{cgroup.name}.cgroup").symlink_to(cgroup)
            return cgroup
    return None


def wired_groups(guardian: int) -> int:
    """How many process groups the kernel would kill. Of its armed files, the first has one and each other has three."""
    armed = 0
    for file in Path(f"/proc/{guardian}/fdinfo").iterdir():
        with suppress(OSError):  # It was closed meanwhile.
            armed += bool(int(file.read_text().partition("flags:")[2].split()[0], 8) & os.O_ASYNC)
    return (armed + 2) // 3 if armed % 3 == 1 else 0


class Cgroup:
    def __init__(self, path: Path) -> None:
        self.path = path
        self.enter: list[Word] = ["sh", "-c", 'echo $$ >"$0/cgroup.procs" && exec "$@"', path]

    def write(self, file: str, value: object) -> None:
        (self.path / file).write_text(str(value))


class Freezer(Cgroup):
    def __init__(self) -> None:
        super().__init__(new_cgroup())

    def freeze(self, frozen: bool = True) -> None:
        self.write("cgroup.freeze", int(frozen))


class Trap(Cgroup):
    """A process in it cannot die, like one that waits for a disk. Only the freezer of version 1 does that."""

    def __init__(self) -> None:
        if not (path := _controller("freezer")):
            raise SkipTest("it needs the freezer of cgroups version 1")
        super().__init__(path)

    def hold(self, pid: int) -> None:
        self.write("cgroup.procs", pid)
        self.write("freezer.state", "FROZEN")

    def release(self) -> None:
        self.write("freezer.state", "THAWED")


class CpuLimit(Cgroup):
    def __init__(self) -> None:
        super().__init__(_controller("cpu") or new_cgroup())
        if not any((self.path / file).exists() for file in ("cpu.max", "cpu.cfs_quota_us")):
            raise SkipTest("it needs a cgroup with the controller cpu")

    def limit(self, millicores: int | None) -> None:
        if (self.path / "cpu.max").exists():
            self.write("cpu.max", f"{100 * millicores if millicores else 'max'} 100000")
        else:
            self.write("cpu.cfs_quota_us", 100 * millicores if millicores else -1)
