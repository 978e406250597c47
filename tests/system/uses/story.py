"""Types the three uses of the README into two terminals."""

import re
import shutil
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

import harness
from harness import BIN, ROOT, manual, until

FILE = "configs/three-nodes.toml"
EXPORT, START, WATCH, SUBSCRIBE, KILL, ASK_AND_STOP = manual.blocks("README.md", "sh", "Three uses")
SHOWN, = manual.blocks("README.md", "text", "Three uses")
PAGE, = re.findall(r"<(http://.*?)>", (ROOT / "README.md").read_text())


class Outputs(NamedTuple):
    start: str
    kill: str
    answers: str
    subscriber: str


def leaders_in(output: str) -> dict[int, str]:
    """By their tokens, from the lines of a kill script or of the subscriber."""
    return {int(token): name for name, token in re.findall(r"(?m)^ *(\w+) leads.*, token (\d+)$", output)}


def make_clone(home: Path) -> None:
    """It has what the story needs of a clone after the demo."""
    (home / "build/dev").mkdir(parents=True)
    (home / "build/dev/bin").symlink_to(BIN)
    for folder in "tools", "client":
        (home / folder).symlink_to(ROOT / folder)
    shutil.copytree(ROOT / "configs", home / "configs")


def tell(first: harness.Process, second: harness.Process, adapt: Callable[[str], str] = str) -> Outputs:
    """Both terminals run bash in a clone. It asserts only what also holds on a host that stalls."""
    def run(lines: str) -> str:
        before = len(first.output())
        print(adapt(lines), 'echo "[status $?]"', sep="\n", file=first.stdin, flush=True)
        end = until(lambda: re.match(r"(?s)(.*)\[status (\d+)]\n", first.output()[before:]), f"{lines} ends", 180)
        assert end[2] == "0", first.output()
        return end[1]

    start = run(EXPORT + START)
    assert f"bellwetherd {FILE} --node alpha" in start, start
    assert run('echo "export BELLWETHER_RUN_DIR=$BELLWETHER_RUN_DIR"') in start, start
    print(adapt(EXPORT + SUBSCRIBE), "exit", file=second.stdin, flush=True)
    until(lambda: leaders_in(second.output()) or second.poll() is not None, "the subscriber names a leader", 180)
    assert second.poll() is None, second.output()
    assert "default" in run(WATCH.strip() + " --count 1")

    kill = run(KILL)
    assert re.search(rf"(?s)kill \w+\n.* leads.*, token .*{SHOWN.splitlines()[-1]}", kill), kill
    until(lambda: max(leaders_in(second.output())) >= max(leaders_in(kill)), "the subscriber has followed")
    assert "<html" in run(f"curl --silent --show-error --fail {PAGE}")
    assert adapt(PAGE) in run("cat /tmp/bellwether-mesh-$UID/three/log/charlie.log")
    answers = run(ASK_AND_STOP)
    until(lambda: second.output().endswith("the daemon is silent\n"), "the subscriber misses its daemon")
    return Outputs(start, kill, answers, second.output())
