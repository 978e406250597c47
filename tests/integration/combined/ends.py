"""How each end is brought about. All cells of an end share a mesh, and meet their end together."""

import itertools
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing

import harness
from harness.waiting import poll

from . import judge, table
from .judge import LEASE
from .scene import Scene
from .stalls import Stalls

STEP = LEASE + 1  # For so many seconds, the first step goes on after the end.
SPREAD = 3  # The steps end within so many further seconds, because dozens of hand-overs at once would be slow.
AT_ONCE = 3  # So many programs start together. More would cost the others their leases.
AFTERMATH = 30  # The seconds after the last step in which all must follow.
TIMEOUT = f"--timeout {STEP + SPREAD + AFTERMATH}s"
# The command line waits only 2 s for an answer of its daemon, and then exits with 4. A stall of the host is no fault.
ORDER = 'order() { until bellwether "$@"; status=$?; [ $status != 4 ]; do sleep 1; done; return $status; }; '


def config_of(cells):
    """No host takes work back, so each cell meets only one end.

    An inner lock has no grace, so a daemon that stops would wait only 10 s for it. A loaded host needs longer.
    """
    services = (f'[elections.{cell.name}]\ncandidate = "session"\nrequired = true\npreempt = false\n'
                for cell in cells if cell.is_service)
    siblings = (f'[elections.{cell.name}_sibling]\ncandidate = "session"\nrequired = true\n'
                for cell in cells if cell.shape == "siblings")
    locks = (f'[elections.{cell.name}_lock]\ncandidate = "session"\nhandover_timeout = "30s"\n' for cell in cells)
    return "".join([*services, *siblings, *locks])


class Play:
    """A method with the name of an end orders it, and returns when it is in effect. Its result waits for the rest."""

    def __init__(self, mesh, scenes):
        self.mesh, self.scenes = mesh, scenes
        self.a, self.b, self.c = mesh

    def start(self):
        def start_both(scene):
            scene.start(self.a)
            assert poll(scene.is_working, pause=0.2), f"{scene.cell.name} does not work on a:\n{scene.evidence()}"
            scene.start(self.b)

        def absent():
            waiting = {each["name"] for each in self.b.status()["elections"] if each["sessions"]}
            return [scene for scene in self.scenes if not scene.names & waiting]

        with ThreadPoolExecutor(AT_ONCE) as threads:
            list(threads.map(start_both, self.scenes))
        poll(lambda: not absent(), pause=0.5)
        for scene in absent():
            raise AssertionError(f"{scene.cell.name} does not wait on b:\n{scene.evidence()}")

    def fail_siblings(self):
        """That comes first, because a sibling that has had to stop can fail no more."""
        def failed():
            return {each["name"] for each in self.a.status()["work"] if each["failures"]}

        scenes = [scene for scene in self.scenes if scene.cell.shape == "siblings"]
        for scene in scenes:
            scene.fail_sibling()
        siblings = {f"{scene.cell.name}_sibling" for scene in scenes}
        harness.until(lambda: failed() >= siblings, "all siblings have failed", pause=0.2)

    def finish_steps(self):
        """The jobs go first, because a drained host grants locks while one of its jobs runs."""
        time.sleep(STEP)
        for scene in sorted(self.scenes, key=lambda scene: (scene.cell.shape != "job", scene.cell.shape == "late")):
            scene.finish_step()
            time.sleep(SPREAD / len(table.PROGRAMS))

    # --- The ends ---

    def drain(self):
        def check():
            if command.wait() != 0:
                *_, refusal = command.output().splitlines()  # The lines before it name all work that it has awaited.
                for scene in [scene for scene in self.scenes if scene.cell.name in refusal] or self.scenes:
                    scene.refusals.append(refusal)

        command = self.a.spawn("sh", "-c", f"{ORDER} order drain {TIMEOUT}")
        harness.until(lambda: self.a.status()["draining"], "the drain has begun", pause=0.2)
        return check

    def pause(self):
        def check():
            for scene, command in commands.items():
                if command.wait() != 0:
                    scene.refusals.append(command.output())

        def all_are_paused():
            paused = {each["name"] for each in self.a.status()["elections"] if each["paused"]}
            return all(scene.names & paused or commands[scene].poll() is not None for scene in self.scenes)

        # A repeated `resume` may be refused, so only the status of `pause` counts.
        script = f'{ORDER} order pause "$0" {TIMEOUT} || exit; : >"$1"; order resume "$0"; exit 0'
        commands = {scene: self.c.spawn("sh", "-c", script, scene.cell.name, scene.folder / "paused")
                    for scene in self.scenes}
        harness.until(all_are_paused, "all work is paused", pause=0.5)
        return check

    def sigterm(self):
        for scene in self.scenes:
            scene.processes["a"].send_signal(signal.SIGTERM)
        return lambda: None

    def restart(self):
        def start_again():
            self.a.until_exit(0)
            self.a.start()
            self.a.until_ready()

        self.a.signal(signal.SIGTERM)
        return start_again


def status_of(host):
    """With its findings."""
    return harness.until(lambda: (answer := host.cli("status", "--json", status=None)).status != 4 and answer.json,
                         f"{host} answers")


def play_end(test, programs, cells):
    """Returns the verdict of each of these cells, which have the same end."""
    with ExitStack() as at_end:
        mesh = at_end.enter_context(closing(test.mesh("a b c", config_of(cells), lease=LEASE, synced=False)))
        scenes = [at_end.enter_context(closing(Scene(cell, programs, test.folder()))) for cell in cells]
        play = Play(mesh, scenes)
        play.start()
        stalls = at_end.enter_context(closing(Stalls(play.b)))
        play.fail_siblings()
        for scene in scenes:
            scene.ended_at = time.time()
        complete_end = getattr(play, cells[0].end)()
        play.finish_steps()
        complete_end()
        poll(lambda: all(scene.has_played() for scene in scenes), AFTERMATH, pause=0.5)
        time.sleep(2)  # For what must not follow, and for the news of a failure to reach all hosts.
        statuses = {host.name: status_of(host) for host in mesh}
        return {scene.cell: judge.verdict_of(scene, statuses, stalls) for scene in scenes}


def play_table(test, programs, cells):
    verdicts = {}
    for _, of_end in itertools.groupby(cells, key=lambda cell: cell.end):
        verdicts |= play_end(test, programs, list(of_end))
    return verdicts
