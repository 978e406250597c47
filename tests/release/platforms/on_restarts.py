"""Routine restarts stop no work of a patient mesh. The host a has the archive, and b and c have the package."""

import re

import boxes
from hosts import Hosts, printed

UPGRADE = {"a": "./bellwether-*-linux-amd64/install.sh", "b": "dpkg --install /share/new.deb"}
INSTALL = f"""[[ $HOSTNAME == c ]] || apt install needrestart
    if [[ $HOSTNAME == a ]]; then cp build/archives/* .; {printed("sha256sum")} else {printed("apt install")} fi"""
LONGEST_REST = 2  # Seconds.
JOB = "sh -c 'touch /run/begun; while test -e /run/begun; do sleep 0.5; done; touch /run/finished'"


def show(host, key, node=None):
    return host.sh(f"systemctl show --value --property {key} bellwetherd@{node or host.name}")


class Restarts(Hosts):
    def test_they_stop_no_work(self):
        a, b, c = self.install(INSTALL, boxes.patient(printed("bellwether init")).replace("keygen", "keygen --workers"))
        a.sh("cp workers.toml /share")
        for host in a, b, c:
            host.sh(printed("--now bellwether-run@") + "cp /share/workers.toml .")
        self.check_plain_loop()
        for host in a, b:
            self.check_upgrade_while_activating(host)
            self.check_upgrade_beside_job(host)
            self.check_upgrade_beside_lock(host)
        self.check_server_restarted_under_lock(b)
        self.check_upgrade_beside_job_of_worker(a)
        self.check_voter_alone(c, others=(a, b))

    def check_plain_loop(self):
        with self.step("a plain loop of restarts", LONGEST_REST):
            for name in "abc":
                self.hosts[name].sh(f"sudo systemctl restart bellwetherd@{name}")

    def check_upgrade_while_activating(self, host):
        with self.step(f"an upgrade of {host.name} while its unit is activating", LONGEST_REST, restarts=False):
            host.sh(f"systemctl stop bellwetherd@{host.name}; systemctl start --no-block bellwetherd@{host.name}")
            host.until("bellwether status --json | grep quarantine_left_ms")
            before = show(host, "MainPID")
            self.assertEqual(show(host, "ActiveState"), "activating")
            host.sh(UPGRADE[host.name])
            self.assertNotEqual(show(host, "MainPID"), before)
            host.sh("bellwether status --json | jq -e .votes")

    def check_upgrade_beside_job(self, host):
        with self.step(f"an upgrade of {host.name} beside a scheduled job", LONGEST_REST, restarts=False):
            before = show(host, "MainPID")
            restart = self.upgrade_during_job(host, f"--election backup-{host.name} --once-per 1d")
            self.check_needrestart(host)
            self.assertEqual(show(host, "MainPID"), before)
            self.finish_job_during(host, restart)
            self.assertNotEqual(show(host, "MainPID"), before)

    def check_upgrade_beside_lock(self, host):
        with self.step(f"an upgrade of {host.name} beside a lock", LONGEST_REST, restarts=False):
            before = show(host, "MainPID")
            restart = self.upgrade_during_job(host, "--election migrations --lock", "the lock migrations")
            self.assertEqual(show(host, "MainPID"), before)
            self.finish_job_during(host, restart)
            self.assertNotEqual(show(host, "MainPID"), before)

    def check_server_restarted_under_lock(self, host):
        """As docs/locks.md advises. Under pg_ctl, the server would end with the lock."""
        for order in "restart", "reload":
            said = host.sh(f"bellwether run --election database --lock -- systemctl {order} postgresql@15-main 2>&1")
            self.assertEqual(said, "")
            host.until("pg_isready")
        self.assertNotIn("grace_too_short", host.sh("bellwether status --json"))
        host.sh("systemctl stop postgresql@15-main")

    def check_upgrade_beside_job_of_worker(self, host):
        """The run makes up for an earlier slot. The voter of the same host runs no job, and so it restarts."""
        job = "--run-dir /run/bellwether-worker --election report --once-per 2s"
        host.sh(printed("bellwetherd@a-worker"))
        host.until("bellwether status --ready --run-dir /run/bellwether-worker")
        host.until(f"bellwether run {job} -- sh -c 'exit 7'; (($? == 7))")
        slot = host.sh("bellwether jobs report --json | jq -r '.runs[] | select(.exit_status == 7).slot'")
        host.until(f"bellwether run {job} -- touch /run/later; test -e /run/later")
        voter, worker = show(host, "MainPID"), show(host, "MainPID", "a-worker")
        restart = self.upgrade_during_job(host, f"{job} --slot {slot}")
        self.assertNotEqual(show(host, "MainPID"), voter)
        self.assertEqual(show(host, "MainPID", "a-worker"), worker)
        self.finish_job_during(host, restart)
        self.assertNotEqual(show(host, "MainPID", "a-worker"), worker)

    def upgrade_during_job(self, host, options, reason="the scheduled job (backup|report)"):
        """Returns the command that the installer prints."""
        host.sh(f"rm -f /run/finished; systemd-run --collect --unit backup bellwether run {options} -- {JOB}")
        host.until("test -e /run/begun")
        said = host.sh(UPGRADE[host.name])
        self.assertRegex(said, f"keeps running the old version, because .* {reason}")
        (restart,) = re.findall(".*systemctl restart.*", said)
        return restart

    def finish_job_during(self, host, restart):
        host.sh(f"(sleep 3; rm /run/begun) &\n{restart}")
        host.sh("test -e /run/finished")

    def check_needrestart(self, host):
        """The installer has replaced the programs. As on Ubuntu, needrestart asks no questions."""
        host.sh(f"cat >/etc/needrestart/conf.d/own.conf <<'END'\n{printed('override_rc')}END")
        restarted, deferred = host.sh("needrestart -l -r a -m a 2>&1").split("being deferred")
        self.assertIn("bellwether-run@indexer", restarted)
        self.assertIn(f"bellwetherd@{host.name}", deferred)
        self.assertIn("backup.service", deferred)
        settings = "do q(/etc/needrestart/needrestart.conf); print keys %{$nrconf{override_rc}}"
        self.assertIn("dbus", host.sh(f"perl -e '{settings}'"))

    def check_voter_alone(self, host, others):
        for other in others:
            other.sh(f"systemctl stop bellwetherd@{other.name}")
        host.sh(f"systemctl restart bellwetherd@{host.name}")
        self.assertEqual(show(host, "ActiveState"), "active")
