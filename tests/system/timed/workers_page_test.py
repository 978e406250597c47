"""Runs the commands of docs/workers.md as the page prints them, with the voters and each worker as another user."""

import fcntl
import itertools
import re
import shlex
import shutil

import harness
from harness import ROOT, until
from harness.user import NewUser


def commands_in(block):
    return [shlex.split(line, comments=True) for line in block.splitlines()]


def with_own_programs(line):
    return "sh", "-c", f'PATH="$PWD:$PATH" exec {shlex.join(line)}'


def is_locked(path):
    with path.open() as file:
        try:
            fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except BlockingIOError:
            return True
    return False


def shards_of(user):
    return {int(file.name.removeprefix("shard-")) for file in user.home.glob("shard-*") if is_locked(file)}


KEY_STEPS = (ROOT / "docs/security.md").read_text().partition("### Replacing or revoking the key")[2]
PAGE = (ROOT / "docs/workers.md").read_text()
BLOCKS = re.findall(r"(?ms)^```sh\n(.*?)^```", PAGE)
(KEYGEN,), (DAEMON, SERVICE), (SHARDS, JOB), (LIST, TRANSFER, DRAIN, UNDRAIN) = map(commands_in, BLOCKS)
ROTATION = [shlex.split(step) for step in re.findall(r"`(bellwether keygen .*?)`", KEY_STEPS)]
VOTERS = ("alpha", "bravo", "charlie")
INDEXER = '#!/bin/sh\necho "indexing with token $BELLWETHER_TOKEN"\nexec sleep 600\n'
CONSUMER = """#!/bin/sh
sleep 600 & trap "touch told-$BELLWETHER_SHARD; exit" TERM
exec 9>shard-$BELLWETHER_SHARD; flock 9; wait
"""
BACKUP = "#!/bin/sh\necho backed up\n"


class Page(harness.TestCase):
    def start_voters(self):
        self.admin = NewUser(self)
        ports = itertools.count(harness.free_port(10))  # `keygen` chooses the last three.
        config = re.sub(r':\d+"', lambda _: f':{next(ports)}"', (ROOT / "configs/three-nodes.toml").read_text())
        (self.admin.home / "mesh.toml").write_text(config + '[timing]\nlease = "3s"\n')
        self.admin.run("bellwether", "keygen", "--mesh", "mesh.toml")
        for name in VOTERS:
            self.admin.spawn("bellwetherd", "mesh.toml", "--node", name)
        self.admin.run("bellwether", "leader", "--config", "mesh.toml", "--node", "alpha", "--wait", "30s")

    def reload_voters(self):
        for name in VOTERS:
            self.assertNotIn("restart", self.admin.run("bellwether", "reload", "--node", name).out)

    def start_worker(self, line=SERVICE, *options):
        """Returns its user, its daemon and its `run`."""
        user = NewUser(self)
        (user.home / "keys").mkdir(mode=0o700)
        for file in ("workers.toml", "keys/workers.secret"):
            shutil.copy(self.admin.home / file, user.home / file)
        for name, script in ("indexer", INDEXER), ("consumer", CONSUMER), ("backup", BACKUP):
            (user.home / name).write_text(script)
            (user.home / name).chmod(0o755)
        user.run("bellwether", "check", "workers.toml")
        daemon = user.spawn(*DAEMON, *options)
        return user, daemon, user.spawn(*with_own_programs(line))

    def token_of(self, service):
        return int(until(lambda: re.search(r"indexing with token (\d+)\n", service.output()), "it works")[1])

    def test_a_running_mesh_gets_workers_and_then_revokes_their_key(self):
        self.start_voters()
        self.admin.run(*KEYGEN)
        self.reload_voters()
        user, _, service = self.start_worker()
        token = self.token_of(service)
        user.run("bellwether", "is-leader", "--election", "indexer", "--config", "workers.toml")
        user.run("bellwether", "status", "--ready", "--config", "workers.toml")

        for step in ROTATION:
            self.admin.run(*step)
        self.reload_voters()
        _, _, successor = self.start_worker()
        self.assertGreater(self.token_of(successor), token)
        self.assertNotEqual(user.run("bellwether", "is-leader", "--election", "indexer", status=None).status, 0)

    def test_two_workers_share_shards_and_a_job_and_take_orders(self):
        self.start_voters()
        self.admin.run(*KEYGEN)
        self.reload_voters()
        one, two = (self.start_worker(SHARDS, "--node", name)[0] for name in ("web-1", "web-2"))
        until(lambda: len(shards_of(one)) == len(shards_of(two)) == 6, "each has half of the shards")
        self.assertEqual(sum(user.run(*with_own_programs(JOB)).out.count("backed up") for user in (one, two)), 1)

        on_voter = ("--node", "alpha")
        self.assertRegex(self.admin.run(*LIST, *on_voter).out, r"(?s)web-1 .*orders.*web-2 .*orders")
        self.admin.run(*TRANSFER, *on_voter)
        until(lambda: 3 in shards_of(two), "web-2 has the shard")
        held = shards_of(one)
        self.admin.run(*DRAIN, *on_voter)
        self.assertEqual(shards_of(one), set())
        self.assertTrue(held and all((one.home / f"told-{shard}").exists() for shard in held), "each got SIGTERM")
        self.admin.run(*UNDRAIN, *on_voter)
        until(lambda: len(shards_of(one)) == 6, "web-1 has its share again")


if __name__ == "__main__":
    harness.main()
