"""docs/install.md and platforms.md with the package, on three hosts."""

import boxes
import harness
from hosts import ADDRESSES, LOGS, RESTART_JOBS, Hosts, daemon_pid, printed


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

    def test_workers(self):
        a, b, c = self.install(printed("apt install"))
        a.sh("bellwether keygen --mesh mesh.toml --workers; tar -cf /share/mesh.tar mesh.toml workers.toml keys")
        for host in a, b, c:
            host.sh("tar -xf /share/mesh.tar; install -m 644 mesh.toml /etc/bellwether/; bellwether reload")
        machines = self.boot_from_image({"spot-1": "192.0.2.11", "spot-2": "192.0.2.12"})
        with self.step("a machine shuts down", boxes.LEASE / 2) as act:
            self.power_off(machines.pop(act.node))
        ((name, last),) = machines.items()
        self.assertEqual(boxes.working().node, name)
        self.assertEqual(last.sh("systemctl reload bellwetherd@worker; find /var/lib/bellwether -type f"), "")
        self.check_worker_is_upgraded(last, "bellwetherd@worker")

        self.start_worker_beside_voter(a)
        with self.step("a power cut of the last machine"):
            last.do("cut")
        self.assertEqual(boxes.working().node, "a-worker")
        with self.step("the voter beside the worker restarts", longest_gap=0, restarts=False):
            a.sh("systemctl restart bellwetherd@a; systemctl reload bellwetherd@a-worker")
            a.until("bellwether status --ready")
        self.assertEqual(a.sh("bellwether status --json | jq -r .node"), "a")
        self.check_worker_is_upgraded(a, "bellwetherd@a-worker")

    def test_an_upgrade(self):
        hosts = self.install("apt install /share/old.deb")
        for host in hosts:
            host.sh(printed("--now bellwether-run@"))
        with self.step("the upgrade"):
            for host in hosts:
                before = daemon_pid(host)
                # apt may skip it, because the version stays that of the last release until the next one is cut.
                host.sh("dpkg --install /share/new.deb\n" + RESTART_JOBS)
                self.assertNotEqual(daemon_pid(host), before)
                self.check_access(host)

    def boot_from_image(self, addresses):
        image = self.box("image", "systemd")
        install_job, enable_job = printed("--now bellwether-run@").splitlines()[:2]
        image.sh("\n".join(f"echo {address} {name} >>/etc/hosts" for name, address in ADDRESSES.items()))
        image.sh(printed("apt install") + "tar -xf /share/mesh.tar workers.toml keys/workers.secret\n"
                 + printed("enable bellwetherd@worker")
                 + f"cp tests/release/platforms/job.sh indexer; {install_job}; {enable_job.replace('--now', '')}")
        self.power_off(image)
        machines = {}
        for name, address in addresses.items():
            (boxes.LAB / "boxes" / name).mkdir()
            harness.run("cp", "-a", boxes.LAB / "boxes/image/upper", boxes.LAB / "boxes" / name)
            machines[name] = self.box(name, "systemd", logs=LOGS)
            machines[name].do("plug", "hub", address)
            machines[name].until("bellwether status --ready && systemctl is-active bellwether-run@indexer")
        return machines

    def start_worker_beside_voter(self, host):
        host.sh(printed("bellwetherd@a-worker") + f"""install -D indexer /etc/bellwether/jobs/indexer
            cat >/etc/systemd/system/indexer.service <<'END'\n{printed("BELLWETHER_RUN_DIR=")}
            ExecStart=/usr/bin/bellwether run --election indexer --restart -- /etc/bellwether/jobs/indexer
            KillMode=mixed\nEND
            systemctl start indexer""")
        host.until("bellwether status --ready --run-dir /run/bellwether-worker")

    def check_worker_is_upgraded(self, host, unit):
        pid = f"systemctl show --value --property MainPID {unit}"
        before = host.sh(pid)
        with self.step(f"an upgrade of {unit}"):
            self.assertNotIn("keeps running", host.sh("dpkg --install /share/new.deb"))
        self.assertNotIn(host.sh(pid), (before, "0"))

    def check_purge(self, host):
        host.sh("systemd-run --uid bellwether --service-type exec sleep 600")
        self.assertIn("the user bellwether remains", host.sh("apt purge bellwether"))
        self.assertEqual(host.sh("systemctl list-units --no-legend 'bellwether*'; find /etc -name 'bellwether*'"), "")
