"""No stop signal is lost on a busy host: by `run`, `with-worker`, or the programs of the packages' READMEs.

The signals come at random moments while a program starts, waits, starts its shards, or works.
"""

import itertools
import os
import random
import signal
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import harness
from harness import PYTHON, ROOT, manual, until
from harness.process import Word
from integration.clients import cpp, java
from integration.clients.packages import shell

SIGNALS = 50
AT_ONCE = 4  # Programs that start and stop side by side, which keeps the processors busy.
MOMENTS = {"starts": 0.3, "waits": 2, "begins": 0.01, "works": 0.5}  # The most seconds from each to the signal.
WORKS = "a short piece"
COMMAND = ("--restart", "--", "sh", "-c", f"echo {WORKS}; exec sleep 600")
STOPS = (signal.SIGTERM, signal.SIGINT, signal.SIGQUIT)


def examples(package: str, language: str) -> list[str]:
    return [block for block in manual.blocks(f"client/{package}/README.md", language) if WORKS in block]


class StopSignals(harness.TestCase):
    def stop_often(self, commands: Sequence[Sequence[Word]], by: Sequence[signal.Signals] = (signal.SIGTERM,),
                   with_worker: bool = False) -> None:
        """Each lane has a mesh of its own, because the programs have fixed names for their elections."""
        turns = itertools.islice(itertools.cycle(itertools.product(MOMENTS, commands)), SIGNALS)
        plan = [(moment, command, random.choice(by)) for moment, command in turns]
        random.shuffle(plan)

        def lane(mesh: harness.Mesh, place: int) -> None:
            mesh.boot()
            voter, = mesh
            host = mesh.worker("w") if with_worker else voter
            env = {"PYTHONPATH": str(ROOT / "client/python")}
            if with_worker:
                env |= {"BELLWETHERD_CONFIG": "workers.toml", "BELLWETHER_RUN_DIR": str(self.folder())}
            for moment, command, number in plan[place::AT_ONCE]:
                for name in "jobs", "orders":
                    voter.cli("pause" if moment == "waits" else "resume", name, status=None)
                with closing(host.spawn(*command, env=env)) as program:
                    if with_worker:  # Bash ignores SIGQUIT until it has read the first lines of a script.
                        until(Path(f"/proc/{program.pid}/task/{program.pid}/children").read_text, "the script runs")
                    if moment in ("begins", "works"):
                        until(lambda: WORKS in program.output(), "the work begins", pause=0.002)
                    time.sleep(random.uniform(0, MOMENTS[moment]))
                    self.assertIsNone(program.poll(), program.output())
                    # This signals the whole process, and Linux prefers the thread that is named.
                    threads = os.listdir(f"/proc/{program.pid}/task")
                    try:
                        os.kill(int(random.choice(threads)), number)
                    except ProcessLookupError:
                        program.send_signal(number)
                    until(lambda: program.poll() is not None, f"{number.name} ends {command} while it {moment}")

        meshes = [self.mesh("a", workers=SIGNALS * with_worker, start=False) for _ in range(AT_ONCE)]
        with ThreadPoolExecutor(AT_ONCE) as lanes:
            list(lanes.map(lane, meshes, range(AT_ONCE)))

    def test_run(self) -> None:
        self.stop_often([("bellwether", "run", "--election", "jobs", *COMMAND),
                         ("bellwether", "run", "--election", "orders", "--shards", "12", *COMMAND)], STOPS)

    def test_with_worker(self) -> None:
        self.stop_often([(ROOT / "packaging/container/with-worker.sh", "bellwether", "run", "--election", "orders",
                          "--shards", "12", *COMMAND)], STOPS, with_worker=True)

    def test_python(self) -> None:
        self.stop_often([(PYTHON, "-Buc", program) for program in examples("python", "python")
                         if "lifespan" not in program])  # That one needs a server, which handles the signals.

    def test_node(self) -> None:
        harness.need("node")
        folder = self.folder()
        (folder / "node_modules").mkdir()
        (folder / "node_modules/bellwether-client").symlink_to(ROOT / "client/node")
        for number, program in enumerate(examples("node", "js")):
            (folder / f"{number}.mjs").write_text(program)
        self.stop_often([("node", file) for file in folder.glob("*.mjs")])

    def test_go(self) -> None:
        harness.need("go")
        folder = self.folder()
        service, shards = examples("go", "go")
        (folder / "service.go").write_text(service)
        (folder / "shards.go").write_text(service.partition("jobs :=")[0] + shards + "}")
        shell(f"""go mod init program
                  go mod edit -require bellwether@v0.0.0 -replace bellwether={harness.plain(ROOT)}/client/go
                  go build service.go; go build shards.go""", folder)
        self.stop_often([(folder / "service",), (folder / "shards",)])

    def test_cpp(self) -> None:
        self.stop_often([(cpp.build(self.folder() / "cpp", cpp.printed(each)),) for each in ("A service", "Shards")])

    def test_java(self) -> None:
        harness.need("javac")
        commands = []
        for program in examples("java", "java"):
            folder = self.folder()
            (folder / "Main.java").write_text(program)
            java.javac("-d", folder, folder / "Main.java", *ROOT.glob("client/java/src/main/java/bellwether/**/*.java"))
            commands.append((*java.JAVA, "-cp", folder, "Main"))
        self.stop_often(commands)


if __name__ == "__main__":
    harness.main()
