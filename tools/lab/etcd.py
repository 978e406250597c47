"""Servers of etcd, and clients with its package for Go."""

import shutil
from pathlib import Path

from .benchmark import VOTERS, Site, until
from .process import Command, Process, run

LEFT_OUT = "etcd is left out: apt install etcd-server golang-go golang-etcd-server-dev"
DIRECT = ["env", "NO_PROXY=*"]  # Put this before a server or a client.
URLS = [f"http://127.0.0.1:{12379 + 2 * i}" for i in range(len(VOTERS))]
_GO_PATH = Path("/usr/share/gocode")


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


def start_servers(site: Site) -> list[Process]:
    """They have the default timing, and serve at URLS."""
    peers = {name: f"http://127.0.0.1:{12380 + 2 * i}" for i, name in enumerate(VOTERS)}
    servers = [site.start(name, [*DIRECT, *etcd_command(name, peers, site.folder, 100, 1000),
                                 f"--listen-client-urls={url}", f"--advertise-client-urls={url}"])
               for name, url in zip(VOTERS, URLS)]
    until(lambda: all("ready to serve" in server.output() for server in servers), "etcd serves")
    return servers
