"""docs/versions.md with the archives alone: an older mesh with workers is upgraded, turns patient, and goes back."""

import json
import re
import time
from collections import Counter

import boxes
import harness
from hosts import ADDRESSES, CONFIG, LOGS, RESTART_JOBS, Hosts, printed

INSTALL_OLD = "mkdir -p old; tar -C old -xf /share/old.tar.gz; old/*/install.sh\n"
INSTALL_NEW = "cp build/archives/* .\n" + printed("sha256sum")
ENABLE_WORKER = printed("enable bellwetherd@worker")
WORKERS = {"spot-1": "192.0.2.11", "spot-2": "192.0.2.12"}
SLOTS = boxes.SHARE / "slots"
SHARDS = [boxes.SHARE / f"journal{shard}" for shard in range(6)]
PAUSED = boxes.SHARE / "journal-of-mailer"
# The units beside bellwether-run@indexer. The loop stands in for cron, which calls only once a minute.
UNITS = {
    "orders": f"/usr/bin/bellwether run --election orders --shards {len(SHARDS)} --restart --grace 30s -- "
              "sh -c 'JOURNAL=/share/journal$$BELLWETHER_SHARD exec /srv/indexer'",
    "report": "/bin/sh -c 'while :; do bellwether run --election report --once-per 2s -- /srv/report; sleep 0.7; done'",
    "mailer": f"/usr/bin/bellwether run --election mailer --restart -- env JOURNAL=/share/{PAUSED.name} /srv/indexer",
}
REPORT = '#!/bin/sh\necho "$BELLWETHER_SLOT $BELLWETHER_TOKEN $BELLWETHER_NODE" >>/share/slots'
BACKUP = "bellwether run --election backups --once-per 1d"
RESTART_ALL = RESTART_JOBS.replace("'bellwether-run@*'", "'bellwether-run@*' " + " ".join(UNITS))
DRAIN_VOTER = re.search("`([^`]* drain --keep.*?)`", (harness.ROOT / "docs/versions.md").read_text())[1]
# The steps of docs/changes.md, as lease and heartbeat.
TO_PATIENT = [("18s", "250ms")]
TO_CLOUD = [("5s", "250ms"), ("2s", "100ms"), ("1100ms", "100ms")]
WAIT_AFTER = "5s"  # After this step, each `run` gets a minute to learn the shorter lease.


def runs():
    return [line.split() for line in SLOTS.read_text().split("\n")[:-1]]


def owners(since):
    """The host of each shard that has worked since then."""
    return [acts[-1].node for acts in map(boxes.acts, SHARDS) if acts and acts[-1].end > since]


def starts():
    return sum(len(boxes.acts(journal)) for journal in (boxes.JOURNAL, *SHARDS))


def past_runs(host, job):
    listed = json.loads(host.sh(f"bellwether jobs {job} --json"))["runs"]
    return [(run["slot"], run["result"]) for run in listed if run["result"] in ("failed", "succeeded")]


