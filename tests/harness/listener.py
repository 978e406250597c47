"""Records each moment at which a node announces that it leads."""

import threading
from collections import defaultdict
from pathlib import Path

import msgpack
import zmq

from .judge import Act


class Listener:
    """Subscribes to `view/`, which delays no hand-over, and follows the daemons through their restarts."""

    def __init__(self, run_base: Path) -> None:
        self._acts: dict[str, list[Act]] = defaultdict(list)
        self._done = threading.Event()
        self._thread = threading.Thread(target=self._listen, args=[run_base], daemon=True)
        self._thread.start()

    def close(self) -> dict[str, list[Act]]:
        """Returns the acts of each election."""
        assert self._thread.is_alive(), "the listener has failed"
        self._done.set()
        self._thread.join()
        return self._acts

    def _listen(self, run_base: Path) -> None:
        connected: set[Path] = set()
        with zmq.Context.instance().socket(zmq.SUB) as socket:
            socket.linger = socket.rcvhwm = 0
            socket.subscribe("view/")
            done = False
            while not done:
                done = self._done.wait(0.1)
                for run_dir in set(run_base.glob("*/*")) - connected:
                    socket.connect(f"ipc://{run_dir}/leader.sock")
                    connected.add(run_dir)
                while socket.poll(0):
                    news = msgpack.unpackb(socket.recv_multipart()[1])
                    if news["is_leader"]:
                        # After a restart, a node may no more use its old token than another node may.
                        moment, daemon = news["clock_ns"], f"{news['node']}/{news['incarnation']}"
                        self._acts[news["election"]].append(Act(moment, moment, news["token"], daemon))
