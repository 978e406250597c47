"""The three faults that each recipe of docs/recipes.md must survive. They need a mesh with `lan=True`."""

from contextlib import nullcontext

from harness import until


class Recipe:
    """A base of a test, beside harness.TestCase. The test says how to start the work, and what its users expect."""

    def start_on(self, node):
        """Starts the lines of the recipe on that host."""
        raise NotImplementedError

    def until_served(self, without=None):
        """Waits until the users get what they want, and not from that host. Returns a host that does the work."""
        raise NotImplementedError

    def at_worst_moment(self, fault):
        """A context in which "kill", "partition" or "hand-over" begins. A test may hold its program at some step."""
        return nullcontext()

    def go_through_faults(self, mesh):
        """Each fault hits a host that does the work, and is repaired before the next."""
        def restart(node):
            node.start()
            self.start_on(node)

        for fault, begin, repair in (("kill", kill, restart),
                                     ("hand-over", drain, lambda node: node.cli("undrain")),
                                     ("partition", lambda node: node.unplug(), lambda node: node.plug())):
            mesh.until_linked()
            node = self.until_served()
            with self.at_worst_moment(fault):
                begin(node)
            self.until_served(without=node)
            repair(node)
        mesh.until_linked()
        self.until_served()


def kill(node):
    """All processes of the host die. Its kernel goes on."""
    node.kill()
    for process in node.processes:
        process.close()


def drain(node):
    until(lambda: node.cli("drain", status=None).status == 0, f"{node} has handed over")
