"""The programs of one cell, their calls, and the record that they share."""

import itertools
import re
import subprocess
import threading
import time
from contextlib import ExitStack, closing
from functools import cached_property
from pathlib import Path
from typing import NamedTuple

import harness
from integration.ends import ways
from integration.waiting.relay import Relay

_EVENT = re.compile(r"(program|call\d+(?:-inner)?) (\d+) (asks|begins|told|ends|gives) ?(.*)")
# A command for `run` that writes the record as the programs do. It ends with the next line of its input.
_COMMAND = """say() { echo "$0 $(date +%s%3N) $1"; }; say "begins $BELLWETHER_TOKEN"; read -r _; say ends"""

_starting = threading.Semaphore(3)  # Dozens of programs that start at once would overload the host.


class Programs(ways.Programs):
    sources, java_class = Path(__file__).resolve().parent, "Locker"


class Event(NamedTuple):
    line: int
    at: float
    text: str


class Record:
    """All processes of a cell append to one file, so the order of its lines is that of the events."""

    def __init__(self, file):
        self.file = file
        self.logged = []  # What the packages have said.
        self._reader, self._unread = file.open("a+b", buffering=0), b""
        self._events, self._lines = {}, itertools.count()

    def events(self, call, event):
        *lines, self._unread = (self._unread + self._reader.read()).split(b"\n")
        for line in map(bytes.decode, lines):
            if said := _EVENT.fullmatch(line):
                heard = Event(next(self._lines), int(said[2]) / 1000, said[4])
                self._events.setdefault((said[1], said[3]), []).append(heard)
            else:
                self.logged.append(line)
        return self._events.get((call, event), [])

    def add(self, call, event):
        with self.file.open("a") as file:
            file.write(f"{call} {time.time_ns() // 10**6} {event}\n")

    def judge(self, calls):
        """No work has run twice, and none has run beside other work or with an old token."""
        acts = {}
        for call in calls:
            begins, ends = self.events(call.id, "begins"), self.events(call.id, "ends")
            assert len(begins) <= 1, f"UNSAFE: the work of {call.id} has run {len(begins)} times"
            if begins:
                last_line = ends[0].line if ends else next(self._lines)
                act = harness.Act(begins[0].line, last_line, int(begins[0].text), call.id)
                acts.setdefault(call.name, []).append(act)
        for name, of_name in acts.items():
            harness.assert_never_two(of_name, f"the record of {name}")

    def close(self):
        self._reader.close()


class Call:
    def __init__(self, record, process, id, name):
        self.process, self.id, self.name, self._record = process, id, name, record

    def order(self, *words):
        print(self.id, *words, file=self.process.stdin, flush=True)

    def has(self, event):
        return bool(self._record.events(self.id, event))

    def until(self, event):
        return harness.until(lambda: self._record.events(self.id, event), f"{self.id} {event}", pause=0.1)[0]

    def gives(self, kind, text=""):
        given = self.until("gives").text
        assert re.match(f"{kind} ?.*{text}", given), f"{self.id} gives {given!r}, and not {kind} with {text!r}"

    def succeeds(self):
        self.gives("result", f"result of {self.id}$")
        assert self.has("begins") and not self.has("told"), f"the work of {self.id} has not run to its end"

    def gives_up(self, reason, text=""):
        """Returns the seconds that the call has taken, by the clock of its program."""
        self.gives(rf"timeout \({reason}\)", text)
        assert not self.has("begins"), f"the work of {self.id} has run"
        return round(self.until("gives").at - self.until("asks").at, 3)

    def has_timed_out(self, reason=None):
        return self.until("gives").text.startswith("timeout" if reason is None else f"timeout ({reason})")

    def inner(self):
        return Call(self._record, self.process, f"{self.id}-inner", self.name)

    def count_as_ended(self):
        """For work that dies, hangs or stalls, and so cannot write its own end."""
        self._record.add(self.id, "ends")


