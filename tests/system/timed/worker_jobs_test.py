"""Scheduled jobs on real workers."""

import harness
from harness import ROOT, until
from harness.clock import NOON
from harness.scheduled import UNTIL_TOLD, job_of, line


def findings(node):
    return [(finding["code"], finding["sentence"]) for finding in node.findings() if finding["severity"] != "info"]


class _Callers(harness.TestCase):
    @staticmethod
    def start(mesh, *names):
        workers = [mesh.worker(name) for name in names]
        for worker in workers:
            worker.start()
        for worker in workers:
            worker.until_ready()
        return workers


class TheSameLineOnAllWorkers(_Callers):
    def test_runs_once_outlasts_its_worker_and_a_worker_that_vanishes_is_one_finding(self):
        a, b, _ = mesh = self.mesh(workers=8, lease=2)
        workers = self.start(mesh, "one", "two", "three")
        backup = line("echo $HOST")
        calls = [worker.spawn(*backup, env=NOON) for worker in workers]
        self.assertEqual([call.wait() for call in calls], [0] * 3)
        host, = "".join(call.output() for call in calls).split()
        runner, = (worker for worker in workers if worker.name == host)
        runner.stop()
        self.assertEqual(job_of(a, "succeeded")["host"], host)
        self.assertEqual(b.run(*backup, env=NOON).text, "")
        self.assertEqual(findings(a), [])

        doomed, last = (worker for worker in workers if worker is not runner)
        doomed.spawn(*line(UNTIL_TOLD, "--again"), env=NOON)
        job_of(a, "running")
        self.assertEqual(findings(a), [])
        doomed.kill()
        job_of(a, "unknown")
        until(lambda: "fell silent" in a.cli("history", "--election", "backups").text, "the history has the loss")
        (code, sentence), = until(lambda: findings(a), "a reports the run")
        self.assertEqual(code, "last_run_failed")
        self.assertRegex(sentence, f"has no known result on {doomed.name}: .*has lost its process or daemon$")

        self.assertEqual(last.run(*line("echo $HOST", "--again"), env=NOON).out.strip(), last.name)
        self.assertEqual(job_of(last, "succeeded")["host"], last.name)
        until(lambda: not findings(a), "the finding has ended")

        once = "import bellwether\nwith bellwether.once('report', per='1d') as job: print(bool(job))"
        env = NOON | {"PYTHONPATH": str(ROOT / "client/python")}
        self.assertEqual([node.run(harness.PYTHON, "-c", once, env=env).out for node in (last, last, a)],
                         ["True\n", "False\n", "False\n"])


if __name__ == "__main__":
    harness.main()
