"""Many shards of an unprivileged user, whose commands need 0.1 s of a processor to start.

None is killed. When the host is cut off, none acts after the lease. BELLWETHER_LONG=1 makes it a benchmark for a quiet
host, with 256 shards at a lease of 1 s.
"""

import os
import shutil
import time

import harness
from harness import until

SHARDS, LEASE = (256, 1) if os.environ.get("BELLWETHER_LONG") else (32, 3)
GONE = "the command has stopped"
SOURCE = r"""
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>
int main(void) {
    while (clock() < CLOCKS_PER_SEC / 10) continue;
    dprintf(open("starts", O_WRONLY | O_APPEND), "%s\n", getenv("BELLWETHER_SHARD"));
    if (fork() != 0) return pause();  /* The child works, so killing the command alone would not do. */
    for (const int file = open(getenv("BELLWETHER_ELECTION"), O_WRONLY | O_CREAT, 0644);; usleep(100000)) {
        struct timespec now;
        clock_gettime(CLOCK_BOOTTIME, &now);
        lseek(file, 0, SEEK_SET);
        dprintf(file, "%ld%09ld\n", now.tv_sec, now.tv_nsec);
    }
}
"""


class ManyShards(harness.TestCase):
    def test_all_start_once_and_end_in_time(self):
        harness.need("cc")
        a, _, _ = mesh = self.mesh(config="[local]\ngroup = 60001", lease=LEASE, lan=True, judged=False, synced=False,
                                   start=False)
        mesh.timing = {"lease": f"{LEASE}s", "heartbeat": "50ms"}
        mesh.start(file=mesh.file())
        mesh.settle()
        a.run("cc", "-x", "c", "-o", "consumer", "-", input=SOURCE)
        shutil.copy(harness.BIN / "bellwether", a.home)
        starts = a.home / "starts"
        starts.touch()
        harness.run("chown", "-R", "60002", a.home)

        begin = time.monotonic()
        run = a.spawn("setpriv", "--reuid=60002", "--regid=60001", "--clear-groups", "./bellwether", "run",
                      "--election", "orders", "--shards", SHARDS, "--restart", "--", "./consumer")
        until(lambda: len(set(starts.read_text().split())) == SHARDS, "all have started")
        print(f"\n{SHARDS} shards run after {time.monotonic() - begin:.1f} s")

        for name, cut, mend in (("cut off", a.unplug, a.plug), ("its daemon stopped", a.pause, a.resume)):
            until(lambda: len(set(starts.read_text().split())) == SHARDS, "all have started")
            harness.holds(lambda: len(starts.read_text().split()) == SHARDS, "none is started again", 5)
            gone = run.output().count(GONE)
            self.assertEqual(gone % SHARDS, 0, "some were killed")
            witness = a.stream(f"/lead/{cut.__name__}?shards=1")  # It is told the same deadlines.
            witness.until("extended")
            cut()
            time.sleep(LEASE + 2)  # A command that has survived would act meanwhile.
            until(lambda: run.output().count(GONE) >= gone + SHARDS, "`run` has ended all commands")
            last = max(int(file.read_text()) for file in a.home.glob("orders-*"))
            output = run.output()
            starts.write_text("")
            mend()
            end = witness.until("revoke")["deadline_ns"]
            margins = [float(words.split()[0]) * (1 if "before" in words else -1)
                       for words in output.split(f"{GONE} ")[-SHARDS:]]
            print(f"{name}: the last act {(end - last) / 1e6:.0f} ms before the end of the lease; nothing was left "
                  f"{min(margins):.0f} ms before it")
            with self.subTest(name):
                self.assertLess(last, end, "UNSAFE: it acted after the lease")


if __name__ == "__main__":
    harness.main()
