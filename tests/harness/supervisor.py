"""Leaves no process and no file behind, however the tests end."""

import ctypes
import os
import re
import shutil
import signal
import sys
import tempfile
import time
from contextlib import suppress
from pathlib import Path

from .process import living_processes
from .systemd import remove_cgroups

_PR_SET_CHILD_SUBREAPER = 36
_ENDINGS = {signal.SIGTERM, signal.SIGINT, signal.SIGHUP}


def supervise() -> None:
    """Returns in a child process. The parent adopts all orphans, cleans up after the child, and exits as it did."""
    unblocked = signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGCHLD, *_ENDINGS})
    folder = tempfile.mkdtemp(prefix="bellwether-", dir=_plain_folder())
    os.chmod(folder, 0o755)  # Some tests run commands as another user.
    os.umask(0o022)
    ctypes.CDLL(None).prctl(_PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    if (child := os.fork()) == 0:
        tempfile.tempdir = os.environ["TMPDIR"] = folder
        signal.pthread_sigmask(signal.SIG_SETMASK, unblocked)
        return
    status = _wait_for(child)
    _kill_descendants()
    remove_cgroups(Path(folder))
    if os.environ.get("BELLWETHER_KEEP"):
        print(f"the files are in {folder}")
    else:
        shutil.rmtree(folder)
    sys.exit(status if status >= 0 else 128 - status)


def _plain_folder() -> str:
    """TMPDIR, if a socket fits below it, a shell needs no quotes for it, and programs may run in it."""
    for folder in (tempfile.gettempdir(), "/tmp", "/var/tmp", "/dev/shm"):
        is_plain = re.fullmatch(r"/[\w/.-]{,24}", folder, re.ASCII) and os.access(folder, os.W_OK)
        if is_plain and not os.statvfs(folder).f_flag & os.ST_NOEXEC:
            return folder
    sys.exit("the tests need a folder with a short name in which programs may run: set TMPDIR to one")


def _reap() -> dict[int, int]:
    """The exit status of each child that has ended."""
    ended = {}
    with suppress(ChildProcessError):
        while (found := os.waitpid(-1, os.WNOHANG))[0]:
            ended[found[0]] = os.waitstatus_to_exitcode(found[1])
    return ended


def _wait_for(child: int) -> int:
    while (received := signal.sigwait({signal.SIGCHLD, *_ENDINGS})) == signal.SIGCHLD:
        if child in (ended := _reap()):
            return ended[child]
    return -received


def _kill_descendants() -> None:
    """One generation at a time: the children of a killed process become ours."""
    while children := [each.pid for each in living_processes() if each.parent == os.getpid()]:
        for pid in children:
            os.kill(pid, signal.SIGKILL)
        time.sleep(0.2)  # For the guardian of `bellwether run`, which removes its cgroup.
    _reap()
