"""Builds the program of each way to wait."""

from pathlib import Path
from unittest import SkipTest

import harness
from harness import PYTHON, ROOT
from harness.places import LIBRARIES
from integration.ends import ways

PACKAGES = ("Python", "asyncio", "Go", "Node", "Java", "Cpp")
WAYS = ("run", *PACKAGES, "C", "HTTP")
# `run` ends with status 124 after --wait.
LOOP = 'while :; do "$@"; [ $? = 124 ] || exit; echo "timeout: "; done'


class Programs(ways.Programs):
    sources, java_class = Path(__file__).resolve().parent, "Waiter"

    def __init__(self, folder):
        super().__init__(folder)
        self._commands |= {"C": [folder / "waiter"], "HTTP": [PYTHON, folder / "program.py", "http"]}

    def build_c(self):
        harness.need("cc")
        if not (LIBRARIES / "libbellwether.so").exists():
            raise SkipTest("libbellwether.so is not in the folder above BELLWETHER_BIN")
        harness.run("cc", "-I", ROOT / "client", "-o", *self._commands["C"], self.sources / "waiter.c",
                    "-L", LIBRARIES, f"-Wl,-rpath,{LIBRARIES}", "-lbellwether")

    def command(self, way, variables):
        if way != "run":
            return self._commands[way]
        kind = {"service": [], "job": ["--once-per", "1d"], "set": ["--shards", "1"]}[variables["KIND"]]
        wait = ["--wait", f"{1000 * float(variables['TIMEOUT']):.0f}ms"] if "TIMEOUT" in variables else []
        line = [self._run, "run", "--election", variables["ELECTION"], *kind, *wait, "--", "echo", "begins"]
        return ["sh", "-c", LOOP, "sh", *line] if "LOOP" in variables else line
