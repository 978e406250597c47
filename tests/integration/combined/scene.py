"""The two programs of one cell, and what they have recorded."""

import math
import threading
import time
from pathlib import Path
from typing import NamedTuple

import harness
from integration.ends import ways


class Programs(ways.Programs):
    sources, java_class = Path(__file__).resolve().parent, "Combiner"


class Step(NamedTuple):
    host: str
    begin: float
    end: float | None  # None while it runs.
    is_cut: bool


class Scene:
    """The end meets the program on the host `a`, and the same program waits on `b`. Times are those of time.time()."""

    def __init__(self, cell, programs, folder):
        self.cell, self.folder = cell, folder
        self.processes = {}
        self.exits = {}  # When the program of each host has ended.
        self.ended_at = None  # When the end was ordered.
        self.refusals = []  # What the commands of the end have said, if they failed.
        self._command = programs.command(cell.way, {})
        self._planned = str(int(time.time()))  # With it, midnight cannot fall between the two calls of a job.
        self._record = folder / "record"
        self._record.touch()

    def start(self, host, **more):
        variables = {"ELECTION": self.cell.name, "SHAPE": self.cell.shape, "PLANNED": self._planned, "HOST": host.name,
                     "BELLWETHER_RUN_DIR": str(host.run_dir), "PYTHONPATH": ""} | more
        with self._record.open("a") as record:
            self.processes[host.name] = harness.Process(self._command, self.folder / f"{host}.log", stdout=record,
                                                        cwd=self.folder, env=harness.places.environment() | variables)
        threading.Thread(target=self._note_exit, args=(host.name,), daemon=True).start()

    def _note_exit(self, host):
        self.processes[host].wait(None)
        self.exits[host] = time.time()

    def close(self):
        for process in self.processes.values():
            process.close()

    def fail_sibling(self):
        (self.folder / "a.fails").touch()

    def finish_step(self):
        (self.folder / "finish").touch()

    def paused_at(self):
        """When `pause` has returned, which creates that file."""
        file = self.folder / "paused"
        return file.stat().st_mtime if file.exists() else math.inf

    def steps(self):
        """In the order of their beginnings. A step that its process has not outlived is cut."""
        exits, steps, running = dict(self.exits), [], []
        for line in self._record.read_text().split("\n")[:-1]:
            milliseconds, host, event = line.split()
            if event == "begins":
                running.append(Step(host, int(milliseconds) / 1000, None, False))
            else:
                running.remove(step := next(step for step in running if step.host == host))
                steps.append(step._replace(end=int(milliseconds) / 1000, is_cut=event == "cut"))
        steps += [step._replace(end=exits.get(step.host), is_cut=step.host in exits) for step in running]
        return sorted(steps, key=lambda step: step.begin)

    @property
    def names(self):
        """The elections of the cell, but for the sibling that fails on purpose."""
        return {self.cell.name, f"{self.cell.name}-0", f"{self.cell.name}_lock"}

    @property
    def is_told_to_exit(self):
        return self.cell.end == "sigterm" or self.cell.shape == "siblings"

    def is_working(self):
        """The first step has begun, and so has the work under a lock beside it."""
        has_lock_beside = self.cell.shape.startswith(("all_", "bare_"))
        return self.steps() and (not has_lock_beside or (self.folder / "a.holds").exists())

    def has_played(self):
        """The step is over, and all that must follow has come."""
        first, *later = self.steps()
        if self.is_told_to_exit:
            return "a" in self.exits and any(step.host == "b" for step in later)
        return first.end and later

    def evidence(self, since=0):
        def since_end(moment):
            return f"{moment - (self.ended_at or 0):.1f} s" if moment else "now"

        lines = [f"a step on {step.host} from {since_end(step.begin)} to {since_end(step.end)}{step.is_cut * ', cut'}"
                 for step in self.steps() if (step.end or math.inf) > since][:6]
        for host, process in self.processes.items():
            if host in self.exits:
                lines.append(f"{host} has ended at {since_end(self.exits[host])} with {process.returncode}")
            logged = [line for line in process.output().splitlines() if not line[:1].isspace()]  # No stack traces.
            lines += [f"{host} logs: {line}" for line in logged[:8]]
        return "\n".join(lines)
