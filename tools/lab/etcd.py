"""Servers of etcd, and clients with its package for Go."""

import shutil
from collections.abc import Sequence
from pathlib import Path

from .benchmark import VOTERS, Site, until
from .process import Command, Process, run

LEFT_OUT = "etcd is left out: apt install etcd-server golang-go golang-etcd-server-dev"
DIRECT = ["env", "NO_PROXY=*"]  # Put this before a server or a client.
DEFAULT_TIMING = (100, 1000)  # The heartbeat and the election timeout, in milliseconds.
_GO_PATH = Path("/usr/share/gocode")


def client_urls(servers: int = len(VOTERS)) -> list[str]:
    return [f"http://127.0.0.1:{12379 + 2 * i}" for i in range(servers)]


def is_installed() -> bool:
    return bool(shutil.which("etcd") and shutil.which("go")) and (_GO_PATH / "src/go.etcd.io/etcd").exists()


def build_client(source: Path, folder: Path) -> Path:
    program = folder / "client"
    run("env", "GO111MODULE=off", f"GOPATH={_GO_PATH}", "go", "build", "-o", program, source)
    return program


def etcd_command(name: str, peers: dict[str, str], folder: Path, heartbeat: int, timeout: int) -> Command:
    return ["etcd", f"--name={name}", f"--data-dir={folder / name}", f"--listen-peer-urls={peers[name]}",
            f"--initial-advertise-peer-urls={peers[name]}", f"--heartbeat-interval={heartbeat}",
            f"--election-timeout={timeout}", f"--initial-cluster={','.join(map('='.join, peers.items()))}"]


def loopback_commands(urls: Sequence[str], folder: Path, timing: tuple[int, int] = DEFAULT_TIMING) -> list[Command]:
    """The commands of one cluster, with a server for each URL at which clients connect."""
    peers = {f"n{i}": f"http://127.0.0.1:{12380 + 2 * i}" for i in range(len(urls))}
    return [[*DIRECT, *etcd_command(name, peers, folder, *timing), f"--listen-client-urls={url}",
             f"--advertise-client-urls={url}"] for name, url in zip(peers, urls)]


def start_servers(site: Site, urls: Sequence[str]) -> list[Process]:
    servers = [site.start(f"etcd{i}", command) for i, command in enumerate(loopback_commands(urls, site.folder))]
    until(lambda: all("ready to serve" in server.output() for server in servers), "etcd serves")
    return servers
