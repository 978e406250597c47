"""One host of a mesh: its file, its state, its daemon, and the commands that run on it."""

import itertools
import shutil
import signal
from pathlib import Path
from typing import Any

import msgpack
import zmq
from lab.mesh import daemon_command, endpoints
from lab.network import Lan
from lab.ports import free_port
from lab.process import Command

from .barrier import Barrier
from .places import BIN, environment, need
from .process import Process, Result, Word, run
from .waiting import PATIENCE, now, polling, until, waits
from .web import Headers, Response, Stream, request

CLUSTER = "demo"
COPIES = ("/mesh", "/metrics", "/ready")  # The daemon answers these from a copy that lasts for a second.
Variables = dict[str, str] | None


class Node:
    def __init__(self, name: str, number: int, folder: Path, lan: Lan | None, barrier: Barrier) -> None:
        self.name, self.number = name, number
        self.bin = BIN  # The version that this host has installed.
        self.home = folder / name  # The working directory of its daemon and commands.
        self.file = self.home / "mesh.toml"
        self.state_dir = folder / "state" / CLUSTER / name
        self.run_dir = folder / "run" / CLUSTER / name
        self._enter = lan.add_host(name).enter if lan else []
        self.address = lan.addresses[name] if lan else "127.0.0.1"
        self.http_port = free_port()  # In use if the mesh was made with `http=True`.
        self.settings: dict[str, Any] = {"name": name, "id": number, "priority": max(100 - 5 * number, 1)}
        self.daemon: Process | None = None  # While the test expects it to run.
        self.loaded = b""  # Its file at the last start() or reload().
        self.paused = False
        self.processes: list[Process] = []
        self._streams: list[Stream] = []
        self._lan, self._barrier = lan, barrier
        self._answered: Process | None = None  # The last daemon that has given its status.
        self._cuts: set[int | str] = set()  # The cables and ports that the test has cut.
        self.home.mkdir()
        self.new_endpoints()

    def __repr__(self) -> str:
        return self.name

    # --- Its files ---

    def new_endpoints(self) -> None:
        """Like all changes of `settings`, this shows in the next Mesh.file()."""
        self.settings |= endpoints(self.address, free_port(2))

    def new_key(self) -> None:
        public, secret = zmq.curve_keypair()
        file = self.home / "keys" / f"{self.name}.secret"
        file.parent.mkdir(mode=0o700, exist_ok=True)
        file.touch(mode=0o600)
        file.write_bytes(secret + b"\n")
        self.settings["public_key"] = public.decode()

    def wipe(self) -> None:
        """The host gets a new disk."""
        shutil.rmtree(self.state_dir)

    # --- Its daemon ---

    def start(self, *flags: Word, file: str | None = None, env: Variables = None, wait: bool = True,
              through: Command = ()) -> None:
        assert self.daemon is None, f"{self} runs already"
        self.daemon = self.spawn(*through, *self._daemon_command(file), *flags, env=env)
        self.loaded = self.file.read_bytes() if self.file.exists() else b""
        if wait:
            self.until_answers()

    def refused_start(self, *flags: Word, file: str | None = None, status: int = 2) -> str:
        """Returns what the daemon says when it refuses to start."""
        return self.run(*self._daemon_command(file), *flags, status=status).text

    def stop(self) -> None:
        self._barrier.before_asking(self)  # It hands over to the hosts that it knows of.
        self.signal(signal.SIGTERM)
        self.until_exit(0)

    def kill(self) -> None:
        self.signal(signal.SIGKILL)
        self.until_exit(-signal.SIGKILL)

    def restart(self, *flags: Word, file: str | None = None) -> None:
        self.stop()
        self.start(*flags, file=file)

    def until_exit(self, status: int) -> None:
        """The daemon ends with this status. Any other end fails the test."""
        assert self.daemon, f"{self} was not started"
        assert self.daemon.wait() == status, f"the daemon of {self} ended with status {self.daemon.returncode}"
        self.daemon, self.paused = None, False

    def pause(self) -> None:
        self.signal(signal.SIGSTOP)
        self.paused = True

    def resume(self) -> None:
        self.signal(signal.SIGCONT)
        self.paused = False

    def signal(self, number: int) -> None:
        self.living_daemon().send_signal(number)
        self._barrier.after_change()

    def living_daemon(self) -> Process:
        assert self.daemon, f"{self} was not started"
        assert self.daemon.poll() is None, (f"the daemon of {self} ended by itself, with status "
                                            f"{self.daemon.returncode}:\n{self.daemon.output()[-2000:]}")
        return self.daemon

    def reload(self, file: str, status: int | None = 0) -> str:
        self.file.write_text(file)
        result = self.cli("reload", status=status)
        self.loaded = self.file.read_bytes() if result.status == 0 else self.loaded
        return result.text

    def log(self) -> str:
        """What its daemons have printed, through all restarts."""
        return "".join(each.output() for each in self.processes if each.log.name.endswith("-bellwetherd.log"))

    def _daemon_command(self, file: str | None) -> Command:
        if file is not None:
            self.file.write_text(file)
        return daemon_command(self.bin, self.file, self.name, self.home.parent)

    # --- Its cables and its firewall, in a mesh with `lan=True` ---

    def unplug(self, interface: str = "eth0") -> None:
        assert self._lan
        self._lan.set_cable(self.name, interface, plugged=False)
        self._cuts.add(interface)

    def plug(self, interface: str = "eth0") -> None:
        assert self._lan
        self._lan.set_cable(self.name, interface, plugged=True)
        self._cuts.discard(interface)
        self._barrier.after_change()

    def block(self, port: int | str, blocked: bool = True) -> None:
        """Drops all that other hosts send to this TCP port, or to "heartbeat" or "vote". Skips without nftables."""
        assert self._lan
        need("nft")
        number = int(self.settings[port].rpartition(":")[2]) if isinstance(port, str) else port
        self._lan.set_port(self.name, number, blocked)
        self._cuts = self._cuts | {number} if blocked else self._cuts - {number}
        self._barrier.after_change()

    def unblock(self, port: int | str) -> None:
        self.block(port, blocked=False)

    # --- Commands on this host. They find its programs in PATH, its daemon, and its name in $HOST ---

    def confine(self, *prefix: Word) -> None:
        """From now on its daemon and its commands are started through this command."""
        self._enter = [*self._enter, *prefix]

    def run(self, *command: Word, env: Variables = None, **options: Any) -> Result:
        self._barrier.before_asking(self)
        return run(*self._enter, *command, **(self._surroundings(env) | options))

    def cli(self, *words: Word, **options: Any) -> Result:
        return self.run(self.bin / "bellwether", *words, **options)

    def spawn(self, *command: Word, env: Variables = None, **options: Any) -> Process:
        log = self.home / f"{len(self.processes)}-{Path(str(command[0])).name}.log"
        self.processes.append(Process([*self._enter, *command], log, **(self._surroundings(env) | options)))
        self._barrier.after_change()
        return self.processes[-1]

    def _surroundings(self, env: Variables) -> dict[str, Any]:
        own = {"BELLWETHER_RUN_DIR": str(self.run_dir), "HOST": self.name}
        return {"cwd": self.home, "env": environment(self.bin) | own | (env or {})}

    # --- For the barrier ---

    def is_in_touch(self) -> bool:
        """Its daemon has answered, and runs on a network that the test has not cut."""
        daemon = self.daemon
        return bool(daemon and daemon is self._answered and not (self.paused or self._cuts) and daemon.is_running())

    def should_reach(self, peer: "Node") -> bool:
        return bool(self.loaded) and self.loaded == peer.loaded

    def glance(self, seconds: float = 1) -> dict[str, Any] | None:
        """The status, if it comes in time."""
        with polling():
            status: dict[str, Any] | None = (self.control("status", seconds) or {}).get("status")
        self._answered = self.daemon if status else self._answered
        return status

    # --- Questions to its daemon ---

    def control(self, kind: str, seconds: float = PATIENCE, **fields: Any) -> Any:
        """The reply to a request on control.sock, or None if there is none in time."""
        self._barrier.before_asking(self)
        with zmq.Context.instance().socket(zmq.REQ) as socket:
            socket.linger = 0
            socket.reconnect_ivl = 20
            socket.connect(f"ipc://{self.run_dir}/control.sock")
            socket.send(msgpack.packb({"v": 1, "type": kind, **fields}))
            return msgpack.unpackb(socket.recv()) if socket.poll(int(1000 * seconds)) else None

    def status(self) -> dict[str, Any]:
        """The map of `status --json`. Cheap enough to poll, as it starts no process."""
        if self._answered is not self.daemon:
            self.until_answers()
        self._barrier.before_asking(self)
        return self.until_answers()

    def until_answers(self) -> dict[str, Any]:
        seconds = itertools.count(1)  # Else the requests to a busy daemon pile up.
        with polling():
            return until(lambda: self.glance(next(seconds)) if self.living_daemon() else None, f"{self} answers")

    def election(self, name: str = "default") -> dict[str, Any]:
        """That part of the status; empty if this node does not know the election."""
        return next((each for each in self.status()["elections"] if each["name"] == name), {})

    def leads(self, election: str = "default") -> bool:
        return self.election(election).get("leader") == self.name

    def until_ready(self) -> None:
        self.until_answers()
        until(lambda: self.http("/ready").status == 200, f"{self} is ready")

    def findings(self) -> list[dict[str, Any]]:
        return list(self.cli("status", "--json", status=None).json["findings"])

    def until_finding(self, code: str) -> dict[str, Any]:
        return until(lambda: [each for each in self.findings() if each["code"] == code], f"{self} reports {code}")[0]

    def http(self, path: str, method: str = "GET", body: str | None = None, headers: Headers = None) -> Response:
        self._barrier.before_asking(self)
        if path in COPIES and waits.depth == 0:
            self._until_copy_is_new()
        return request(self.run_dir / "http.sock", path, method, body, headers)

    def _until_copy_is_new(self) -> None:
        since = now()
        with polling():
            until(lambda: (copy := self.http("/mesh")).status != 200 or copy.json["status"]["clock_ns"] > since,
                  f"{self} has a new copy of its status")

    def stream(self, path: str, method: str = "POST", body: str | None = None, headers: Headers = None) -> Stream:
        self._barrier.after_change()  # As with spawn(), several may begin at once.
        self._streams.append(Stream(self.run_dir / "http.sock", path, method, body, headers))
        return self._streams[-1]

    def close(self) -> None:
        for stream in self._streams:
            stream.close()
        for process in reversed(self.processes):
            process.close()
