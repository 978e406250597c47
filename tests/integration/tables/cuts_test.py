"""The first example of each client, with steps of 0.4 s, never works beside the next leader when the network is cut.

One cut strikes the services and shards of all packages.
BELLWETHER_CUTS is the number of cuts for each of them.
"""

import itertools
import os
import random
import re
import time
import tomllib
from collections import Counter, defaultdict

import harness
from harness import PYTHON, ROOT, manual, until
from integration.clients import cpp, java
from integration.clients.packages import shell

CUTS = int(os.environ.get("BELLWETHER_CUTS", 3))
STEP = 400  # Milliseconds.
SHARDS = 4  # In place of the examples' 12, which would overload a small host.
WORKS = "a short piece"
# Each replaces the line that prints. No interrupt or signal ends these steps, as none ends a write to a database.
STEPS = {
    "python": f'os.write(1, f"NAME-{{SHARD}} {{lead.token}} {{time.time_ns() // 10**6}}\\n".encode()); '
              f"time.sleep({STEP / 1000})",
    "node": f"console.log(`NAME-${{SHARD}} ${{token}} ${{Date.now()}}`); await sleep({STEP});",
    "go": f'log.New(os.Stdout, "", 0).Printf("NAME-%v %v %v", SHARD, lead.Token, time.Now().UnixMilli()); '
          f"time.Sleep({STEP} * time.Millisecond)",
    "java": 'System.out.print("NAME-" + SHARD + " " + lead.token() + " " + System.currentTimeMillis() + "\\n"); '
            f"new CompletableFuture<>().completeOnTimeout(null, {STEP}, TimeUnit.MILLISECONDS).join();",
    "cpp": 'std::osyncstream{std::cout} << "NAME-" << SHARD << " " << WORK.token() << " " '
           "<< std::chrono::system_clock::now().time_since_epoch() / 1ms << std::endl; "
           f"std::this_thread::sleep_for({STEP}ms);",
}
SHARD_OF = {"python": "lead.shard", "node": "shard", "go": "lead.Shard", "java": "lead.shard()", "cpp": "shard.index"}


def examples(package, language):
    """The first service of its README and the example with shards, each with the name of its election."""
    if package == "cpp":
        service, shards = cpp.printed("A service"), cpp.printed("Shards")
    else:
        service, *_, shards = (each for each in manual.blocks(f"client/{package}/README.md", language) if WORKS in each)
    if package == "go":
        shards = service.partition("jobs :=")[0] + shards + "}"
    for kind, text, shard in ("service", service, "0"), ("shards", shards, SHARD_OF[package]):
        name = f"{package}_{kind}"
        step = STEPS[package].replace("NAME", name).replace("SHARD", shard)
        step = step.replace("WORK", "lead" if kind == "service" else "shard")
        text, count = re.subn(rf"\S.*{WORKS}.*", lambda _: step, text)
        assert count == 1, text
        yield name, re.sub(r"""(["'])(jobs|orders)\1""", f'"{name}"', text).replace("12, ", f"{SHARDS}, ")


def build(folder):
    """Returns the command of each election."""
    harness.need("go", "node", "javac")
    commands = {name: [cpp.build(folder / name, f"#include <syncstream>\n#include <thread>\n{text}")]
                for name, text in examples("cpp", "cpp")}
    shell(f"""ln -s {harness.plain(ROOT)}/client .
              ln -s client/python/bellwether .
              mkdir node_modules; ln -s ../client/node node_modules/bellwether-client
              go mod init program; go mod edit -require bellwether@v0.0.0 -replace bellwether=./client/go""", folder)
    for name, text in examples("python", "python"):
        (folder / f"{name}.py").write_text(f"import os, time\n{text}")
        commands[name] = [PYTHON, "-B", folder / f"{name}.py"]
    for name, text in examples("node", "js"):
        (folder / f"{name}.mjs").write_text(text)
        commands[name] = ["node", folder / f"{name}.mjs"]
    for name, text in examples("go", "go"):
        (folder / f"{name}.go").write_text(text.replace('"log"', '"log"; "os"'))
        shell(f"go build {name}.go", folder)
        commands[name] = [folder / name]
    for name, text in examples("java", "java"):
        (folder / f"{name}.java").write_text("import java.util.concurrent.*;\n" + text.replace("Main", name))
        commands[name] = [*java.JAVA, "-cp", folder / "classes", name]
    java.javac("-d", folder / "classes", *folder.glob("*.java"),
               *ROOT.glob("client/java/src/main/java/bellwether/**/*.java"))
    return commands


