"""Hosts as network namespaces around a switch that can fail. No packet leaves them."""

import itertools
import os
import shutil
import subprocess
import sys
from collections.abc import Iterable
from contextlib import ExitStack, closing
from pathlib import Path

from .process import Command, Failure, Process, run

# Each host has both interfaces. The mesh uses eth0; eth1 is for the callers of a service.
NETWORKS = {"eth0": "198.51.100", "eth1": "192.0.2"}
MOST_HOSTS = 250
_ROUTER = f"{NETWORKS['eth0']}.254"
_PRIVATE = "203.0.113"  # Behind a NAT. No host of the Lan has a route to it.
_PATH = f"{os.environ.get('PATH', os.defpath)}:/usr/sbin:/sbin"
_PACKAGES = {"ip": "iproute2", "nft": "nftables"}
# The switch drops the packets: TCP would notice a drop on its own host.
_RULES = """table bridge faults {
    set cut { type ipv4_addr; flags timeout; }
    set blocked { type ipv4_addr . inet_service; }
    set parted { type ipv4_addr . ipv4_addr; }
    set muted { type ipv4_addr . ipv4_addr; }
    set forgotten { type ipv4_addr . inet_service . ipv4_addr . inet_service; }
    chain arriving {
        type filter hook prerouting priority 0; ip saddr @cut drop; ip daddr @cut drop
        ip daddr . tcp dport @blocked drop
        ip saddr . ip daddr @parted drop
        ip saddr . ip daddr @muted tcp flags & psh == psh drop
        ip saddr . tcp sport . ip daddr . tcp dport @forgotten drop
    }
}"""


def require_namespaces(*programs: str) -> None:
    """Name "nft" for the faults that need it."""
    if os.geteuid() != 0:
        raise Failure("needs root, to create network namespaces: run it with sudo")
    for program in ("ip", *programs):
        if not shutil.which(program, path=_PATH):
            raise Failure(f"needs the program {program}: apt install {_PACKAGES[program]}")
    try:
        run("unshare", "--net", "sh", "-c", "ip link add type bridge && ip link add type veth", env={"PATH": _PATH})
    except Failure as failure:
        raise Failure(f"cannot create a network namespace; a container must be privileged ({failure})") from None


