"""What an operator has to lose by a remedy: a job that runs, the record of today's job, a pause, and the tokens."""

import re

from harness import until
from harness.clock import NOON

# How a message admits each loss.
ADMISSIONS = {"record": "records of jobs|a job may run again", "pause": "pauses|a pause may end", "tokens": "tokens"}


def daily(name, script):
    return "bellwether", "run", "--election", name, "--once-per", "1d", "--", "sh", "-c", script


def commands_in(text):
    return re.findall("`(.*?)`", text)


class Stakes:
    def __init__(self, mesh):
        self._mesh, self._job, self._busy, self._admitted = mesh, None, None, set()
        self.token = 0  # The highest that a resource has seen; 0 while nothing is at stake.

    def lay(self, node):
        """Today's bills are sent, the imports are paused, and a resource has seen some tokens."""
        assert node.run(*daily("bills", "echo ran"), env=NOON).out == "ran\n"
        node.cli("pause", "imports", "--force")
        self.token = max(self._next_token(node) for _ in range(3))

    def begin_job(self, node):
        """It runs until an operator waits for it, or the row is over. So a restart without that wait interrupts it."""
        self._busy = node
        self._job = node.spawn(*daily("long", "echo begun; until [ -e ../finish ]; do sleep 0.1; done; echo finished"),
                               env=NOON)
        self._job.until_says("begun")

    def wait_with(self, node, command):
        """Runs a drain or a pause, which must wait for the job of that host."""
        order = node.spawn(*command.split())
        if node is self._busy and self._job.poll() is None:
            order.until_says("long")
            assert order.poll() is None, f"`{command}` has not waited for the job: {order.output()}"
            self._let_job_end()
        assert order.wait() == 0 and "warning" not in order.output(), order.output()

    def give_up(self, what, message):
        """The row may lose these, because the message has said so."""
        for each in what.split():
            assert re.search(ADMISSIONS[each], message), f"it does not admit the loss of the {each}: {message}"
            self._admitted.add(each)

    def judge(self):
        if self._job:
            self._let_job_end()
        for node in self._mesh.running():
            node.until_ready()
        node = self._mesh.running()[-1]
        lost = {"record": node.run(*daily("bills", "echo ran"), env=NOON).out,
                "pause": node.run(*daily("imports", "echo ran"), env=NOON).out,
                "tokens": self._next_token(node) <= self.token}
        assert {each for each in lost if lost[each]} == self._admitted, f"the remedy has lost {lost}"
        if not lost["pause"]:
            node.cli("resume", "imports")

    def _let_job_end(self):
        (self._mesh.folder / "finish").touch()
        assert self._job.wait() == 0 and "finished" in self._job.output(), f"it was cut short: {self._job.output()}"

    @staticmethod
    def _next_token(node):
        return int(node.cli("run", "--election", "fenced", "--", "printenv", "BELLWETHER_TOKEN").out)


def restart_as_told(stage, commands, *nodes):
    """Takes only the precautions that the message has among its commands."""
    for node in nodes:
        if "bellwether drain" in commands:
            stage.stakes.wait_with(node, "bellwether drain")
        node.restart()
        if "bellwether status --ready" in commands:
            until(lambda: node.cli("status", "--ready", status=None).status == 0, f"{node} is ready", pause=0.3)


def renew_state_as_told(stage, commands, *nodes):
    """Follows the remedy of `state_deleted`."""
    assert commands == ["bellwether status --ready", "bellwether drain"], commands
    for node in nodes:
        assert "delete the state directory" in node.until_finding("state_deleted")["remedy"]
        for other in set(stage.mesh) - {node}:
            until(lambda: other.cli("status", "--ready", status=None).status == 0, f"{other} is ready", pause=0.3)
        stage.stakes.wait_with(node, "bellwether drain")
        node.stop()
        node.wipe()
        node.start()


def restart_as_reload_says(stage, said):
    order = re.search("in this order: (.*)", said)[1].replace(",", "")
    restart_as_told(stage, commands_in(said), *stage.mesh.nodes(order))
