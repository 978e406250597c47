"""Hosts as network namespaces, with cables that a test can pull. No packet leaves them."""

import subprocess
from pathlib import Path
from unittest import SkipTest

from .places import need, need_root
from .process import Process, Word, run

# Each host has both interfaces. The mesh uses eth0; eth1 is for the callers of a service.
NETWORKS = {"eth0": "198.51.100", "eth1": "192.0.2"}


class Namespace:
    """It has no name, so the kernel removes it with its last process."""

    def __init__(self, log: Path) -> None:
        self.holder = Process(["unshare", "--net", "sh", "-c", "echo ready; exec cat"], log, stdin=subprocess.PIPE)
        self.holder.until_says("ready")
        self.enter: list[Word] = ["nsenter", "--net", "--target", self.holder.pid]

    def ip(self, *commands: str) -> None:
        run(*self.enter, "ip", "-batch", "-", input="\n".join(commands) + "\n")


class Lan:
    def __init__(self, folder: Path) -> None:
        need_root("for network namespaces")
        need("ip", "unshare", "nsenter")
        trial = run("unshare", "--net", "sh", "-c", "ip link add type bridge && ip link add type veth", status=None)
        if trial.status != 0:
            raise SkipTest(f"this host makes no network namespaces: {trial.text}")
        self._folder = folder
        self._switch = Namespace(folder / "switch.namespace")
        self._switch.ip(*(f"link add {interface} up type bridge forward_delay 0" for interface in NETWORKS))
        self._hosts: list[Namespace] = []

    def add_host(self, number: int) -> Namespace:
        host = Namespace(self._folder / f"{number}.namespace")
        self._hosts.append(host)
        for interface, network in NETWORKS.items():
            self._switch.ip(f"link add {interface}-{number} up master {interface} "
                            f"type veth peer {interface} netns {host.holder.pid}")
            host.ip(f"address add {network}.{number}/24 dev {interface}", f"link set {interface} up", "link set lo up")
        return host

    def set_cable(self, number: int, interface: str, plugged: bool) -> None:
        self._switch.ip(f"link set {interface}-{number} {'up' if plugged else 'down'}")

    def close(self) -> None:
        for namespace in (*self._hosts, self._switch):
            namespace.holder.close()
