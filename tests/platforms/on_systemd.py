"""docs/install.md with the package, on three hosts."""

import boxes
from hosts import RESTART_JOBS, Hosts, printed


class Systemd(Hosts):
    def test_a_new_mesh(self):
        a, b, c = self.install(printed("apt install"))
        self.check_job_through_faults()
        self.check_order_of_shutdown(a)
        self.check_access(b)
        self.check_upgrade_with_typo(b, "dpkg --install /share/new.deb")
        self.check_sandbox(c)
        self.check_purge(c)
        boxes.working()

    @boxes.needs_old_package
    def test_an_upgrade(self):
        hosts = self.install("apt install /share/old.deb")
        for host in hosts:
            host.sh("systemd-run --unit old --property KillMode=mixed "
                    "bellwether run --election indexer --restart -- /srv/indexer")
            self.assertIn("Permission denied", host.sh("runuser -u member -- bellwether status", status=4))
        with self.step("the upgrade"):
            for host in hosts:
                host.sh(printed("apt install") + RESTART_JOBS)
                self.check_access(host)
        with self.step("the job moves to the new unit"):
            for host in hosts:
                host.sh(printed("bellwether-run@indexer") + "systemctl stop old")

    def check_purge(self, host):
        host.sh("systemd-run --uid bellwether --service-type exec sleep 600")
        self.assertIn("the user bellwether remains", host.sh("apt purge bellwether"))
        self.assertEqual(host.sh("systemctl list-units --no-legend 'bellwether*'; find /etc -name 'bellwether*'"), "")
