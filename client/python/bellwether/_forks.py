"""Keeps the connection of a lock or a job out of forked children.

A daemon in another container cannot see this process, and learns of its death only by the end of that connection.
"""

from __future__ import annotations

import contextlib
import os
import socket
import threading
import weakref

_unshared: weakref.WeakSet[socket.socket] = weakref.WeakSet()
_forking = threading.RLock()  # No fork may come between the making of a socket and its entry in the set.


def unshared_socket(family: int) -> socket.socket:
    with _forking:
        made = socket.socket(family)
        _unshared.add(made)
    return made


def _drop_in_child() -> None:
    """Replaces each descriptor, because gevent puts a close() off until its loop runs."""
    _forking.release()
    for each in _unshared:
        with contextlib.suppress(OSError), open(os.devnull, "rb") as nothing:  # The socket may be closed already.
            os.dup2(nothing.fileno(), each.fileno(), inheritable=False)


if hasattr(os, "register_at_fork"):  # Windows has no fork().
    os.register_at_fork(before=_forking.acquire, after_in_parent=_forking.release, after_in_child=_drop_in_child)
