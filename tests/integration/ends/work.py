"""The work of one cell on two hosts, and the four questions that each cell asks."""

import itertools
import os
import re
import signal
import threading
from typing import NamedTuple

import harness

SHARDS = 4
TRIAL = 10  # Seconds for which a run must last.
MOMENT = 7  # What "at once" may take beside all other cells. It is far below the lease of `patient`.
PATIENCE = 240  # A host that has failed waits for a trial, and then its work must last.
# Starts a program again two seconds after its end, and passes SIGTERM on.
SUPERVISOR = """trap 'kill $!; wait; exit' TERM; while :; do "$@" & wait; sleep 2 & wait; done"""

_starting = threading.Semaphore(3)  # Dozens of programs that start at once would cost the others their leases.


class Step(NamedTuple):
    at: float
    host: str
    shard: int
    token: int
    pid: int


def until(condition, what, seconds=PATIENCE):
    return harness.until(condition, what, seconds, pause=0.5)


class Work:
    """The run ends on `host`, and `other` can take the work."""

    def __init__(self, cell, mesh, programs, folder):
        self.cell, self.mesh = cell, mesh
        self.host, self.other = mesh.hosts
        self.is_set = cell.kind == "set"
        self.answers = {}
        self._programs, self._folder = programs, folder
        self._shards = range(SHARDS if self.is_set else 1)
        self._supervisors = {}
        self._steps = []
        self._journal = (folder / "journal").open("a+b", buffering=0)
        self._unread = b""

    # --- What the stories do ---

    def start(self, host):
        variables = {"ELECTION": self.cell.name, "SHARDS": str(SHARDS * self.is_set), "HOST": host.name,
                     "BELLWETHER_RUN_DIR": str(host.run_dir), **self.cell.end.options}
        command = ["sh", "-c", SUPERVISOR, "sh", *self._programs.command(self.cell.way, variables)]
        self._supervisors[host] = harness.Process(command, self._folder / f"{host}.log", cwd=self._folder,
                                                  env=harness.places.environment() | variables)

    def start_both(self, first, second):
        with _starting:
            self.start(first)
            until(self.steps, "the work runs", harness.PATIENCE)
            self.start(second)

    def stop(self, host):
        self._supervisors.pop(host).stop()

    def kill(self, host, by=signal.SIGKILL):
        for pid in {step.pid for step in self._last_steps() if step.host == host.name}:
            os.kill(pid, by)

    def fault(self, host, name):
        return self._folder / f"{host}.{name}"

    def close(self):
        for supervisor in self._supervisors.values():
            supervisor.close()
        steps = self.steps()
        self._journal.close()
        for shard in self._shards:
            tokens = [step.token for step in steps if step.shard == shard]
            assert tokens == sorted(tokens), f"UNSAFE: shard {shard} has had a step with an old token: {tokens}"

    # --- What they see ---

    def steps(self):
        *lines, self._unread = (self._unread + self._journal.read()).split(b"\n")
        for at, host, *numbers in map(bytes.split, lines):
            self._steps.append(Step(int(at) / 1000, host.decode(), *map(int, numbers)))
        return self._steps

    def _last_steps(self):
        return {step.shard: step for step in self.steps()}.values()

    def share(self, host):
        return sum(step.host == host.name for step in self._last_steps())

    def record(self, host):
        return next((each for each in self.mesh.records[host]() if each["name"] == self.cell.name), {})

    def fails_on(self, host):
        return self.record(host).get("standing") == "fails"

    def is_ready(self, host):
        return host.http(f"/ready/{self.cell.name}").status == 200

    def findings(self):
        """The codes by which the voter blames this work."""
        return {each["code"] for each in self.mesh.findings()
                if each["code"] in ("job_failed", "job_died", "job_froze", "revoke_ignored", "grace_too_short")
                and re.search(rf"\b{self.cell.name}\b", str(each))}

    def evidence(self):
        runs = {}
        for step in self.steps():
            runs.setdefault((step.shard, step.token, step.host), []).append(step.at - self._steps[0].at)
        lines = [f"shard {shard}, token {token}, on {host}: {times[0]:.1f} to {times[-1]:.1f} s"
                 for (shard, token, host), times in runs.items()]
        for host in self.mesh.hosts:
            lines += [f"{host}: {self.record(host)}", host.http(f"/ready/{self.cell.name}").text.strip()]
        for log in self._folder.glob("*.log"):
            lines += [f"{log.name}: {line}" for line in log.read_text().splitlines()[-3:]]
        return "\n".join([f"findings: {self.findings()}", *lines])

    # --- The four questions ---

    def ask_where(self, since):
        """Waits until each shard has worked where the table says."""
        hosts = {host.name for host in ([self.other] if self.cell.end.moves else self.mesh.hosts)}
        until(lambda: {step.shard for step in self.steps() if step.at > since and step.host in hosts}
              == set(self._shards), f"all work runs on {hosts}", 4 * self.mesh.lease + harness.PATIENCE)
        self.answers["where"] = sorted({step.host for step in self._last_steps()})

    def ask_rest(self, since, besides=0):
        """The longest time between two steps of a shard. `besides` are seconds in which no host could work."""
        rest = max(after.at - before.at for shard in self._shards
                   for before, after in itertools.pairwise(step for step in self.steps() if step.shard == shard)
                   if after.at > since)
        self.answers["rest"] = f"{rest:.1f} s"
        least, most = (leases * self.mesh.lease for leases in self.cell.leases_of_rest)
        assert rest >= 0.8 * least - 1, f"UNSAFE: the work rested for {rest:.1f} s, and not until its last deadline"
        assert rest <= most + besides + MOMENT, f"the work rested for {rest:.1f} s"

    def ask_status(self):
        if codes := set(self.cell.end.findings):
            until(lambda: self.findings() & codes, f"the status has {codes}", MOMENT)
        else:
            harness.holds(lambda: not self.findings() and not self.fails_on(self.host), "no failure is reported", 3,
                          pause=0.5)
        self.answers["status"] = sorted(self.findings())

    def ask_ready(self, within=2):
        """The answer of a daemon may be a second old."""
        wanted = self.cell.end.ready.startswith("yes")
        until(lambda: self.is_ready(self.host) == wanted, f"the readiness of {self.host} is {wanted}", within)
        self.answers["ready"] = wanted