class Journal:
    """The steps of each service and shard. Each counts with its planned length, as a busy host can stretch a sleep."""

    def __init__(self, folder, hosts):
        self.files = {host: folder / f"{host}.journal" for host in hosts}
        for file in self.files.values():
            file.touch()

    def steps(self):
        steps = defaultdict(list)
        for host, file in self.files.items():
            for work, token, begin in map(str.split, file.read_text().split("\n")[:-1]):
                steps[work].append(harness.Act(int(begin), int(begin) + STEP, int(token), host.name))
        return {work: sorted(of_work) for work, of_work in steps.items()}

    def led_by(self, host):
        """The work whose newest step has begun there."""
        return {work for work, steps in self.steps().items() if steps[-1].node == host.name}


def elections(works):
    return {work.partition("-")[0] for work in works}


class _Cuts(harness.TestCase):
    def cloud(self, **options):
        harness.need("nft")
        mesh = self.mesh("a b c", lan=True, start=False, synced=False, **options)
        file = harness.run("bellwether", "init", "--hosts", "a", "--network", "cloud").out
        mesh.timing = tomllib.loads(file)["timing"]
        mesh.give(mesh.file())
        return mesh

    def cut_often(self, mesh, hosts):
        commands, journal = build(self.folder()), Journal(self.folder(), hosts)
        mesh.boot()
        for host in hosts:
            if not host.daemon:
                host.start()
            host.until_ready()
            with journal.files[host].open("a") as file:
                for command in commands.values():
                    host.spawn(*command, stdout=file, env={"PYTHONPATH": ""})
            expected = {name for name in commands if host is hosts[0] or name.endswith("shards")}
            until(lambda: elections(journal.led_by(host)) >= expected, f"the examples work on {host}", pause=0.2)

        cuts = Counter(dict.fromkeys(commands, 0))
        while min(cuts.values()) < CUTS:
            cuts.update(elections(self.cut(mesh, hosts, journal, min(cuts, key=cuts.get))))

        steps = journal.steps()
        gaps = defaultdict(list)
        for work, of_work in steps.items():
            gaps[work.partition("-")[0]] += [step.begin - last.end for last, step in itertools.pairwise(of_work)
                                             if step.node != last.node]
        for name, of_name in sorted(gaps.items()):
            print(f"\n{name}: {cuts[name]} cuts, {len(of_name)} moves, {sum(gap < 0 for gap in of_name)} overlaps, "
                  f"at least {min(of_name)} ms between the steps of two hosts", end="")
        for work, of_work in steps.items():
            harness.assert_never_two(of_work, work)

    def cut(self, mesh, hosts, journal, election):
        """Cuts off a leader of that election, when the other host is back. Returns the work that it has led."""
        mesh.until_linked()
        for host in hosts:
            host.until_ready()
        time.sleep(random.uniform(1, 2.4))  # The cut meets each moment of a step.
        leader, other = sorted(hosts, reverse=True, key=lambda host: (election in elections(journal.led_by(host)),
                                                                      len(elections(journal.led_by(host)))))
        struck = journal.led_by(leader)
        mesh.lan.cut([leader.name])
        until(lambda: struck <= journal.led_by(other), f"{other} has taken over", pause=0.2)
        mesh.lan.heal()
        return struck


class OnVoters(_Cuts):
    def test_no_step_overlaps(self):
        mesh = self.cloud()
        self.cut_often(mesh, [mesh["a"], mesh["b"]])


class OnWorkers(_Cuts):
    def test_no_step_overlaps(self):
        mesh = self.cloud(workers=4)
        self.cut_often(mesh, [mesh.worker("w1"), mesh.worker("w2")])


if __name__ == "__main__":
    harness.main()
