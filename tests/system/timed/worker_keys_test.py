"""Keys are replaced and revoked by the steps of the manual, while shards run on workers."""

import re
import shutil

import harness
from harness import BIN, ROOT, holds, now, until
from harness.places import environment

SHARDS = 4
NEW_KEY, USE_NEW_KEY, DROP_OLD_KEY = re.findall(r"`(bellwether keygen [^`]*-key workers)`",
                                                (ROOT / "docs/security.md").read_text())


class _Shards(harness.TestCase):
    def setUp(self):
        """Two workers have even shares. The working copy has all files and secrets."""
        self.hosts = mesh = self.mesh(workers=8, lease=2)
        self.copy = self.folder()
        (self.copy / "mesh.toml").write_text(mesh.file())
        for node in mesh:
            shutil.copytree(node.home / "keys", self.copy / "keys", dirs_exist_ok=True)
        (self.copy / "keys/workers.secret").touch(mode=0o600)
        (self.copy / "keys/workers.secret").write_bytes(mesh.workers_secret + b"\n")
        self.in_copy("bellwether keygen --mesh mesh.toml --workers")
        self.shards = [mesh.job(f"orders-{shard}") for shard in range(SHARDS)]
        self.workers = [self.start(name) for name in ("one", "two")]
        for worker in self.workers:
            worker.spawn("bellwether", "run", "--election", "orders", "--shards", SHARDS, "--restart", "--", "sh", "-c",
                         'exec "$@" "$0/orders-$BELLWETHER_SHARD.journal"', mesh.folder, *self.shards[0].command[:-1])
        until(lambda: sorted(node for node, *_ in self.work()) == ["one", "one", "two", "two"], "the shares are even")

    def in_copy(self, command, status=0):
        env = environment() | {"BELLWETHER_BIN": str(BIN), "MESH": str(self.hosts.folder)}
        return harness.run("bash", "-c", command, cwd=self.copy, env=env, status=status)

    def give_files(self, worker):
        worker.give((self.copy / "workers.toml").read_text(), (self.copy / "keys/workers.secret").read_bytes())

    def start(self, name, file=None):
        worker = self.hosts.worker(name)
        self.give_files(worker)
        worker.start(file=file)
        self.until_linked(worker)
        return worker

    @staticmethod
    def until_linked(worker):
        until(lambda: worker.status()["linked"] == 3, f"{worker} reaches all voters")

    def reload_voters(self):
        self.hosts.reload((self.copy / "mesh.toml").read_text())

    def work(self):
        """Waits for new work in each shard."""
        return [(act.node, act.token, act.pid) for act in (shard.working() for shard in self.shards)]

    def assert_goes_on(self, work):
        holds(lambda: self.work() == work, "no shard has stopped", 1.25 * self.hosts.lease)
        self.assertEqual(self.work(), work)


class KeyOfTheWorkers(_Shards):
    def test_it_is_replaced_while_all_work_goes_on_and_then_revoked(self):
        one, two = self.workers
        work = self.work()
        self.in_copy(NEW_KEY)
        self.reload_voters()
        self.in_copy(USE_NEW_KEY)
        self.assertIn("one and two use the old key", self.hosts["a"].until_finding("workers_have_old_key")["sentence"])
        for worker, left in (one, ["two"]), (two, []):
            self.give_files(worker)
            worker.cli("reload")
            until(lambda: re.findall(r"(?m)^([a-z]+) .* with the old key", self.hosts["a"].cli("workers").out) == left,
                  f"the list says that {left} have the old key")
        self.in_copy(DROP_OLD_KEY)
        self.reload_voters()
        self.assert_goes_on(work)
        for worker in self.workers:
            self.assertEqual(worker.status()["linked"], 3)

        for step in (NEW_KEY, USE_NEW_KEY, DROP_OLD_KEY):
            self.in_copy(step)
        self.reload_voters()
        revoked = now()
        self.give_files(one)
        one.cli("reload")
        for shard in self.shards:
            shard.working(on=one)
        until(lambda: "refuses the key of this worker" in two.log(), "the other worker says why it has no work")
        last = max(act.end for shard in self.shards for act in shard.acts() if act.node == "two")
        self.assertLess(last - revoked, 1e9 * self.hosts.lease, "the old key worked for more than a lease")


class KeysOfTheVoters(_Shards):
    def test_the_script_stops_no_work_and_new_workers_can_start_with_each_file_that_it_hands_out(self):
        script, work = harness.plain(ROOT) / "tools/rotate_keys.sh", self.work()
        before = (self.copy / "mesh.toml").read_text()
        self.assertIn("docs/security.md", self.in_copy(f"{script} mesh.toml --node workers", status=2).err)
        self.assertEqual((self.copy / "mesh.toml").read_text(), before)

        each = ('export BELLWETHER_RUN_DIR=$MESH/run/demo/$NODE; cp mesh.toml $MESH/$NODE && '
                'cp keys/$NODE.secret $MESH/$NODE/keys && bellwether reload && sleep 0.5 && '
                'until bellwether status --ready; do sleep 0.1; done')
        self.in_copy(f"{script} mesh.toml --each '{each}' --workers 'cp --backup=simple workers.toml given'")
        self.assert_goes_on(work)
        self.assertEqual(self.in_copy("bellwether check mesh.toml --json").json["warnings"], [])
        for worker in self.workers:
            self.until_linked(worker)
        for name, file in (("early", "given~"), ("late", "given")):
            self.start(name, (self.copy / file).read_text())


if __name__ == "__main__":
    harness.main()
