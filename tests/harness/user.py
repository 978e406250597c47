"""For tests of the default directories, whose names contain the id of the user."""

import random
import shutil
import unittest
from pathlib import Path
from typing import Any

from .case import TestCase
from .places import BIN, environment
from .process import Process, Result, Word, run


class NewUser:
    """Runs commands in user namespaces, under an id that has never used bellwether."""

    def __init__(self, test: TestCase) -> None:
        self.uid = random.randrange(10**9, 2 * 10**9)
        self.home = test.folder()
        self.dev_base = Path(f"/tmp/bellwether-dev-{self.uid}")
        self.variables = {"HOME": str(self.home), "XDG_STATE_HOME": "", "XDG_RUNTIME_DIR": "",
                          "BELLWETHER_RUN_DIR": "", "BELLWETHER_BIN": str(BIN)}
        self._prefix = self._as_user = ["unshare", f"--map-user={self.uid}", f"--map-group={self.uid}"]
        self._test = test
        for sign in ("/run/bellwether", "/etc/bellwether/mesh.toml", "/etc/bellwether.toml"):
            if Path(sign).exists():
                raise unittest.SkipTest(f"this host has a real mesh: {sign}")
        if (trial := self.run("true", status=None)).status != 0:
            raise unittest.SkipTest(f"it needs user namespaces: {trial.text}")
        for kind in ("", "mesh-", "dev-"):
            test.addCleanup(shutil.rmtree, f"/tmp/bellwether-{kind}{self.uid}", ignore_errors=True)

    def run(self, *command: Word, status: int | None = 0) -> Result:
        return run(*self._prefix, *command, status=status, env=environment() | self.variables, cwd=self.home)

    def spawn(self, *command: Word, **options: Any) -> Process:
        process = Process([*self._prefix, *command], self._test.folder() / "terminal.log",
                          env=environment() | self.variables, cwd=self.home, **options)
        self._test.addCleanup(process.close)
        return process

    def start_dev_node(self) -> Process:
        node = self.spawn("bellwetherd", "--dev")
        self.run("bellwether", "leader", "--run-dir", self.dev_base, "--wait", "30s")
        return node

    def see_in_etc(self, file: str) -> None:
        """Later commands see an /etc of their own, with only this file and what Debian's JVM needs."""
        etc = self._test.folder()
        for folder in Path("/etc").glob("java-*"):
            shutil.copytree(folder, etc / folder.name, symlinks=True)
        script = f'mount --bind {etc} /etc; install -D /dev/null /etc/{file}; exec "$@"'
        self._prefix = ["unshare", "--map-root-user", "--mount", "sh", "-ec", script, "-", *self._as_user]
