"""How each end is brought about. All cells of an end share a mesh, and meet their end together."""

import itertools
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing

import harness
from harness.waiting import poll
from integration.combined.ends import AFTERMATH, AT_ONCE, ORDER, status_of

from .scene import Scene

# Seconds. The last three are defaults of the daemon.
LEASE, SESSION_TIMEOUT, GRACE, BEFORE_SIGNAL = 4, 10, 10, 4
BEYOND_SESSION = SESSION_TIMEOUT + LEASE + 3  # By then, the next host has begun if the daemon has ended the session.


class Play:
    """A method with the name of an end brings it about, and returns when its cause has gone."""

    def __init__(self, mesh, scenes, at_end):
        self.mesh, self.scenes, self._at_end = mesh, scenes, at_end
        self.hosts = {scene.host for scene in scenes}
        self._drains = {}

    def start(self):
        def start_both(scene):
            variables = {"BLOCKS": str(BEYOND_SESSION), "SHAPE": scene.cell.shape.replace("brief", "beside")}
            scene.start(scene.host, **variables)
            assert poll(scene.has_begun, pause=0.2), f"{scene.cell.name} does not work:\n{scene.evidence()}"
            if scene.cell.shape != "job":
                scene.start(scene.other, **variables)

        def all_wait():
            waiting = {(host, each["name"]) for host in {scene.other for scene in self.scenes}
                       for each in host.status()["elections"] if each["sessions"]}
            return all((scene.other, scene.cell.name) in waiting for scene in self.scenes
                       if scene.cell.shape not in ("job", "shard"))

        with ThreadPoolExecutor(AT_ONCE) as threads:
            list(threads.map(start_both, self.scenes))
        if sets := [scene for scene in self.scenes if scene.cell.shape == "shard"]:
            harness.until(lambda: all(scene.shards_begun_on(scene.other) for scene in sets), "the shards are shared")
            time.sleep(LEASE)  # A second shard may follow the first.
            for scene in sets:
                scene.choose_shard()
        harness.until(lambda: all(scene.steps() for scene in self.scenes) and all_wait(), "all are ready", pause=0.5)

    def finish(self):
        for scene in self.scenes:
            scene.is_over_at = time.time()
        time.sleep(2)  # A job or a lock must still do some steps.
        for scene in self.scenes:
            (scene.folder / "done").touch()
        poll(lambda: all(scene.has_played() for scene in self.scenes), AFTERMATH, pause=0.5)
        for host, command in self._drains.items():
            if command.wait() != 0:
                for scene in self.scenes:
                    scene.refusals += [command.output().splitlines()[-1]] * (scene.host is host)
        time.sleep(2)  # For what must not follow, and for the result of each job to reach all hosts.

    def _during_slow_step(self, seconds, begin):
        files = [scene.folder / "slow" for scene in self.scenes if scene.cell.shape != "brief"]
        for file in files:
            file.touch()
        time.sleep(1)
        begin()
        time.sleep(seconds)
        for file in files:
            file.unlink()

    def _signal(self, number):
        for scene in self.scenes:
            scene.process.send_signal(number)

    def _stop_programs(self, seconds):
        self._during_slow_step(seconds, lambda: self._signal(signal.SIGSTOP))
        self._signal(signal.SIGCONT)

    def _end_daemons(self, number):
        """The step outlasts the grace, also that of a job or a lock, which begins later."""
        self._during_slow_step(BEFORE_SIGNAL + GRACE + LEASE + 2, lambda: [host.signal(number) for host in self.hosts])
        self._at_end.callback(lambda: [host.until_exit(0) for host in self.hosts])

    # --- The ends ---

    def stall(self):
        """The process cannot run for more than a lease, while its daemon leads on."""
        self._stop_programs(LEASE + 2)

    def freeze(self):
        self._stop_programs(BEYOND_SESSION)

    def blocks(self):
        for scene in self.scenes:
            (scene.folder / "blocks").touch()
        time.sleep(BEYOND_SESSION + 1)

    def drain(self):
        def begin():
            self._drains = {host: host.spawn("sh", "-c", f"{ORDER} order drain --timeout 60s") for host in self.hosts}

        self._during_slow_step(LEASE + 2, begin)

    def stop(self):
        self._end_daemons(signal.SIGTERM)

    def restart(self):
        """Only its first half matters here."""
        self._end_daemons(signal.SIGQUIT)

    def sigterm(self):
        self._during_slow_step(2, lambda: self._signal(signal.SIGTERM))

    def outage(self):
        """The daemon freezes, which its programs cannot tell from a cut of the network."""
        for host in self.hosts:
            host.pause()
        time.sleep(LEASE + 2)


def play_end(test, programs, cells):
    """Returns the verdict of each of these cells, which have the same end."""
    with ExitStack() as at_end:
        mesh = at_end.enter_context(closing(test.mesh("a b c", lease=LEASE, workers=4, synced=False)))
        hosts = {"voter": (mesh["a"], mesh["b"]), "worker": (mesh.worker("w1"), mesh.worker("w2"))}
        for worker in hosts["worker"]:
            worker.start()
        for worker in hosts["worker"]:
            worker.until_ready()
        scenes = [at_end.enter_context(closing(Scene(cell, programs, test.folder(), *hosts[cell.kind])))
                  for cell in cells]
        play = Play(mesh, scenes, at_end)
        play.start()
        for scene in scenes:
            scene.ended_at = time.time()
        getattr(play, cells[0].end)()
        play.finish()
        jobs = {job["election"]: job["result"] for job in status_of(mesh["b"])["jobs"]}
        return {scene.cell: scene.verdict(jobs) for scene in scenes}


def play_table(test, programs, cells):
    verdicts = {}
    for _, of_end in itertools.groupby(cells, key=lambda cell: cell.end):
        verdicts |= play_end(test, programs, list(of_end))
    return verdicts
