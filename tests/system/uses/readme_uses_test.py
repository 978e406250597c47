"""The three uses of the README, with free ports, a folder of their own, a longer lease and one kill.

The build has compiled the subscriber. tests/integration/story_test.py runs all lines as they are printed.
"""

import re
import shlex
import subprocess
import tomllib

import harness
from harness import ROOT, manual, until
from system.uses import README, story


class Story(harness.TestCase):
    def terminal(self) -> harness.Process:
        process = harness.Process(["env", f"BELLWETHER_MESH_DIR={self.home}/m", "bash"],
                                  self.folder() / "terminal.log", stdin=subprocess.PIPE, cwd=self.home)
        self.addCleanup(process.close)
        return process

    def test_nodes_start_from_a_file_and_a_subscriber_follows_while_a_script_kills_them(self) -> None:
        harness.need("curl")
        self.home = self.folder().resolve()
        story.make_clone(self.home)
        file = self.home / story.FILE
        ports = {port: f":{harness.free_port()}" for port in re.findall(r":\d+", file.read_text())}

        def adapt(text: str) -> str:
            text = re.sub(r":\d+", lambda port: ports[port[0]], text)
            text = re.sub(r"g\+\+ .* -o", "cp build/dev/bin/example-subscriber", text)
            text = re.sub("--for .* --every .*", "--for 1s --every 2s", text)
            return text.replace("/tmp/bellwether-mesh-$UID", f"{self.home}/m")

        file.write_text(adapt(file.read_text()) + '[timing]\nlease = "1s"\n')
        first, second = self.terminal(), self.terminal()
        said = story.tell(first, second, adapt)
        self.assertIn("of 3 voters", said.answers)

        last = max(story.leaders_in(said.subscriber))
        print(f"tools/mesh.sh up {story.FILE}", file=first.stdin, flush=True)
        until(lambda: max(story.leaders_in(second.output())) > last, "the subscriber hears its new daemon")
        print(f"tools/mesh.sh kill {story.FILE}; exit", file=first.stdin, flush=True)
        self.assertEqual(first.wait(), 0, first.output())

    def test_the_node_and_the_subscriber_are_those_of_the_files(self) -> None:
        node, = tomllib.loads(*manual.blocks("README.md", "toml"))["node"]
        self.assertIn(node, tomllib.loads((ROOT / story.FILE).read_text())["node"])
        for code in *manual.blocks("README.md", "cpp", "Three uses"), *story.SUBSCRIBE.splitlines():
            self.assertIn(code, (ROOT / "client/examples/subscriber.cpp").read_text())


class Commands(harness.TestCase):
    def test_each_that_the_readme_prints_exists_and_knows_its_options(self):
        blocks = "".join(re.findall(r"(?ms)^```\w*\n(.*?)^```", README))
        lines = re.findall(r"(?m)^ *((?:tools/|bellwetherd? ).*?)(?: -- .*| \| .*)?$", blocks)
        self.assertGreater(len(lines), 10)
        for line in lines:
            with self.subTest(line):
                program, *words = shlex.split(line, comments=True)
                known = harness.run(program, *words[:program == "bellwether"], "--help", cwd=ROOT).out
                for word in words:
                    if word.startswith("--"):
                        self.assertIn(word, known)
                    self.assertTrue(not word.startswith("configs/") or (ROOT / word).exists(), word)


if __name__ == "__main__":
    harness.main()
