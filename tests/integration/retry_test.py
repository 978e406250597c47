"""A supervisor calls a scheduled job again after its run has failed."""

import re

import harness
from harness import Systemd, until
from harness.clock import NOON
from harness.scheduled import job_of

UNIT = """[Service]
Type=oneshot
Environment=TZ={zone}
ExecStart=/usr/bin/bellwether run --election backups --once-per 1d -- sh -c 'echo tried >>{home}/tries; exit 3'
Restart=on-failure
StandardError=append:{home}/said
"""


class UnderSystemd(harness.TestCase):
    def test_restart_on_failure_leaves_the_unit_failed_and_the_printed_remedy_repeats_the_job(self):
        a, b, _ = self.mesh("a b c", lease=3)
        systemd = Systemd(a, {"backup.service": UNIT.format(zone=NOON["TZ"], home=a.home)})
        systemd.ctl("start", "--no-block", "backup")
        until(lambda: systemd.show("backup") == "failed", "systemd gives up")
        self.assertEqual(systemd.show("backup", "ExecMainStatus"), "124")
        self.assertEqual((a.home / "tries").read_text(), "tried\n")

        call = "run", "--election", "backups", "--once-per", "1d"
        self.assertEqual(b.cli(*call, "--", "false", env=NOON).text, "", "another host is not concerned")
        remedy = re.search(r"add (--slot \S+)", (a.home / "said").read_text())[1]
        self.assertEqual(a.cli(*call, *remedy.split(), "--", "echo", "ran", env=NOON).out, "ran\n")
        job_of(a, "succeeded")
        systemd.ctl("reset-failed", "backup")
        systemd.ctl("start", "backup")
        self.assertEqual((a.home / "tries").read_text(), "tried\n")


if __name__ == "__main__":
    harness.main()
