"""How each of the four packages is installed outside the checkout, and how a test starts its driver."""

import re
import shutil
import subprocess
import tempfile
import time
from pathlib import Path

import harness
from harness import PYTHON, ROOT, run
from harness.places import environment

from . import java

DRIVERS = Path(__file__).resolve().parent
OLDEST = Path("/usr/local/libexec/bellwether-tests/oldest/bin")
# No package comes from the checkout or from the network.
OFFLINE = {"PYTHONPATH": "", "PIP_NO_INDEX": "1", "GOPROXY": "off",
           "npm_config_offline": "true", "npm_config_audit": "false", "npm_config_update_notifier": "false",
           "SLEPT_NS": str(max(harness.now() - time.monotonic_ns() for _ in range(100)))}


def oldest(program):
    """The oldest version that we promise, if tools/install-dependencies.sh has installed it, or else the usual one."""
    return str(OLDEST / program) if (OLDEST / program).exists() else program


def shell(script, folder):
    run("sh", "-ec", script, cwd=folder, env=environment() | OFFLINE, timeout=600)


class Package:
    """A subclass names its folder in client/, and says how to install its package and to build a program."""

    after_sigterm = 0  # The exit status.
    default_grace = {}  # In the query of a service.
    release = None  # The commit from which the package and its driver come, in place of the checkout.

    @classmethod
    def setUpClass(cls):
        harness.need("git", *cls.tools)
        cls.home = Path(tempfile.mkdtemp())
        tree = cls.sources()
        shutil.copytree(tree / "client" / cls.package, cls.home / "origin/client" / cls.package,
                        ignore=shutil.ignore_patterns("target"))
        shell("git init && git add . && git -c user.name=test -c user.email=test@localhost commit --no-gpg-sign -m all "
              "&& git clone . ../bellwether", cls.home / "origin")
        cls.driver = cls.program(cls.project("from-archive", cls.from_archive),
                                 (tree / DRIVERS.relative_to(ROOT) / cls.source).read_text())

    @classmethod
    def sources(cls):
        if not cls.release:
            return ROOT
        harness.release(cls.release)  # Where that was built, git has its commit.
        tree = Path(tempfile.mkdtemp())
        shell(f"git -C {harness.plain(ROOT)} archive {cls.release} client tests/integration/clients | tar -x", tree)
        return tree

    @classmethod
    def project(cls, name, install):
        (cls.home / name).mkdir()
        shell(f"{cls.new_project}\n{install}", cls.home / name)
        return cls.home / name

    def start(self, node, *words, program=None, **variables):
        variables = environment() | OFFLINE | {"BELLWETHER_RUN_DIR": str(node.run_dir), "HOST": str(node)} | variables
        command = [*(program or self.driver), *words]
        if isinstance(node, harness.Node):
            return node.spawn(*command, env=variables, stdin=subprocess.PIPE)
        process = harness.Process(command, self.folder() / "driver.log", env=variables, stdin=subprocess.PIPE)
        self.addCleanup(process.close)
        return process

    def assert_ends(self, driver, status, text="^"):
        self.assertEqual(driver.wait(), status, driver.output())
        self.assertRegex(driver.output(), text)


class Python(Package):
    package, source, tools = "python", "driver.py", ()
    new_project = f'python3() {{ {PYTHON} "$@" --without-pip; }}'  # The pip of the system saves seconds.
    from_archive = """python3 -m venv --system-site-packages .venv
                      .venv/bin/python -m pip wheel --no-build-isolation ../bellwether/client/python
                      .venv/bin/python -m pip install bellwether_client-*.whl"""

    @staticmethod
    def program(project, text):
        (project / "main.py").write_text(text)
        if "Python 3.11" in text or not (OLDEST / "python3").exists():
            return [project / ".venv/bin/python", "-u", project / "main.py"]
        return ["env", f"PYTHONPATH={next(project.glob('.venv/lib/*/site-packages'))}", oldest("python3"), "-u",
                project / "main.py"]


class Go(Package):
    package, source, tools = "go", "driver.go", ("go",)
    new_project = "go mod init service"
    from_archive = """git -C ../bellwether archive --prefix=client/ HEAD:client/go | tar -x
                      go mod edit -require bellwether@v0.0.0 -replace bellwether=./client"""

    @staticmethod
    def program(project, text):
        (project / "main.go").write_text(text)
        shell(f"{oldest('go')} build", project)
        return [project / "service"]


class NodeJs(Package):
    package, source, tools = "node", "driver.js", ("node", "npm")
    new_project = "echo {} > package.json"
    from_archive = 'npm install "./$(npm pack ../bellwether/client/node)"'

    @staticmethod
    def program(project, text):
        main = project / ("main.mjs" if text.startswith("import") else "main.js")
        main.write_text(text)
        return ["node", main]


class Java(Package):
    package, source, tools = "java", "Driver.java", ("java", "javac")
    new_project = from_archive = ""
    after_sigterm = 143
    default_grace = {"grace_ms": "18000"}  # The interrupt comes after 8 s, and then the work has the usual 10 s.

    @classmethod
    def program(cls, project, text):
        if project.name == "from-archive":
            cls.jar = java.build(project)
        jar = next(project.glob(".m2/repository/bellwether/*/*/*.jar"), cls.jar)
        main = re.search(r"public class (\w+)", text)[1]
        (project / f"{main}.java").write_text(text)
        as_module = ["--module-path", jar, "--add-modules", "bellwether.client"]
        java.javac(*as_module, "-d", project, project / f"{main}.java")
        return [*java.JAVA, "-cp", f"{jar}:{project}", main]
