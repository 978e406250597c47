"""A mesh of 0.4.0 with a service, a job and shards is upgraded host by host, its work moves to workers, and all goes
back, by the steps of docs/versions.md. By what the commands write, no work runs twice and no token falls.

It needs BELLWETHER_RELEASES with d66b8d2.
"""

from collections import Counter

import harness
from harness import until

CALLS = ("while :; do bellwether run --election report --once-per 2s -- "
         "sh -c 'echo $BELLWETHER_SLOT $HOST >>../slots'; sleep 0.7; done")


class RoundTrip(harness.TestCase):
    def test_to_this_version_to_workers_and_back(self):
        old = harness.release("d66b8d2")
        self.hosts = mesh = self.mesh(workers=8, start=False)
        with_workers = mesh.file()
        table, mesh.workers_table = mesh.workers_table, {}
        without_workers = mesh.file(**{node.name: {"workers": None} for node in mesh})
        ports = {node: node.settings.pop("workers") for node in mesh}
        mesh.give(without_workers)
        for node in mesh:
            node.bin = old
        mesh.boot()
        self.indexer, self.orders, self.calls = mesh.job("indexer"), harness.ShardSet(6, mesh.folder), {}
        (mesh.folder / "slots").touch()
        for node in mesh:
            self.start_work(node)
        self.until_work_is_on(*mesh)

        self.install(harness.BIN)
        mesh.reload(with_workers)
        mesh.workers_table = table
        for node, port in ports.items():
            node.settings["workers"] = port
        workers = [mesh.worker("w1"), mesh.worker("w2")]
        for worker in workers:
            worker.start()
            self.start_work(worker)
        for node in mesh:
            self.stop_work(node)
        self.until_work_is_on(*workers)
        for order in ("pause", "resume"):
            mesh["a"].cli(order, "report")
        self.until_work_is_on(*workers)

        for node in mesh:
            self.start_work(node)
        for worker in workers:
            self.stop_work(worker)
            worker.stop()
        mesh.reload(without_workers)
        self.install(old)
        self.orders.judge()
        self.assertEqual([slot for slot, runs in Counter(slot for slot, _ in self.slots()).items() if runs > 1], [])

    def install(self, programs):
        for node in reversed(list(self.hosts)):
            until(lambda: node.cli("drain", status=None).status == 0, f"other hosts take the work of {node}")
            self.stop_work(node)
            node.bin = programs
            node.restart()
            self.start_work(node)
            node.until_ready()
            self.until_work_is_on(*self.hosts)

    def start_work(self, host):
        self.indexer.run_on(host)
        self.orders.run_on(host)
        self.calls[host.name] = host.spawn("sh", "-c", CALLS)

    def stop_work(self, host):
        for processes in (self.indexer.runs, self.orders.runs, self.calls):
            processes[host.name].stop()

    def slots(self):
        return [line.split() for line in (self.hosts.folder / "slots").read_text().split("\n")[:-1]]

    def until_work_is_on(self, *hosts):
        names, known = {host.name for host in hosts}, len(self.slots())
        self.orders.until_even(*hosts)
        until(lambda: self.indexer.working().node in names, "the service runs there")
        until(lambda: any(host in names for _, host in self.slots()[known:]), "the job runs there")


if __name__ == "__main__":
    harness.main()
