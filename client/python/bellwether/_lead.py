"""Leads through the daemon of this host."""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextlib
import json
import logging
import os
import socket
import threading
import time
from collections.abc import Mapping
from pathlib import Path
from types import TracebackType
from typing import Any
from urllib.parse import quote, urlencode

from bellwether._node import Error, Folder, ask, find, lines

RETRY_AFTER = 0.2  # Seconds.
FINAL = {"node_stands", "observer", "forbidden", "exists", "bad_request"}  # Another attempt would not help.

log = logging.getLogger("bellwether")


def lead(election: str, *, metadata: Mapping[str, object] | None = None, priority: int | None = None,
         forks: bool = False, run_dir: Folder = None) -> Lead:
    """Leads while the `with` block runs; entering it waits until this process leads.

    All hosts see `metadata` meanwhile. `priority` can only lower that of the node. Set `forks` if child processes do
    the work: if this process dies, the next one then waits until the last deadline has passed.
    """
    wishes = {"forks": int(forks)} if priority is None else {"forks": int(forks), "priority": priority}
    return Lead(f"/lead/{quote(election, safe='')}", urlencode(wishes), json.dumps(dict(metadata or {})), run_dir)


class Lead:
    """The leadership of this process. Any thread may ask it; it serves one `with` block.

    Only the end of the block tells the node that the work has stopped, and then another process may begin at once. So
    leave the block only when all threads and processes that work for it have stopped. If an exception ends the block,
    that is not sure: a cancelled task may have left a thread behind, for example. Then the node is told nothing, and
    the next process begins when the last deadline has passed or this process has ended.
    """

    def __init__(self, path: str, wishes: str, metadata: str, run_dir: Folder) -> None:
        self.token = 0
        self._path = path
        self._wishes = wishes
        self._metadata = metadata
        self._run_dir = run_dir
        self._node = Path()
        self._pid = 0
        self._secret = ""
        self._stream: socket.socket | None = None
        self._last_token = 0  # The node may grant another one after the deadline of the first has passed.
        self._valid_until_ns = 0
        self._must_stop = False
        self._is_over = threading.Event()
        self._leads: concurrent.futures.Future[None] = concurrent.futures.Future()

    def may_act(self) -> bool:
        """Ask this right before each act. It takes about a microsecond and asks no other process."""
        return not self._must_stop and self.seconds_left() > 0

    def seconds_left(self) -> float:
        """How long an act that has begun may go on. The node moves the deadline on while it can."""
        if self._is_over.is_set() or os.getpid() != self._pid:  # The node does not watch a child made by fork().
            return 0.0
        valid_until_ns = self._valid_until_ns  # Before the clock: a pause between the two must not lead to a late yes.
        return max(0, valid_until_ns - _now_ns()) / 1e9

    def __enter__(self) -> Lead:
        self._start()
        try:
            self._leads.result()
        except BaseException:
            self._leave(has_stopped=True)
            raise
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: TracebackType | None) -> None:
        self._leave(has_stopped=kind is None)

    async def __aenter__(self) -> Lead:
        self._start()
        try:
            await asyncio.wrap_future(self._leads)
        except BaseException:
            await self._leave_aside(has_stopped=True)
            raise
        return self

    async def __aexit__(self, kind: type[BaseException] | None, error: BaseException | None,
                        trace: TracebackType | None) -> None:
        await self._leave_aside(has_stopped=kind is None)

    def _start(self) -> None:
        if self._pid:
            raise Error("this leadership is over: call bellwether.lead() for each `with`")
        self._pid = os.getpid()
        self._leads.set_running_or_notify_cancel()  # So that a cancelled task does not cancel it.
        threading.Thread(target=self._stand, name="bellwether", daemon=True).start()

    def _leave(self, has_stopped: bool) -> None:
        if os.getpid() != self._pid:
            return  # A child made by fork() left the block. The parent may still work in it.
        self._is_over.set()
        stream = self._stream
        if stream is None:
            return
        try:
            if has_stopped and self._last_token:
                proof = urlencode({"token": self._last_token, "secret": self._secret})
                ask(self._node, "POST", f"{self._path}/stopped?{proof}", timeout=2)[0].close()
        except OSError:
            pass  # The node then waits until the deadline has passed.
        finally:
            with contextlib.suppress(OSError):
                stream.shutdown(socket.SHUT_RDWR)  # Not just close(): children may have the descriptor, too.

    async def _leave_aside(self, has_stopped: bool) -> None:
        leaving = asyncio.get_running_loop().run_in_executor(None, self._leave, has_stopped)
        await asyncio.shield(leaving)  # If the task is cancelled now, the node must still hear of it.

    # The thread that reads the stream. It never says that the work has stopped, because it cannot know.

    def _stand(self) -> None:
        said = ""
        while not self._is_over.is_set():
            try:
                self._take_part()
                why = "the session has ended"
            except OSError as error:
                why = str(error)
            except Exception as error:
                if not self._leads.done():
                    self._leads.set_exception(error)
                return
            if self._leads.done():
                return  # The deadline stays valid, even if the daemon has died.
            if why != said and not self._is_over.is_set():
                log.warning("waiting to lead: %s", why)
                said = why
            self._is_over.wait(RETRY_AFTER)

    def _take_part(self) -> None:
        self._node = find(self._run_dir)
        stream, response = ask(self._node, "POST", f"{self._path}?{self._wishes}", self._metadata)
        with stream, response:
            self._stream = stream
            try:
                if self._is_over.is_set():
                    return  # _leave() may not have seen the stream. Otherwise it ends it, after its last word.
                for line in lines(response):
                    if not self._hear(json.loads(line)):
                        break
            finally:
                self._stream = None

    def _hear(self, heard: dict[str, Any]) -> bool:
        """Returns whether to go on."""
        event, token = heard["event"], heard.get("token", 0)
        if event == "joined":
            self._secret = heard.get("secret", "")
        elif event == "granted":
            self._last_token = token
            if not self._leads.done():
                self.token = token
        if event in ("granted", "extended") and token == self.token:
            self._extend(heard["clock_ns"], heard["valid_until_ns"])
        elif event == "revoke" and token == self.token:
            if not self._leads.done():
                return False  # It came too late to begin. Stand again.
            self._must_stop = True
        elif event == "lost":
            self._valid_until_ns = 0
            raise Error(heard["text"]) if heard["reason"] in FINAL else ConnectionError(heard["text"])
        return True

    def _extend(self, clock_ns: int, valid_until_ns: int) -> None:
        if _now_ns() < clock_ns:
            raise Error("the clock of the daemon is ahead of that of this process, so its deadlines mean nothing here: "
                        "run both on one kernel and in one time namespace")
        self._valid_until_ns = valid_until_ns
        if _now_ns() < valid_until_ns and not self._leads.done():
            self._leads.set_result(None)


def _now_ns() -> int:
    return time.clock_gettime_ns(time.CLOCK_BOOTTIME)
