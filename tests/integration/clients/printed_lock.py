"""What the lock that a page prints must do with real daemons."""

import subprocess

from harness import holds, until

from .fake import order


def take_turns_with_run(test, name, start):
    """`start` begins the program on a node. The program prints "with token" and ends."""
    a, b = test.mesh("a b")
    holder = a.spawn("bellwether", "run", "--election", name, "--lock", "--", "sh", "-c", "echo holds; read line",
                     stdin=subprocess.PIPE)
    holder.until_says("holds")
    program = start(b)
    until(lambda: b.election(name).get("sessions") == 1, "the program waits for the lock")
    holds(lambda: not program.output(), "the work does not begin", 1)
    order(holder, "")
    test.assertEqual((holder.wait(), program.wait()), (0, 0), program.output())
    test.assertEqual(program.output().count("with token"), 1, program.output())
