"""Three hosts, each with systemd as PID 1, and the checks that hold for the package and for the archive."""

import re

import boxes

ADDRESSES = {"a": "192.0.2.1", "b": "192.0.2.2", "c": "192.0.2.3"}
LOGS = "journalctl --merge --unit 'bellwether*'; bellwether status"
CONFIG = "/etc/bellwether/mesh.toml"
RESTART_JOBS = boxes.printed("versions.md", "--ready")


def printed(words):
    return boxes.printed("install.md platforms.md maintenance.md", words)


def daemon_pid(host):
    return host.sh(f"systemctl show --value --property MainPID bellwetherd@{host.name}")


class Hosts(boxes.TestCase):
    def install(self, command, init=printed("bellwether init")):
        self.box("hub", "engine")
        self.hosts = {name: self.box(name, "systemd", logs=LOGS) for name in ADDRESSES}
        for name, host in self.hosts.items():
            host.do("plug", "hub", ADDRESSES[name])
            host.sh("\n".join(f"echo {address} {other} >>/etc/hosts" for other, address in ADDRESSES.items()))
            host.sh(command)
            host.sh("cp tests/release/platforms/job.sh indexer; useradd --groups bellwether member")
        self.hosts["a"].sh(init + "tar -cf /share/mesh.tar mesh.toml keys")
        for name, host in self.hosts.items():
            host.sh("tar -xf /share/mesh.tar\n" + re.sub(r"\ba\b", name, printed("sudo bellwether check")))
        for host in self.hosts.values():
            host.until("bellwether status --check | grep survivable_failures=1")
        return self.hosts.values()

    def boot(self, host):
        host.do("up", "systemd")
        host.do("plug", "hub", ADDRESSES[host.name])
        host.until("bellwether status --ready && systemctl is-active bellwether-run@indexer")

    def power_off(self, host):
        host.sh("systemd-run --on-active 1s --timer-property AccuracySec=1ms systemctl poweroff")
        host.do("wait")
        host.do("cut")

    def check_job_through_faults(self):
        a, b, c = self.hosts.values()
        for host in a, b, c:
            host.sh(printed("--now bellwether-run@"))
        with self.step("the job is killed") as act:
            self.hosts[act.node].sh("systemctl kill --signal KILL bellwether-run@indexer")
        with self.step("a power cut") as act:
            self.hosts[act.node].do("cut")
        self.boot(self.hosts[act.node])
        with self.step("all restart"):
            for host in a, b, c:
                host.sh(f"systemctl restart bellwetherd@{host.name}\n" + RESTART_JOBS)
        a.until("bellwether status --json | jq -e '.elections[] | select(.name == \"indexer\").required'")

    def check_order_of_shutdown(self, host):
        self.power_off(host)
        self.boot(host)
        stops = re.findall(r"Stopped bellwether-run|Stopping bellwetherd", host.sh("journalctl --merge"))
        self.assertEqual(stops[-2:], ["Stopped bellwether-run", "Stopping bellwetherd"])

    def check_access(self, host):
        host.until("runuser -u member -- bellwether status")
        self.assertIn("Permission denied", host.sh("runuser -u nobody -- bellwether status", status=4))

    def check_upgrade_with_typo(self, host, install, status=0):
        before = daemon_pid(host)
        said = host.sh(f"echo 'priorty = 1' >>{CONFIG}; {install}", status)
        self.assertRegex(said, "(?s)priorty.*keeps running the old version")
        host.sh(f"systemctl reload bellwetherd@{host.name}", status=1)
        self.assertEqual(daemon_pid(host), before)
        host.sh(f"sed -i /priorty/d {CONFIG}; {install}\n" + RESTART_JOBS)
        self.assertNotEqual(daemon_pid(host), before)

    def check_sandbox(self, host):
        check = "touch /tmp/own && ! touch /srv/open && ! ls /home && ! sudo true && echo confined; false"
        host.sh(f"""install -m 666 /dev/null /srv/open
            echo 'bellwether ALL=NOPASSWD: /usr/bin/true' >/etc/sudoers.d/check
            printf '[health]\\ncommand = "{check}"\\n' >>{CONFIG}
            systemctl reload bellwetherd@{host.name}""")
        host.until("bellwether status | grep confined")
        host.sh("test ! -e /tmp/own")
