"""What the tests of the platforms share: boxes, the commands of the docs, and the journal of job.sh. See run.sh."""

import os
import re
import shutil
import time
import unittest
from contextlib import contextmanager
from itertools import pairwise
from pathlib import Path

import harness
from harness.places import RELEASES

LAB = Path(os.environ["BELLWETHER_LAB"])
SHARE = LAB / "share"
JOURNAL = SHARE / "journal"
PLATFORMS = set(os.environ["BELLWETHER_PLATFORMS"].split())
(ARCHIVE,) = SHARE.glob("source/build/archives/*.tar.gz")
VERSION = ARCHIVE.name.split("-")[1]
LEASE = 1.1  # Seconds, as `bellwether init` writes it.
PATIENT_LEASE = 18.0
PATIENCE = 600


def printed(pages, words):
    """The one block of commands that has these words, on the pages that are named with spaces between them."""
    text = "".join((harness.ROOT / "docs" / page).read_text() for page in pages.split())
    blocks = re.findall(r"(?ms)^```\w*\n(.*?)^```", text)
    (block,) = [each for each in blocks if words in each]
    return block


def of_last_release(path: str) -> str:
    return harness.run("git", "-C", harness.ROOT, "show", f"{RELEASES[-1]}:{path}").out


def patient(commands):
    """With the timing that the docs ask for beside workers."""
    assert "bellwether init " in commands
    return commands.replace("bellwether init ", "bellwether init --network patient ")


def during_backup(enter: str, commands: str) -> str:
    """A script that runs the commands while a scheduled job runs in a container, and fails if they interrupt it."""
    backup = "sh -c 'echo began; sleep 20; echo finished'"
    return f"""{enter} bellwether run --election backup --once-per 1h -- {backup} >/run/backup &
        until grep began /run/backup; do kill -0 $!; sleep 1; done
        {commands}
        grep finished /run/backup"""


class Box:
    def __init__(self, name):
        self.name = name
        self.profile = ""  # Runs before each script.

    def do(self, verb, *words, status=0):
        script = Path(__file__).with_name("box.sh")
        return harness.run(script, LAB, verb, self.name, *words, status=status, timeout=PATIENCE)

    def sh(self, script, status=0):
        return self.do("in", "bash", "-ec", f"{self.profile}\n{script}", status=status).text

    def until(self, condition):
        self.sh(f"until {condition}; do ((SECONDS < 180)); sleep 1; done")


def acts(journal=JOURNAL):
    """One for each start of the job."""
    found = {}
    for line in journal.read_text().split("\n")[:-1]:
        assert line != "taken", "UNSAFE: two copies of the job ran at once"
        microseconds, token, node = line.split()
        at = 1000 * int(microseconds)
        found.setdefault((int(token), node), [at, at])[1] = at
    return sorted(harness.Act(*span, *leader) for leader, span in found.items())


def working(after=None):
    """Waits for new work, with a higher token than that act."""
    since, token = time.time_ns(), after.token if after else 0
    return harness.until(lambda: [act for act in acts() if act.end > since and act.token > token],
                         "the job works", 90)[-1]


class TestCase(unittest.TestCase):
    def setUp(self):
        JOURNAL.write_text("")
        JOURNAL.chmod(0o666)
        self.addCleanup(lambda: harness.assert_never_two(acts(), "the journal"))
        self.addCleanup(shutil.copy, JOURNAL, LAB / f"{self.id()}.journal")

    def box(self, name, kind, folder=".", logs=":"):
        """With a copy of the repository, in whose `folder` scripts run. The lab keeps what the script `logs` prints."""
        box = Box(name)
        self.addCleanup(box.do, "down")
        box.do("up", kind)
        self.addCleanup(lambda: (LAB / f"{self.id()}.{name}.log").write_text(box.sh(f"set +e; {logs}", status=None)))
        box.sh("cp -r /share/source/. /srv")
        box.profile = f"cd /srv/{folder}"
        return box

    @contextmanager
    def step(self, what, longest_gap=None, restarts=True):
        """Gives the act before the step. The job must work after it, under a new token if it `restarts`."""
        before = working()
        yield before
        working(after=before if restarts else None)
        gaps = [(new.begin - old.end) / 1e9 for old, new in pairwise(acts()) if new.token > before.token]
        times = ", ".join(f"{gap:.2f} s" for gap in gaps) or "no time"
        print(f"\n  {what}: {times} without the job", end=" ", flush=True)
        if longest_gap is not None:
            with self.subTest(what):
                self.assertLessEqual(max(gaps, default=0), longest_gap)
