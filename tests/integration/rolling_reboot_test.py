"""Three voters, each below a systemd of its own, take the block of docs/maintenance.md in a loop."""

import harness
from harness import Systemd, manual, until

BLOCK, = manual.blocks("docs/maintenance.md", "sh")
# What `reboot` asks of systemd. It returns as soon as the shutdown has begun.
REBOOT = "reboot() { systemctl start --no-block --job-mode replace-irreversibly reboot.target; }\n"
CONFIG = '[elections.indexer]\ncandidate = "session"\nrequired = true'
# It needs a while to save its batch, which a kill would lose.
SERVICE = """
trap 'sleep 0.5; echo saved >>batches; exit' TERM
echo begun >>batches
while :; do sleep 0.1; done
"""


def units(host):
    base, daemon = host.home.parent, f"bellwetherd@{host}.service"
    return {
        "default.target": f"[Unit]\nDefaultDependencies=no\nWants={daemon} indexer.service slow.service\n",
        "bellwetherd@.service": f"""[Service]
Type=notify
ExecStart=/usr/bin/bellwetherd {host.file} --node %i --state-dir {base}/state --run-dir {base}/run
""",
        "indexer.service": f"""[Unit]
After={daemon}
[Service]
WorkingDirectory={base}
ExecStart=/usr/bin/bellwether run --election indexer --restart --grace 1m -- /bin/sh indexer
KillMode=mixed
""",
        "slow.service": f"""[Unit]
After={daemon}
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStop=/bin/sleep 5
""",
        "shutdown.target": "[Unit]\nDefaultDependencies=no\n",
        "reboot.target": "[Unit]\nDefaultDependencies=no\nRequires=end.service\n",
        "end.service": """[Unit]
DefaultDependencies=no
Requires=shutdown.target
After=shutdown.target
SuccessAction=exit-force
""",
    }


class Loop(harness.TestCase):
    def boot(self, host):
        self.systems[host] = Systemd(host, units(host), lan=True)

    def boot_those_that_are_down(self):
        for host, system in self.systems.items():
            if system.has_ended():
                self.rebooted.append(host.name)
                self.boot(host)

    def test_all_three_reboot_and_no_work_is_killed(self):
        mesh = self.mesh("a b c", CONFIG, lan=True, lease=3)
        mesh.stop()
        (mesh.folder / "indexer").write_text(SERVICE)
        self.systems, self.rebooted = {}, []
        for host in mesh:
            self.boot(host)
        self.until_work_is_on(mesh["a"])

        for host in mesh.nodes("c b a"):
            shell = self.systems[host].spawn(REBOOT + BLOCK)
            until(lambda: self.boot_those_that_are_down() or shell.poll() is not None, f"the block ends on {host}", 180)
            self.assertEqual(shell.wait(), 0, shell.output())
        until(lambda: self.boot_those_that_are_down() or len(self.rebooted) == 3, "all have rebooted")
        self.assertEqual(self.rebooted, ["c", "b", "a"])

        self.until_work_is_on(mesh["a"])
        mesh["a"].cli("pause", "indexer")
        batches = (mesh.folder / "batches").read_text().split()
        self.assertEqual(batches, ["begun", "saved"] * (len(batches) // 2))
        self.assertGreaterEqual(len(batches), 4, "the service has left a")

    def until_work_is_on(self, host):
        def is_there():
            status = host.glance() or {"elections": []}
            return any(each["name"] == "indexer" and each["leader"] == host.name and len(each["candidates"]) == 3
                       for each in status["elections"])

        host.cli("status", "--wait", "1m")
        until(is_there, f"{host} leads, and the others stand by")
        until(lambda: (file := host.home.parent / "batches").exists() and file.read_text().endswith("begun\n"),
              "the service works")


if __name__ == "__main__":
    harness.main()
