"""Runs the programs in client/examples/http/ on a real mesh."""

import re
import signal

import harness
from harness import PYTHON, ROOT, Act, until
from harness.process import living_processes

EXAMPLES = ROOT / "client/examples/http"

# With this timeout, a hand-over succeeds only if the process says that it has stopped.
CONFIG = '[election]\npreempt = false\nhandover_timeout = "1h"'


def until_candidates(mesh, election, count):
    until(lambda: all(len(node.election(election).get("candidates", [])) == count for node in mesh),
          f"{election} has {count} candidates")


def assert_in_turn(tokens):
    """If two processes had led at once, an older token would follow a newer one."""
    harness.assert_never_two(Act(place, place, token, "") for place, token in enumerate(tokens))


class Docs(harness.TestCase):
    def test_the_page_links_each_example(self):
        page = (ROOT / "docs/http.md").read_text()
        for file in (*EXAMPLES.glob("lead.*"), EXAMPLES / "haproxy.cfg", EXAMPLES / "nginx.conf"):
            self.assertTrue(f"(../{file.relative_to(ROOT)})" in page, f"docs/http.md does not link {file.name}")


class Leading(harness.TestCase):
    def play(self, *command):
        mesh = self.mesh("a b c", CONFIG, lease=3)
        steps = mesh.folder / "steps"
        with steps.open("a") as file:
            processes = {node: node.spawn(*command, node.run_dir / "http.sock", stdout=file)
                         for node in mesh.nodes("a b")}

        def tokens():
            return [int(token) for token in re.findall(r"token (\d+)\n", steps.read_text())]

        def working(above=0):
            leader = mesh.leader("jobs", above=above)
            until(lambda: leader.token in tokens(), f"{leader} does a step")
            return leader

        until_candidates(mesh, "jobs", 2)
        first = working()
        first.node.cli("stepdown", "--election", "jobs", "--for", "1s")
        second = working(above=first.token)
        self.assertNotEqual(second.node, first.node)
        processes[second.node].close()
        self.assertEqual(working(above=second.token).node, first.node)
        assert_in_turn(tokens())

    def test_shell(self):
        harness.need("curl", "jq")
        self.play(EXAMPLES / "lead.sh")

    def test_the_shell_example_ends_with_all_its_processes(self):
        harness.need("curl", "jq")
        a, = self.mesh("a")
        a.stream("/lead/jobs").until("granted")
        for by in signal.SIGTERM, signal.SIGHUP, signal.SIGKILL:
            standby = a.spawn(EXAMPLES / "lead.sh", a.run_dir / "http.sock")
            until(lambda: a.election("jobs")["sessions"] == 2, "it waits")
            self.assertEqual(standby.stop(by), -by)
            until(lambda: all(each.session != standby.pid for each in living_processes()), "all have ended")
            until(lambda: a.election("jobs")["sessions"] == 1, "its session has ended")

    def test_python(self):
        self.play(PYTHON, EXAMPLES / "lead.py")


class Replicas(harness.TestCase):
    def test_each_replica_leads_to_a_ticket_and_none_comes_twice(self):
        harness.need("curl")
        mesh = self.mesh("a b c", CONFIG)
        places = {node: f"127.0.0.1:{harness.free_port()}" for node in mesh}
        replicas = {node: node.spawn(PYTHON, EXAMPLES / "replicas/tickets.py", node.run_dir / "http.sock", place,
                                     f"http://{place}") for node, place in places.items()}
        tickets = []

        def draw_from_all():
            for node in [*replicas] * 2:
                ask = ["curl", "--silent", "--fail", "--location", places[node]]
                ticket = until(lambda: harness.run(*ask, status=None).text, f"{node} gives a ticket")
                tickets.append(tuple(map(int, ticket.split("-"))))

        until_candidates(mesh, "tickets", 3)
        draw_from_all()
        mesh.leader("tickets").node.cli("stepdown", "--election", "tickets", "--for", "1s")
        draw_from_all()
        replicas.pop(mesh.leader("tickets").node).close()
        draw_from_all()
        self.assertEqual(tickets, sorted(set(tickets)), "UNSAFE: a ticket came twice, or out of order")
        self.assertEqual(len({token for token, _ in tickets}), 3)


if __name__ == "__main__":
    harness.main()