class Upgrade(Hosts):
    def test_a_mesh_with_workers_a_pause_and_past_runs_is_upgraded_turns_patient_and_goes_back(self):
        a, b, _ = self.start_old_mesh()
        old_version = a.sh("bellwether status --json | jq -r .version")
        self.workers[0].sh(f"{BACKUP} -- false", status=1)
        b.sh("bellwether pause mailer")
        before_pause = boxes.acts(PAUSED)
        (slot, _), = past_runs(a, "backups")
        make_up = f"{BACKUP} --slot {slot} -- true"

        self.install_on_each(self.voters + self.workers, INSTALL_NEW, boxes.VERSION)
        self.assertEqual(past_runs(b, "backups"), [(slot, "failed")])
        self.workers[1].sh(make_up)
        self.change_timing(TO_PATIENT)
        self.check_outage_of_voters()
        b.sh("bellwether pause report; bellwether resume report")  # The older one must bear these records.
        self.change_timing(TO_CLOUD)
        self.install_on_each(self.workers + self.voters, INSTALL_OLD, old_version)

        self.assertCountEqual(past_runs(b, "backups"), [(slot, "failed"), (slot, "succeeded")])
        self.assertIn("has succeeded", a.sh(make_up, status=124))
        self.assertEqual(boxes.acts(PAUSED), before_pause, "UNSAFE: paused work has run")
        a.sh("bellwether resume mailer")
        harness.until(lambda: boxes.acts(PAUSED) != before_pause, "the paused service runs again")
        with self.step("the work moves to the voters"):
            for host in self.workers:
                self.power_off(host)
            self.until_work_is_on(self.voters)

        for journal in PAUSED, *SHARDS:
            harness.assert_never_two(boxes.acts(journal), journal.name)
        for numbers in [int(slot) for slot, _, _ in runs()], [int(token) for _, token, _ in runs()]:
            self.assertEqual(numbers, sorted(set(numbers)), "UNSAFE: a slot ran twice, or a token has not risen")
        print(f"\n  {len(runs())} slots, {starts()} starts of the service and the shards", end=" ")

    def start_old_mesh(self):
        for file in SLOTS, PAUSED, *SHARDS:
            file.write_text("")
        self.voters = list(self.install(INSTALL_OLD))
        for host in self.voters:
            host.sh(printed("--now bellwether-run@"))
            self.start_units(host)
        self.until_work_is_on(self.voters)
        self.voters[0].sh(f"""cp {CONFIG} mesh.toml; bellwether keygen --mesh mesh.toml --workers
            tar -cf /share/mesh.tar mesh.toml workers.toml keys""")
        for host in self.voters:
            host.sh(f"tar -xf /share/mesh.tar; install -m 644 mesh.toml {CONFIG}; bellwether reload")
        with self.step("the work moves to workers"):
            self.workers = [self.start_worker(name, address) for name, address in WORKERS.items()]
            self.until_work_is_on(self.workers)
        return self.voters

    def start_units(self, host):
        host.sh(f"install /dev/stdin report <<'END'\n{REPORT}\nEND")
        unit = boxes.printed("jobs.md", "# /etc/systemd/system/indexer.service")
        example = next(line for line in unit.splitlines() if line.startswith("ExecStart="))
        daemon = "worker" if host.name in WORKERS else host.name
        for name, command in UNITS.items():
            text = unit.replace(example, f"ExecStart={command}").replace("@a.", f"@{daemon}.")
            host.sh(f"cat >/etc/systemd/system/{name}.service <<'END'\n{text}END\nsystemctl enable --now {name}")

    def start_worker(self, name, address):
        host = self.box(name, "systemd", logs=LOGS)
        host.do("plug", "hub", address)
        host.sh("\n".join(f"echo {address} {voter} >>/etc/hosts" for voter, address in ADDRESSES.items()))
        install_job, enable_job = printed("--now bellwether-run@").splitlines()[:2]
        host.sh(INSTALL_OLD + "tar -xf /share/mesh.tar workers.toml keys/workers.secret\n"
                + ENABLE_WORKER + f"""systemctl start bellwetherd@worker
                cp tests/release/platforms/job.sh indexer; {install_job}; {enable_job}""")
        self.start_units(host)
        return host

    def install_on_each(self, hosts, install, version):
        """By the steps for the maintenance of a host."""
        with self.step(f"each host changes to {version}"):
            for host in hosts:
                host.until("bellwether drain" if host in self.workers else DRAIN_VOTER)
                host.sh(install + RESTART_ALL + "bellwether undrain")
                self.assertEqual(host.sh("bellwether status --json | jq -r .version"), version)
                self.until_work_is_on(self.workers)

    def change_timing(self, steps):
        for lease, heartbeat in steps:
            with self.step(f"the lease becomes {lease}", restarts=False):
                for host in self.voters:
                    host.sh(f"""sed -i 's/^lease = .*/lease = "{lease}"/' {CONFIG}
                        sed -i '/^heartbeat = "[0-9]/s/".*"/"{heartbeat}"/' {CONFIG}""")
                for host in reversed(self.voters):
                    host.sh(f"systemctl restart bellwetherd@{host.name}")
                    host.until("bellwether status --ready")
                if lease == WAIT_AFTER:
                    time.sleep(60)
                self.until_work_is_on(self.workers)

    def check_outage_of_voters(self):
        before = starts()
        with self.step("two voters stand still for 10 s", longest_gap=0, restarts=False):
            for signal, seconds in ("STOP", 10), ("CONT", 10):
                for host in self.voters[1:]:
                    host.sh(f"systemctl kill --signal {signal} bellwetherd@{host.name}")
                time.sleep(seconds)
        self.assertEqual(starts(), before)

    def until_work_is_on(self, hosts):
        names, since, known = [host.name for host in hosts], time.time_ns(), len(runs())
        even = dict.fromkeys(names, len(SHARDS) // len(names))
        harness.until(lambda: Counter(owners(since)) == even, f"{names} have even shares", 90)
        harness.until(lambda: boxes.working().node in names, f"one of {names} runs the service", 90)
        harness.until(lambda: {node for _, _, node in runs()[known:]} & set(names), "the scheduled job runs", 90)
