"""Hosts around a router that loses and delays packets. Each is a network namespace with no link to the real host."""

import os
import shutil
import subprocess
import sys
from collections.abc import Iterable
from contextlib import ExitStack
from pathlib import Path

from .processes import Failure, call, running

MOST_HOSTS = 250
# Packets are dropped on the way: TCP would notice a drop on its own host.
RULES = """table ip faults {
    set cut { type ipv4_addr; flags timeout; }
    chain through { type filter hook forward priority 0; ip saddr @cut drop; ip daddr @cut drop; }
}"""


def require_namespaces() -> None:
    if os.geteuid() != 0:
        raise Failure("needs root, to create network namespaces: run it with sudo")
    for program, package in (("ip", "iproute2"), ("nft", "nftables")):
        if not shutil.which(program):
            raise Failure(f"needs the program {program}: apt install {package}")
    try:
        call(["unshare", "--net", "true"])
    except Failure as failure:
        raise Failure(f"cannot create a network namespace; a container must be privileged ({failure})") from None


class Namespace:
    """It has no name, so it ends with its last process."""

    def __init__(self, stack: ExitStack) -> None:
        holder = stack.enter_context(
            running(["unshare", "--net", "sh", "-c", "echo; exec sleep infinity"], stdout=subprocess.PIPE))
        if not holder.stdout or not holder.stdout.readline():
            raise Failure("cannot create a network namespace")
        self.pid = holder.pid
        self.inside = ["nsenter", "--net", "--target", str(self.pid)]
        self.ip("link set lo up")

    def ip(self, *commands: str) -> None:
        call([*self.inside, "ip", "-batch", "-"], "\n".join(commands))


class Lan:
    def __init__(self, stack: ExitStack, names: list[str], round_trip: float = 0, route: str = "") -> None:
        """`route` has more words for the route of each host. TCP uses cubic, the default of most systems."""
        if len(names) > MOST_HOSTS:
            raise Failure(f"can run {MOST_HOSTS} hosts at most, not {len(names)}")
        self._router = Namespace(stack)
        call([*self._router.inside, "sh", "-ec",
              "cd /proc/sys/net/ipv4; echo 1 >ip_forward; echo 0 >conf/all/rp_filter; echo 0 >conf/default/rp_filter"])
        self._nft(RULES)
        self.hosts = {name: Namespace(stack) for name in names}
        self.addresses = {name: f"10.79.{i}.2" for i, name in enumerate(names)}
        for i, (name, host) in enumerate(self.hosts.items()):
            self._router.ip(f"link add port{i} up type veth peer name eth0 netns {host.pid}",
                            f"address add 10.79.{i}.1/24 dev port{i}")
            host.ip(f"address add {self.addresses[name]}/24 dev eth0", "link set eth0 up",
                    f"route add 10.79.0.0/16 via 10.79.{i}.1 congctl cubic {route}")
        if round_trip:
            self._router.ip("tuntap add slow mode tun", "link set slow up", "address add 10.79.255.1/32 dev slow",
                            "route add default dev slow table 9",
                            *(f"rule add iif port{i} table 9" for i in range(len(names))))
            line = Path(__file__).with_name("delay_line.py")
            stack.enter_context(running([*self._router.inside, sys.executable, line, "slow", str(round_trip / 2)]))

    def lose(self, percent: float) -> None:
        self._nft(f'add rule faults through iifname "port*" numgen random mod 10000 >= {10000 - round(percent * 100)}'
                  " drop")

    def cut(self, names: Iterable[str], seconds: float = 0) -> None:
        """Until heal(), or for that time. The kernel ends it then, so a busy host does not lengthen it."""
        timeout = f" timeout {round(seconds * 1000)}ms" if seconds else ""
        self._nft(f"add element faults cut {{ {', '.join(self.addresses[name] + timeout for name in names)} }}")

    def heal(self) -> None:
        self._nft("flush set faults cut")

    def _nft(self, rules: str) -> None:
        call([*self._router.inside, "nft", "-f", "-"], rules + "\n")