class Namespace:
    """It has no name, so the kernel removes it with its last process. Its holder ends with our end of the pipe."""

    def __init__(self, stack: ExitStack) -> None:
        holder = Process(["unshare", "--net", "sh", "-c", "echo; exec cat"], tied=False,
                         stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        stack.callback(holder.close)
        if not holder.stdout or not holder.stdout.readline():
            raise Failure("cannot create a network namespace")
        self.pid = holder.pid
        self.enter: Command = ["nsenter", "--net", "--target", self.pid]  # Put this before a command.
        self.ip("link set lo up")

    def ip(self, *lines: str) -> None:
        self.feed("ip -batch -", *lines)

    def feed(self, program: str, *lines: str) -> None:
        run(*self.enter, *program.split(), input="\n".join(lines) + "\n", env={"PATH": _PATH})


class Lan:
    """It ends with the stack."""

    def __init__(self, stack: ExitStack, names: Iterable[str] = ()) -> None:
        self.hosts: dict[str, Namespace] = {}
        self.addresses: dict[str, str] = {}  # Of eth0.
        self._stack, self._has_rules = stack, False
        self._switch = Namespace(stack)
        self._switch.ip(*(f"link add {interface} up type bridge forward_delay 0" for interface in NETWORKS))
        for name in names:
            self.add_host(name)

    def add_host(self, name: str) -> Namespace:
        """The addresses of the first host end with 1, those of the second with 2, and so on."""
        if (number := len(self.hosts) + 1) > MOST_HOSTS:
            raise Failure(f"can run {MOST_HOSTS} hosts at most")
        host = self.hosts[name] = Namespace(self._stack)
        self.addresses[name] = f"{NETWORKS['eth0']}.{number}"
        for interface, network in NETWORKS.items():
            self._switch.ip(f"link add {interface}-{host.pid} up master {interface} "
                            f"type veth peer {interface} netns {host.pid}")
            host.ip(f"address add {network}.{number}/24 dev {interface}", f"link set {interface} up")
        return host

    def add_behind_nat(self, name: str) -> Namespace:
        """A new host that reaches eth0 only through this one, and with its address. It needs nftables."""
        router, host = self.hosts[name], Namespace(self._stack)
        router.ip(f"link add inside up type veth peer eth0 netns {host.pid}", f"address add {_PRIVATE}.1/24 dev inside")
        host.ip(f"address add {_PRIVATE}.2/24 dev eth0", "link set eth0 up", f"route add default via {_PRIVATE}.1")
        router.feed("sh -e", "echo 1 >/proc/sys/net/ipv4/ip_forward")
        router.feed("nft -f -", "table ip nat {", "chain leaving {",
                    "type nat hook postrouting priority srcnat; oifname eth0 masquerade random", "}", "}")
        return host

    def set_cable(self, name: str, interface: str, plugged: bool) -> None:
        self._switch.ip(f"link set {interface}-{self.hosts[name].pid} {'up' if plugged else 'down'}")

    def add_router(self, round_trip: float = 0, route: str = "") -> None:
        """From now on the present hosts reach each other on eth0 through a router, with a round trip of that time.

        `route` has more words for the route of each host. TCP uses cubic, the default of most systems.
        """
        self._switch.feed("sh -e", "cd /proc/sys/net/ipv4; echo 1 >ip_forward",
                          "echo 0 | tee conf/*/rp_filter conf/*/send_redirects")
        self._switch.ip(f"address add {_ROUTER}/24 dev eth0")
        for host in self.hosts.values():
            host.ip(f"route replace {NETWORKS['eth0']}.0/24 via {_ROUTER} dev eth0 onlink congctl cubic {route}")
        if round_trip:
            self._switch.ip("tuntap add slow mode tun", "link set slow up", "route add default dev slow table 9",
                            "rule add iif eth0 table 9")
            line: Command = [sys.executable, Path(__file__).with_name("delay_line.py"), "slow", str(round_trip / 2)]
            self._stack.enter_context(closing(Process([*self._switch.enter, *line], stderr=None)))

    # --- Faults of eth0 that need nftables ---

    def lose(self, percent: float) -> None:
        self._nft("add rule bridge faults arriving meta protocol ip numgen random mod 10000 "
                  f">= {10000 - round(percent * 100)} drop")

    def cut(self, names: Iterable[str], seconds: float = 0) -> None:
        """Until heal(), or for that time. The kernel ends it then, so a busy host does not lengthen it."""
        timeout = f" timeout {round(seconds * 1000)}ms" if seconds else ""
        self._nft(f"add element bridge faults cut {{ {', '.join(self.addresses[name] + timeout for name in names)} }}")

    def cut_links(self, links: Iterable[Iterable[str]], only_data: bool = False) -> None:
        """Until heal(), between each of these pairs of hosts. With `only_data`, connections still come about."""
        ends = [f"{self.addresses[one]} . {self.addresses[other]}" for link in links
                for one, other in itertools.permutations(link)]
        self._nft(f"add element bridge faults {'muted' if only_data else 'parted'} {{ {', '.join(ends)} }}")

    def heal(self) -> None:
        self._nft("\n".join(f"flush set bridge faults {name}" for name in ("cut", "parted", "muted")))

    def forget_connections(self) -> None:
        """Like a NAT that has restarted, drops all packets of the present TCP connections. New ones pass."""
        lists = (run(*host.enter, "ss", "-Htn", "state", "established", env={"PATH": _PATH}).out
                 for host in self.hosts.values())
        ends = {" . ".join(line.split()[2:4]).replace(":", " . ") for each in lists for line in each.splitlines()}
        self._nft(f"add element bridge faults forgotten {{ {', '.join(ends)} }}")

    def set_port(self, name: str, port: int, blocked: bool) -> None:
        """Like a firewall, drops all that other hosts send to this TCP port."""
        verb = "add" if blocked else "delete"
        self._nft(f"{verb} element bridge faults blocked {{ {self.addresses[name]} . {port} }}")

    def _nft(self, line: str) -> None:
        self._switch.feed("nft -f -", "" if self._has_rules else _RULES, line)
        self._has_rules = True
