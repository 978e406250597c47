"""A host that runs the daemon as a worker: it has the shared file and key, and no state."""

from pathlib import Path

from lab.mesh import worker_command
from lab.network import Lan
from lab.process import Command

from .barrier import Barrier
from .node import CLUSTER, Node
from .places import need


class WorkerHost(Node):
    """`name` is unique in the test. The daemon gets `label` as its name, which other hosts may have, too."""

    def __init__(self, name: str, label: str, folder: Path, lan: Lan | None, barrier: Barrier, nat: bool) -> None:
        super().__init__(name, 0, folder, lan, barrier)
        self.label = label
        self.file = self.home / "workers.toml"
        self._base = folder if label == name else self.home
        self.run_dir = self._base / "run" / CLUSTER / label
        if nat:
            assert lan
            need("nft")
            self._enter = lan.add_behind_nat(name).enter

    def give(self, file: str, secret: bytes) -> None:
        self.file.write_text(file)
        key = self.home / "keys/workers.secret"
        key.parent.mkdir(mode=0o700, exist_ok=True)
        key.touch(mode=0o600)
        key.write_bytes(secret.strip() + b"\n")

    def should_reach(self, peer: Node) -> bool:
        """Both files have the port at which that voter serves workers."""
        port = peer.settings.get("workers")
        return bool(port) and all(f'"{port}"'.encode() in host.loaded for host in (self, peer))

    def _daemon_command(self, file: str | None) -> Command:
        if file is not None:
            self.file.write_text(file)
        return worker_command(self.bin, self.file, self.label, self._base)
