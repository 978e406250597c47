"""Three voters with a timing of `init --network`, and workers that come and go."""

import re
import sys
import time
from contextlib import ExitStack
from pathlib import Path
from typing import NamedTuple

from .benchmark import OWNERS, ROOT, VOTERS, Site, until
from .mesh import daemon_command, init_local_mesh, worker_command
from .process import Command, Process, run

LEASES_MS = {"cloud": 1100, "patient": 18_000}


class Timing(NamedTuple):
    lease_ms: int
    heartbeat_ms: int


class Fleet(Site):
    """Without `for_workers`, the file of the mesh has no [workers]. A `timing` replaces that of `network`.

    `other_tools` has the program of each host that runs another release.
    """

    def __init__(self, stack: ExitStack, tool: Path, for_workers: bool = True, network: str = "cloud",
                 timing: Timing | None = None, other_tools: dict[str, Path] | None = None) -> None:
        super().__init__(stack)
        self._tool, self.lease_ms = tool, LEASES_MS[network]
        self._other_tools = other_tools or {}
        self._file = init_local_mesh(tool, self.folder, "--network", network)
        if timing:
            self._set_timing(timing)
        if for_workers:
            run(tool, "keygen", "--mesh", self._file, "--workers")
        self.voters = {name: self._start_voter(name) for name in VOTERS}
        self.started = 0  # Workers.

    def start_worker(self) -> tuple[str, Process]:
        """It has a new name."""
        self.started += 1
        name = f"w{self.started}"
        return name, self.start(name, worker_command(self._tool_of(name).parent, self.folder / "workers.toml", name,
                                                     self.folder))

    def until_ready(self, host: str) -> None:
        until(lambda: run(*self.cli("status", host), "--ready", status=None).status == 0, f"{host} is ready")

    def restart_each_voter(self) -> None:
        for name, voter in self.voters.items():
            voter.terminate()
            voter.wait()
            self.voters[name] = self._start_voter(name)
            self.until_ready(name)

    def sleep_out_of_step(self) -> None:
        """The time differs after each start of a worker, so that faults do not keep step with the heartbeats."""
        time.sleep(self.started * 0.037 % 0.5)

    def python_client(self, host: str, script: Path) -> Command:
        """The command of a script that uses the Python package on that host."""
        return ["env", f"BELLWETHER_RUN_DIR={self.run_dir(host)}", f"PYTHONPATH={ROOT}/client/python",
                sys.executable, "-B", script]

    def python_owner(self, host: str, shards: int) -> Command:
        return [*self.python_client(host, OWNERS / "owner.py"), shards]

    def run_dir(self, host: str) -> Path:
        return self.folder / "run/demo" / host

    def cli(self, subcommand: str, host: str) -> Command:
        return [self._tool_of(host), subcommand, "--run-dir", self.run_dir(host)]

    def _set_timing(self, timing: Timing) -> None:
        self.lease_ms = timing.lease_ms
        keys = f'lease = "{timing.lease_ms}ms"\nheartbeat = "{timing.heartbeat_ms}ms"\n'
        others = re.sub(r"(?ms)^\[timing\].*?(?=^\[|\Z)", "", self._file.read_text())
        self._file.write_text(f"{others}\n[timing]\n{keys}")

    def _tool_of(self, host: str) -> Path:
        return self._other_tools.get(host, self._tool)

    def _start_voter(self, name: str) -> Process:
        return self.start(name, daemon_command(self._tool_of(name).parent, self._file, name, self.folder))
