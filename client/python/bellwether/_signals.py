"""Turns SIGTERM and SIGINT into an event. No other file of this package sets a signal handler."""

from __future__ import annotations

import asyncio
import contextlib
import math
import os
import signal
import threading

from bellwether import _platform, _threads
from bellwether._node import Error
from bellwether._outcome import SIGNALS


def stop_at_signals() -> threading.Event:
    """Returns an event that SIGTERM and SIGINT set, however many arrive. It fits each `stop=` of this package.

    Call it in the main thread. A further call returns the same event. A forked child gets the earlier handlers back.

    Raises Error if the program already has another handler of SIGTERM. Under a server that handles the signals, let
    the shutdown of that server set an event of your own.
    """
    present = signal.getsignal(signal.SIGTERM)
    if isinstance(present, _Handler):
        return present.stop
    if present not in (signal.SIG_DFL, signal.SIG_IGN):
        raise Error("this program already has a handler of SIGTERM, which stop_at_signals() would replace: pass an "
                    "event of your own as `stop`, and let the shutdown of the program or its server set that event")
    if threading.current_thread() is not threading.main_thread():
        raise Error("only the main thread can handle signals: call stop_at_signals() there, and pass its event on")
    stop = _LockFreeEvent()
    for number in SIGNALS:
        signal.signal(number, _Handler(stop, number))
    return stop


class StopWitness:
    """Tells whether the work that begins now, in this thread, may later have obeyed an order to stop."""

    def __init__(self, stop: threading.Event | asyncio.Event | None) -> None:
        self._stop = stop
        self._since = _platform.now()
        self._is_in_main_thread = threading.current_thread() is threading.main_thread()

    def may_have_obeyed(self) -> bool:
        """The work can look at the event of stop_at_signals() even if its call did not get that event."""
        handler = signal.getsignal(signal.SIGTERM)
        return self._may_have_seen(self._stop) or isinstance(handler, _Handler) and self._may_have_seen(handler.stop)

    def _may_have_seen(self, stop: threading.Event | asyncio.Event | None) -> bool:
        """A main thread that does not do the work may only wait for its end. Other events do not show who looks."""
        if isinstance(stop, _LockFreeEvent):
            return stop.seen_aside_at >= self._since or self._is_in_main_thread and stop.seen_by_main_at >= self._since
        return stop is not None and stop.is_set()


class _LockFreeEvent(threading.Event):
    """An event that a signal handler may set.

    The set() of a plain Event takes a lock. A handler that interrupts the holder of that lock, which can be the handler
    of an earlier signal, waits for ever. This set() only releases a lock, which never blocks.
    """

    seen_by_main_at = seen_aside_at = -math.inf  # When the program last found it set, in its main or another thread.

    def __init__(self) -> None:
        super().__init__()
        self._gate = threading.Lock()  # It is locked until set(). Each waiter opens it again for the next one.
        self.clear()

    def is_set(self) -> bool:
        if not self._is_set:
            return False
        if (thread := threading.current_thread()) is threading.main_thread():
            self.seen_by_main_at = _platform.now()
        elif thread.name != _threads.NAME:
            self.seen_aside_at = _platform.now()
        return True

    def set(self) -> None:
        self._is_set = True
        self._open_gate()

    def clear(self) -> None:
        self._is_set = False
        self._gate.acquire(blocking=False)

    def wait(self, timeout: float | None = None) -> bool:
        _threads.wait(self._pass_gate, timeout)
        return self.is_set()

    def _pass_gate(self, seconds: float | None) -> bool:
        if not self._is_set and self._gate.acquire(timeout=-1 if seconds is None else max(seconds, 0)) and self._is_set:
            self._open_gate()
        return self._is_set

    def _open_gate(self) -> None:
        with contextlib.suppress(RuntimeError):  # It is open already.
            self._gate.release()


class _Handler:
    """Handles one signal, and remembers the handler that it has replaced."""

    def __init__(self, stop: _LockFreeEvent, number: int) -> None:
        self.stop = stop
        self.earlier = signal.getsignal(number) or signal.SIG_DFL  # Python cannot restore a handler that C has set.

    def __call__(self, *_: object) -> None:
        self.stop.set()


class _Fork(threading.local):
    """Gives a forked child the earlier handlers back. With ours, it would ignore SIGTERM.

    The signals are blocked meanwhile, because Python drops a signal that reaches the child before its first line.
    """

    blocked: frozenset[signal.Signals] = frozenset()

    def block(self) -> None:
        if ours := frozenset(number for number in SIGNALS if isinstance(signal.getsignal(number), _Handler)):
            self.blocked = ours.difference(signal.pthread_sigmask(signal.SIG_BLOCK, ours))

    def unblock(self) -> None:
        if blocked := self.blocked:
            self.blocked = frozenset()
            signal.pthread_sigmask(signal.SIG_UNBLOCK, blocked)

    def restore(self) -> None:
        for number in SIGNALS:
            if isinstance(handler := signal.getsignal(number), _Handler):
                signal.signal(number, handler.earlier)
        self.unblock()


if hasattr(os, "register_at_fork"):  # Windows has no fork().
    _fork = _Fork()
    os.register_at_fork(before=_fork.block, after_in_parent=_fork.unblock, after_in_child=_fork.restore)
