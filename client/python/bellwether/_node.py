"""Finds the daemon of this host."""

from __future__ import annotations

import os
import socket
import stat
import sys
from pathlib import Path
from typing import Union

from bellwether import _platform

Folder = Union[str, "os.PathLike[str]", None]

USER = os.geteuid() if _platform.IS_LINUX else -1
SYSTEM_BASE = Path("/run/bellwether")
MESHES = Path(f"/tmp/bellwether-mesh-{USER}")  # Where tools/mesh.sh runs its nodes.
DEV = Path(f"/tmp/bellwether-dev-{USER}")  # Where `bellwetherd --dev` runs.
SIGNS_OF_REAL_MESH = [Path("/etc/bellwether/mesh.toml"), Path("/etc/bellwether.toml"),
                      Path(f"/tmp/bellwether-{USER}"), Path(f"/run/user/{USER}/bellwether")]
SOCKET = "http.sock"
DEEPEST = 4  # A limit in case that a large folder is searched.


class Error(Exception):
    """A retry cannot help. The text says what would be right."""


class Timeout(Error, TimeoutError):
    """The wait for the leadership took longer than `timeout`. The text has the cause, if something is wrong.

    `reason` is the cause at the end of the wait, as a word. It is a reason of the daemon, such as "held", "paused",
    "drained" or "no_majority"; or "limit", or "no_daemon". It is empty if no cause is known. "held" does not say that
    the holder gets the work done.
    """

    reason: str = ""


class Stopped(Error):
    """The event `stop` was set before this process led."""


class Interrupted(Error):
    """The leadership ended while a job ran or a lock was held. The work may be complete, and no host repeats it."""


def find(run_dir: Folder) -> Path:
    """Returns the socket of the one node that fits, by the same rules as the command `bellwether`.

    Raises an Error if several fit, and an OSError if there is none yet.
    """
    given = run_dir or os.environ.get("BELLWETHER_RUN_DIR")
    if not _platform.IS_LINUX:
        return _find_fake(given)
    bases = [Path(given)] if given else _default_bases()
    closed: list[str] = []
    nodes = [node for base in bases for node in _nodes_below(base, closed)]
    if not given and not nodes and not closed:
        nodes = [node for base in _trial_bases() if _is_ours(base) for node in _nodes_below(base, closed)]
    if not given and len(nodes) > 1:
        nodes = [node for node in nodes if _answers(node)]  # A killed daemon leaves its folder behind.
    if len(nodes) == 1:
        return nodes[0] / SOCKET
    if nodes:
        names = ", ".join(f"{node.parent.name}/{node.name}" for node in nodes)
        raise Error(f"several nodes are on this host: {names}; choose one, for example with run_dir={str(nodes[0])!r} "
                    "or with BELLWETHER_RUN_DIR in the environment")
    if closed:
        raise PermissionError(f"this user may not open {closed[0]}: run the program as the user of the daemon or as a "
                              "member of its group")
    places = " or ".join(map(str, bases))
    raise FileNotFoundError(f"no daemon has run at or below {places}: start bellwetherd, or name its run directory "
                            "with run_dir= or with BELLWETHER_RUN_DIR in the environment")


def _find_fake(given: Folder) -> Path:
    if given and Path(given, _platform.PORT_FILE).exists():
        return Path(given, _platform.PORT_FILE)
    raise Error(f"bellwether needs Linux, and this is {sys.platform}: run the program in a container beside "
                "bellwetherd, or test it with bellwether.testing.FakeNode")


def _default_bases() -> list[Path]:
    if os.geteuid() == 0:
        return [SYSTEM_BASE]
    runtime = os.environ.get("XDG_RUNTIME_DIR", "")
    if runtime.startswith("/"):
        return [Path(runtime, "bellwether"), SYSTEM_BASE]
    own = Path(f"/tmp/bellwether-{os.geteuid()}")
    return [own, SYSTEM_BASE] if _is_ours(own) else [SYSTEM_BASE]


def _trial_bases() -> list[Path]:
    """The node of --dev always leads, so it must not take the place of a real daemon that is down."""
    return [MESHES] if any(map(_may_exist, _default_bases() + SIGNS_OF_REAL_MESH)) else [MESHES, DEV]


def _may_exist(path: Path) -> bool:
    try:
        path.stat()
    except OSError as error:
        return not isinstance(error, FileNotFoundError)
    return True


def _nodes_below(base: Path, closed: list[str]) -> list[Path]:
    base = Path(os.path.abspath(base))  # So that the last part is the name of the node.

    def note(error: OSError) -> None:
        if isinstance(error, PermissionError):
            closed.append(str(error.filename))

    nodes = []
    for folder, below, _ in os.walk(base, onerror=note):
        here = Path(folder)
        if (here / SOCKET).is_socket():
            nodes.append(here)
            below.clear()
        elif len(here.relative_to(base).parts) == DEEPEST:
            below.clear()
    return sorted(nodes)


def _is_ours(folder: Path) -> bool:
    """Any user can make a folder in /tmp."""
    try:
        found = folder.lstat()
    except OSError:
        return False
    return stat.S_ISDIR(found.st_mode) and found.st_uid == os.geteuid()


def _answers(node: Path) -> bool:
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(1)
        return connection.connect_ex(str(node / SOCKET)) == 0
