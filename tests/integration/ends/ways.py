"""Builds the program of each way to lead, with the packages of this checkout or of a release."""

from pathlib import Path

import harness
from harness import PYTHON, ROOT
from integration.clients import cpp, java
from integration.clients.packages import shell

HERE = Path(__file__).resolve().parent


class Programs:
    sources, java_class = HERE, "Program"

    def __init__(self, folder, release=None):
        harness.need("git", "go", "node", "javac")
        self._run = harness.BIN / "bellwether"
        root = harness.plain(ROOT)
        shell(f"git -C {root} archive {release} client | tar -x" if release else f"ln -s {root}/client .", folder)
        shell(f"""cp {harness.plain(self.sources)}/program.* .
                  ln -s client/python/bellwether .
                  mkdir node_modules; ln -s ../client/node node_modules/bellwether-client
                  go mod init program; go mod edit -require bellwether@v0.0.0 -replace bellwether=./client/go
                  go build program.go""", folder)
        library = "client/java/src/main/java/bellwether/**/*.java"
        java.javac("-d", folder / "classes", self.sources / f"{self.java_class}.java", *ROOT.glob(library))
        if release:  # The program may name a newer option, which the JVM looks for only when it is used.
            java.javac("-d", folder / "classes", *folder.glob(library))
        self._commands = {
            "run": ["bash", folder / "program.sh"],
            "Python": [PYTHON, folder / "program.py"],
            "asyncio": [PYTHON, folder / "program.py", "asyncio"],
            "Go": [folder / "program"],
            "Node": ["node", folder / "program.js"],
            "Java": [*java.JAVA, "-cp", folder / "classes", self.java_class],
        }
        if not release:  # Its library would have to be built.
            self._commands["Cpp"] = [cpp.build(folder / "cpp", (self.sources / "program.cpp").read_text())]

    def command(self, way, variables):
        if way != "run":
            return self._commands[way]
        line = [self._run, "run", "--election", variables["ELECTION"], "--restart"]
        if int(variables["SHARDS"]):
            line += ["--shards", variables["SHARDS"]]
        if seconds := variables.get("STUCK_AFTER"):
            line += ["--stuck-after", f"{seconds}s", "--start-within", f"{seconds}s"]
        return [*line, "--", *self._commands[way]]
