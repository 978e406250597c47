"""SIGQUIT puts the stop of a daemon off, and a stop reports the lock that it cuts short."""

import re
import signal

import harness
from harness import until


def begin(host, *words, until_file):
    process = host.spawn("bellwether", "run", "--election", *words, "--", "sh", "-c",
                         'echo begins; until test -e "$0"; do sleep 0.05; done', until_file)
    process.until_says("begins")
    return process


class Restart(harness.SteadyCase):
    def test_the_host_works_on_until_its_job_has_ended_and_each_host_gives_one_remedy(self):
        a, b, _ = mesh = self.mesh("a b c")
        done = mesh.folder / "done"
        service = begin(a, "web", "--restart", until_file=mesh.folder / "never")
        job = begin(a, "backup", "--once-per", "1d", until_file=done)
        a.signal(signal.SIGQUIT)
        for host in a, b:
            finding = host.until_finding("stop_waits")
            self.assertEqual([each["code"] for each in host.findings() if each["code"] in ("shutting_down", "drained")],
                             [])
            self.assertEqual((finding["severity"], finding["remedy"].count("SIGTERM")), ("warning", 1))
            self.assertIn("restarts when its work has ended", host.cli("forecast", status=None).text)
        a.cli("run", "--election", "stock", "--lock", "--", "true")
        self.assertNotIn("asked to stop", service.output())
        done.touch()
        a.until_exit(0)
        self.assertEqual(job.wait(), 0, job.output())
        until(lambda: [each["result"] for each in b.status()["jobs"]] == ["succeeded"], "b knows of the success")

    def test_services_that_are_down_beside_a_later_lock_get_no_remedy_of_their_own(self):
        a, = mesh = self.mesh("a")
        begin(a, "web", "--restart", until_file=mesh.folder / "never")
        begin(a, "first", "--lock", until_file=mesh.folder / "first")
        a.signal(signal.SIGQUIT)
        a.until_finding("stop_waits")
        begin(a, "later", "--lock", until_file=mesh.folder / "later")
        (mesh.folder / "first").touch()
        a.until_finding("service_gone")
        a.until_finding("no_candidate")
        self.assertEqual(re.findall(r"(?m)^  > (\w+)", a.cli("status", status=None).text), ["wait"])
        (mesh.folder / "later").touch()
        a.until_exit(0)

    def test_the_remedy_ends_the_wait_and_the_lock_that_it_cuts_short_is_reported(self):
        a, b, _ = mesh = self.mesh("a b c")
        lock = begin(a, "stock", "--lock", until_file=mesh.folder / "never")
        a.signal(signal.SIGQUIT)
        b.until_finding("stop_waits")
        a.signal(signal.SIGTERM)
        a.until_exit(0)
        self.assertEqual(lock.wait(), 123, lock.output())
        self.assertIn('cut the work of "stock" short', b.until_finding("cut_short")["sentence"])


if __name__ == "__main__":
    harness.main()
