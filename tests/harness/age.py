"""Makes a mesh old in seconds: scheduled jobs with a full past, a full history, and many released names."""

import json
import socket
import sqlite3
import time
from collections.abc import Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from typing import Any, TextIO

import msgpack

from .mesh import Mesh
from .node import Node
from .waiting import PATIENCE, now, until

JOBS = [f"job{number}" for number in range(30)]  # Each has run once an hour, up to the last hour.
PAST_RUNS = 333  # Of each job. A node keeps 10,000 in all.
FULL_HISTORY = 5250
HOUR = 3600
_ENDED, _REASON_SESSION_ENDED, _CAUSE_SESSION_ENDED = 4, 9, 8  # As they are stored.


def make_old(mesh: Mesh, names: int = 300) -> dict[str, int]:
    """Restarts the voters with such a past, which takes a lease. Returns the released names with their tokens."""
    mesh.stop(mesh)
    first = (int(time.time()) // HOUR - PAST_RUNS) * HOUR
    runs = [(job, first + run * HOUR, run + 1) for run in range(PAST_RUNS) for job in JOBS]
    voters = [node.number for node in mesh]
    for node in mesh:
        write_runs(node, runs, HOUR)
        _write_history(node, runs[-(FULL_HISTORY // len(voters)):], voters)
    mesh.start(mesh, "--tokens-above", _token(PAST_RUNS))
    for node in mesh:
        node.until_ready()  # To poll the whole status would slow the nodes down while they compare their records.
    return use_names(next(iter(mesh)), [f"deploy-{number}" for number in range(names)])


def write_runs(node: Node, runs: Iterable[tuple[str, int, int]], period: int, worker: str = "") -> None:
    """Adds successful runs to the records of a stopped daemon. Each run is a job, its slot and its term."""
    host = 65535 if worker else 1
    with closing(sqlite3.connect(node.state_dir / "jobs.sqlite3")) as file, file:
        file.execute("CREATE TABLE IF NOT EXISTS records (node INTEGER, incarnation INTEGER, number INTEGER, "
                     "record BLOB NOT NULL, PRIMARY KEY (node, incarnation, number)) WITHOUT ROWID")
        for number, (job, slot, term) in enumerate(runs, 1):
            claim = [host, period, number]  # No real incarnation is as low as a period.
            record = [job, *claim, slot, period, 0, _token(term), _ENDED, slot, 0, 0, 0, "", "", worker, slot]
            file.execute("INSERT INTO records VALUES (?, ?, ?, ?)", (*claim, msgpack.packb([record])))


def use_names(node: Node, names: Sequence[str]) -> dict[str, int]:
    """Takes and releases each name once. Returns their tokens. A node with too many fresh names refuses for a lease."""
    def use(name: str) -> int:
        return int(until(lambda: lead_once(node, name, "priority=1").get("token"), f"{node} leads {name}"))

    with ThreadPoolExecutor(16) as pool:
        return dict(zip(names, pool.map(use, names)))


def lead_once(node: Node, name: str, query: str) -> dict[str, Any]:
    """Leads, and ends with a success at once. Over HTTP, which is much quicker than a start of `run`.

    Returns all fields that the daemon has sent: `token` after a grant, and `reason` after a refusal.
    """
    said: dict[str, Any] = {"asked_ns": now()}
    with _post(node, f"/lead/{name}?{query}") as stream:
        for line in stream:
            assert now() < said["asked_ns"] + PATIENCE * 1e9, f"{node} does not get {name}: {said}"
            said |= json.loads(line) if line.startswith("{") else {}
            if said.get("event") == "granted":
                said["granted_ns"] = now()
                with _post(node, f"/lead/{name}/stopped?status=0&token={said['token']}&secret={said['secret']}") as end:
                    end.read()
                break
    return said


def _post(node: Node, path: str) -> TextIO:
    with socket.socket(socket.AF_UNIX) as connection:  # It stays open until its file is closed, too.
        connection.connect(str(node.run_dir / "http.sock"))
        connection.settimeout(PATIENCE)
        connection.sendall(f"POST {path} HTTP/1.0\r\nContent-Length: 0\r\n\r\n".encode())
        return connection.makefile()


def _token(term: int) -> int:
    return 1000 * term + 1


def _write_history(node: Node, runs: Sequence[tuple[str, int, int]], voters: list[int]) -> None:
    """The accounts have only the fields of the first version that kept a history."""
    with closing(sqlite3.connect(node.state_dir / "history.sqlite3")) as file, file:
        for position, (job, slot, term) in enumerate(runs, 1):
            account = [job, 1, term - 1, 1, _token(term), 1000 * slot, _REASON_SESSION_ENDED, _CAUSE_SESSION_ENDED,
                       0, 0, "", [], 0, 0, 0, []]
            file.executemany("INSERT INTO account(node, election, previous_term, position, account) "
                             "VALUES (?, ?, ?, ?, ?)",
                             [(voter, job, term - 1, position, msgpack.packb([account])) for voter in voters])
