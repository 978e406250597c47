"""Runs the commands of docs/workers.md as the page prints them, with the voters and each worker as another user."""

import itertools
import re
import shlex
import shutil

import harness
from harness import ROOT, until
from harness.user import NewUser


def commands_in(block):
    return [shlex.split(line, comments=True) for line in block.splitlines()]


PAGE = (ROOT / "docs/workers.md").read_text()
(KEYGEN,), (DAEMON, SERVICE), ROTATION = map(commands_in, re.findall(r"(?ms)^```sh\n(.*?)^```", PAGE))
VOTERS = ("alpha", "bravo", "charlie")
INDEXER = '#!/bin/sh\necho "indexing with token $BELLWETHER_TOKEN"\nexec sleep 600\n'


class Page(harness.TestCase):
    def start_voters(self):
        self.admin = NewUser(self)
        ports = itertools.count(harness.free_port(9))  # `keygen` chooses the last three.
        config = re.sub(r':\d+"', lambda _: f':{next(ports)}"', (ROOT / "configs/three-nodes.toml").read_text())
        (self.admin.home / "mesh.toml").write_text(config + '[timing]\nlease = "1500ms"\n')
        self.admin.run("bellwether", "keygen", "--mesh", "mesh.toml")
        for name in VOTERS:
            self.admin.spawn("bellwetherd", "mesh.toml", "--node", name)
        self.admin.run("bellwether", "leader", "--config", "mesh.toml", "--node", "alpha", "--wait", "30s")

    def reload_voters(self):
        for name in VOTERS:
            self.assertNotIn("restart", self.admin.run("bellwether", "reload", "--node", name).out)

    def start_worker(self):
        """Returns its user, its daemon and its `run`."""
        user = NewUser(self)
        (user.home / "keys").mkdir(mode=0o700)
        for file in ("workers.toml", "keys/workers.secret"):
            shutil.copy(self.admin.home / file, user.home / file)
        (user.home / "indexer").write_text(INDEXER)
        (user.home / "indexer").chmod(0o755)
        user.run("bellwether", "check", "workers.toml")
        daemon = user.spawn(*DAEMON)
        return user, daemon, user.spawn("sh", "-c", f'PATH="$PWD:$PATH" exec {shlex.join(SERVICE)}')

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

    def test_the_readme_has_the_same_lines(self):
        block = re.search(r"(?ms)^```\n(bellwether keygen [^\n]* --workers.*?)^```", (ROOT / "README.md").read_text())
        self.assertEqual(commands_in(block[1]), [KEYGEN, DAEMON, SERVICE])


if __name__ == "__main__":
    harness.main()
