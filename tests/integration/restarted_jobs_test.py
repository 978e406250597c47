#!/usr/bin/env python3
"""A job with the default wait outlasts the restart of its daemon, in `run` and in each package."""

import signal
import tempfile
import time
from pathlib import Path

import harness
from harness import until
from integration.ends import ways
from integration.waiting.ways import PACKAGES


class _Programs(ways.Programs):
    sources, java_class = Path(__file__).resolve().parent / "nested", "Nester"


class Restarts(harness.TestCase):
    def test_only_the_default_wait_outlasts_a_daemon_that_stays_for_a_lock(self):
        programs = _Programs(Path(tempfile.mkdtemp()))
        mesh = self.mesh(lease=4, workers=1)
        hosts = mesh["c"], mesh.worker("w")
        hosts[1].start()
        hosts[1].until_ready()
        patient, limited = [], []
        for host in hosts:
            def run(name, *words, host=host):
                return host.spawn("bellwether", "run", "--election", f"{name}-{host.name}", *words)

            first = run("report", "--once-per", "1d", "--",
                        "sh", "-c", "echo begins; until test -e go; do sleep 0.1; done")
            first.until_says("begins")
            host.signal(signal.SIGQUIT)
            host.until_finding("stop_waits")
            run("import", "--lock", "--", "sh", "-c", "echo begins; sleep 75").until_says("begins")
            (host.home / "go").touch()
            self.assertEqual(first.wait(), 0)
            until(lambda: "import" in host.until_finding("stop_waits")["sentence"], "only the lock is left")
            patient.append(run("backup", "--once-per", "1d", "--", "echo", "books"))
            limited.append(run("upload", "--once-per", "1d", "--wait", "1m", "--", "echo", "books"))
            patient += [host.spawn(*programs.command(way, {}), env={
                "ELECTION": f"{way}-{host.name}", "SHAPE": "job", "BELLWETHER_RUN_DIR": str(host.run_dir)})
                for way in PACKAGES]
        time.sleep(65)
        self.assertEqual([call.wait() for call in limited], [124, 124])
        for host in hosts:
            host.until_exit(0)
            host.start()
        for call in patient:
            self.assertEqual((call.wait(), call.output().count("books")), (0, 1), call.output())


if __name__ == "__main__":
    harness.main()
