"""The waiter of one cell, and the sessions around it."""

import signal
import subprocess
import threading
from contextlib import ExitStack, closing

import harness

from .relay import Relay

QUERIES = {"service": "", "job": "?once_per=1d", "set": "?shards=1", "server": ""}

_starting = threading.Semaphore(3)  # Dozens of programs that start at once would overload the host.


def until(condition, what, seconds=harness.PATIENCE):
    return harness.until(condition, what, seconds, pause=0.25)


class Wait:
    """The waiter is on the best host, so it goes before the standby. The holder is on the third."""

    def __init__(self, cell, mesh, programs, folder):
        self.cell = cell
        self.host, self._of_standby, self._of_holder = mesh
        self.soon = 2 * mesh.lease / 3  # A token that nobody gives back lasts for nearly a whole lease.
        self.election = f"{cell.name}-0" if cell.kind == "set" else cell.name
        self.process = self.relay = None
        self._programs, self._folder = programs, folder
        self._at_end = ExitStack()

    def close(self):
        self._at_end.close()

    def _stream(self, host):
        stream = harness.Stream(host.run_dir / "http.sock", f"/lead/{self.cell.name}{QUERIES[self.cell.kind]}", "POST")
        self._at_end.enter_context(closing(stream)).until("joined")
        return stream

    # --- The holder and the standby ---

    def hold(self):
        """For a job, the holder has claimed the slot, and has not started."""
        self._holder = self._stream(self._of_holder)
        self._holder.until("granted")

    def let_go(self):
        secret, token = self._holder.until("joined")["secret"], self._holder.until("granted")["token"]
        unused = "&unused=1" if self.cell.kind == "job" else ""
        answer = harness.request(self._of_holder.run_dir / "http.sock", method="POST",
                                 path=f"/lead/{self.cell.name}/stopped?secret={secret}&token={token}{unused}")
        assert answer.status == 200, answer.text
        self._holder.close()

    def stand_by(self):
        self.standby = self._stream(self._of_standby)

    def until_standby_leads(self):
        """For a job, that shows that the slot was free, unless the waiter has run it."""
        until(lambda: self.standby.named("granted") or self.cell.kind == "job" and self.has_begun(),
              "the standby leads without the wait of a lease", self.soon)

    # --- The waiter ---

    def start(self, *, relayed=False, holds_grant=False, **variables):
        """Returns when it waits, if it has no timeout."""
        if relayed or holds_grant:
            self.relay = self._at_end.enter_context(closing(Relay(self._folder, self.host, holds_grant)))
        variables = {"ELECTION": self.cell.name, "KIND": self.cell.kind, "PYTHONPATH": "",
                     "BELLWETHER_RUN_DIR": str((self.relay or self.host).run_dir),
                     **{name: str(value) for name, value in variables.items()}}
        with _starting:
            self.process = harness.Process(self._programs.command(self.cell.way, variables), self._folder / "log",
                                           env=harness.places.environment() | variables, stdin=subprocess.PIPE)
            self._at_end.callback(self.process.close)
            until(lambda: self.output() or self.sessions(), "it waits")

    def sessions(self):
        return self.host.election(self.election).get("sessions")

    def output(self):
        return self.process.output() if self.process else ""

    def has_begun(self):
        return "begins" in self.output()

    def freeze_until_granted(self):
        """Without a relay: the grant then waits in the socket of the process."""
        self.process.send_signal(signal.SIGSTOP)
        self.let_go()
        until(lambda: self.host.leads(self.election), "the host of the waiter leads")
        harness.holds(lambda: not self.standby.named("granted"), "the waiter has the grant", 1)
