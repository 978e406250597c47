"""docs/versions.md with the archives alone: an older mesh is upgraded, moves its work to workers, and goes back."""

import time
from collections import Counter

import boxes
import harness
from hosts import ADDRESSES, CONFIG, LOGS, RESTART_JOBS, Hosts, printed

INSTALL_OLD = "mkdir -p old; tar -C old -xf /share/old.tar.gz; old/*/install.sh\n"
INSTALL_NEW = "cp build/archives/* .\n" + printed("sha256sum")
WORKERS = {"spot-1": "192.0.2.11", "spot-2": "192.0.2.12"}
SLOTS = boxes.SHARE / "slots"
SHARDS = [boxes.SHARE / f"journal{shard}" for shard in range(6)]
# The units beside bellwether-run@indexer. The loop stands in for cron, which calls only once a minute.
UNITS = {
    "orders": f"/usr/bin/bellwether run --election orders --shards {len(SHARDS)} --restart -- "
              "sh -c 'JOURNAL=/share/journal$$BELLWETHER_SHARD exec /srv/indexer'",
    "report": "/bin/sh -c 'while :; do bellwether run --election report --once-per 2s -- /srv/report; sleep 0.7; done'",
}
REPORT = '#!/bin/sh\necho "$BELLWETHER_SLOT $BELLWETHER_TOKEN $BELLWETHER_NODE" >>/share/slots'
RESTART_ALL = RESTART_JOBS.replace("'bellwether-run@*'", "'bellwether-run@*' " + " ".join(UNITS))


def runs():
    return [line.split() for line in SLOTS.read_text().split("\n")[:-1]]


def owners(since):
    """The host of each shard that has worked since then."""
    return [acts[-1].node for acts in map(boxes.acts, SHARDS) if acts and acts[-1].end > since]


class Upgrade(Hosts):
    def test_from_an_older_release_to_workers_and_back(self):
        for file in SLOTS, *SHARDS:
            file.write_text("")
        a, b, c = voters = list(self.install(INSTALL_OLD))
        for host in voters:
            host.sh(printed("--now bellwether-run@"))
            self.start_units(host)
        self.until_work_is_on(voters)
        old_version = a.sh("bellwether status --json | jq -r .version")

        self.install_on_each(INSTALL_NEW, boxes.VERSION)
        a.sh(f"""cp {CONFIG} mesh.toml; cp mesh.toml /share/without-workers.toml
            bellwether keygen --mesh mesh.toml --workers; tar -cf /share/mesh.tar mesh.toml workers.toml keys""")
        for host in voters:
            host.sh(f"tar -xf /share/mesh.tar; install -m 644 mesh.toml {CONFIG}; bellwether reload")
            host.sh("sed -i 's/--restart/& --grace 30s/' /etc/systemd/system/orders.service; systemctl daemon-reload")
        with self.step("the work moves to workers"):
            workers = [self.start_worker(name, address) for name, address in WORKERS.items()]
            self.until_work_is_on(workers, callers=voters + workers)
        for host in voters:
            host.sh("systemctl stop report")
        b.sh("bellwether pause report; bellwether resume report")  # The older one must bear these records.
        self.until_work_is_on(workers)

        with self.step("the work moves back to the voters"):
            for host in voters:
                host.sh("systemctl start report")
            for host in workers:
                self.power_off(host)
            self.until_work_is_on(voters)
        for host in voters:
            host.sh(f"""install -m 644 /share/without-workers.toml {CONFIG}
                printf '[election]\\nhandover_timeout = "32s"\\n' >>{CONFIG}; bellwether reload""")
        self.install_on_each(INSTALL_OLD, old_version)

        for journal in SHARDS:
            harness.assert_never_two(boxes.acts(journal), journal.name)
        for numbers in [int(slot) for slot, _, _ in runs()], [int(token) for _, token, _ in runs()]:
            self.assertEqual(numbers, sorted(set(numbers)), "UNSAFE: a slot ran twice, or a token has not risen")
        print(f"\n  {len(runs())} slots, {sum(len(boxes.acts(each)) for each in SHARDS)} starts of shards", end=" ")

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
        host.sh(INSTALL_NEW + "tar -xf /share/mesh.tar workers.toml keys/workers.secret\n"
                + printed("enable bellwetherd@worker") + f"""systemctl start bellwetherd@worker
                cp tests/platforms/job.sh indexer; {install_job}; {enable_job}""")
        self.start_units(host)
        return host

    def install_on_each(self, install, version):
        """By the steps for the maintenance of a host."""
        with self.step(f"each host changes to {version}"):
            for host in reversed(self.hosts.values()):
                host.until("bellwether forecast && bellwether drain --keep")
                host.sh(install + RESTART_ALL + "bellwether undrain")
                self.assertEqual(host.sh("bellwether status --json | jq -r .version"), version)
                self.until_work_is_on(self.hosts.values())

    def until_work_is_on(self, hosts, callers=None):
        names, since, known = [host.name for host in hosts], time.time_ns(), len(runs())
        even = dict.fromkeys(names, len(SHARDS) // len(names))
        harness.until(lambda: Counter(owners(since)) == even, f"{names} have even shares", 90)
        harness.until(lambda: boxes.working().node in names, f"one of {names} runs the service", 90)
        harness.until(lambda: {node for _, _, node in runs()[known:]} & {host.name for host in callers or hosts},
                      "the scheduled job runs", 90)