class Scene:
    """One cell has a lock of its own, the program under test on `host`, and the same program on `other`."""

    def __init__(self, cell, hosts, programs, folder, barrier):
        self.cell, self.hosts = cell, hosts
        self.host, self.other = hosts.own[cell.kind], hosts.other[cell.kind]
        self.soon = hosts.lease / 2  # A lock that nobody gives back lasts for nearly a whole lease.
        self.record = Record(folder / "record")
        self.gate = folder / "gate"
        self._programs, self._folder, self._barrier = programs, folder, barrier
        self._calls = []
        self._at_end = ExitStack()
        self._at_end.callback(self.record.close)

    def close(self):
        with self._at_end:
            self.record.judge(self._calls)

    # --- Processes ---

    def spawn(self, host, *command, log=None, **more):
        variables = harness.places.environment() | {"BELLWETHER_RUN_DIR": str(host.run_dir), "PYTHONPATH": ""} | more
        process = harness.Process(command, log or self.record.file, env=variables, stdin=subprocess.PIPE)
        return self._at_end.enter_context(closing(process))

    def cli(self, host, *words):
        return self.spawn(host, host.bin / "bellwether", *words, log=self._folder / f"{words[0]}-{host}.log")

    @cached_property
    def program(self):
        return self._start(self.host)

    @cached_property
    def rival(self):
        return self._start(self.other)

    @cached_property
    def deaf_program(self):
        """It hears of no grant, so its daemon names no obstacle, and yet its wait goes on."""
        return self._start(self._at_end.enter_context(closing(Relay(self._folder, self.host, holds_grant=True))))

    @cached_property
    def graceful_program(self):
        return self._start(self.host, GRACEFUL="1")

    def _start(self, host, **variables):
        with _starting:
            return self.spawn(host, *self._programs.command(self.cell.way, {}), GATE=str(self.gate), **variables)

    def stream(self, host, query):
        stream = harness.Stream(host.run_dir / "http.sock", f"/lead/{self.cell.name}{query}", "POST")
        self._at_end.enter_context(closing(stream)).until("joined")
        return stream

    # --- Calls ---

    def lock(self, order="return", *, by=None, name=None, **options):
        """Times are seconds."""
        call = self._new_call(by or self.program, name)
        if order:
            call.order(order)
        call.order("lock", call.name, *(f"{key}={1 if value is True else round(1000 * value)}"
                                        for key, value in options.items()))
        return call

    def hold(self, order="", **options):
        call = self.lock(order, **options)
        call.until("begins")
        return call

    def queue(self, **options):
        """Returns a call of the rival, once that has asked."""
        call = self.lock(by=self.rival, **options)
        call.until("asks")
        return call

    def run_lock(self, host):
        """A call of `run --lock`. Any order ends its command."""
        call = self._new_call(None, None)
        call.process = self.spawn(host, host.bin / "bellwether", "run", "--election", call.name, "--lock", "--",
                                  "sh", "-c", _COMMAND, call.id)
        return call

    def _new_call(self, process, name):
        self._calls.append(Call(self.record, process, f"call{len(self._calls)}", name or self.cell.name))
        return self._calls[-1]

    # --- Questions ---

    def until_waits(self, host, calls=1):
        harness.until(lambda: host.election(self.cell.name).get("sessions", 0) >= calls, f"a call waits on {host}",
                      pause=0.5)

    def until_knows(self, host, token):
        harness.until(lambda: host.http(f"/elections/{self.cell.name}").json.get("token") == token,
                      f"{host} knows of the token {token}")

    def follows_at_once(self, holder, waiter):
        rest = self._rest(holder, waiter)
        assert rest < self.soon, f"the next holder has waited for {rest:.1f} s"

    def follows_after_deadline(self, holder, waiter):
        rest = self._rest(holder, waiter)
        assert rest > self.soon, f"UNSAFE: the next holder has begun after {rest:.1f} s, before the last deadline"

    def _rest(self, holder, waiter):
        waiter.succeeds()
        return waiter.until("begins").at - holder.until("ends").at

    def assert_silent(self):
        assert not self.record.logged, f"the package has logged {self.record.logged}"

    def together(self, action=lambda: None):
        """Waits for all cells of the row. Then one of them does what affects a whole host, and the others wait."""
        if self._barrier.wait() == 0:
            action()
        self._barrier.wait()
