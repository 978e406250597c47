"""Tells nemesis.sh whether the nodes of a file can run on this host as they are, and writes a copy that can.

Usage: prepare.py SCRIPT CONFIG FOLDER. The copy is FOLDER/copy.toml, and the output sets variables of a shell.

It starts no node to find that out: a node with an empty disk would join the real mesh of the file.
"""

import errno
import math
import os
import re
import shlex
import socket
import sys
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urlsplit

from lab.mesh import Table
from lab.process import cleaning_up, run

from .mesh import LEFT_OUT, has_keys, lease_of, on_loopback, read_config

MESH_SH = Path(__file__).parent.parent / "mesh.sh"


def is_of_this_host(host: str | None) -> bool:
    try:
        family, kind, _, _, address = socket.getaddrinfo(host, 0, type=socket.SOCK_DGRAM)[0]
        with socket.socket(family, kind) as probe:
            probe.bind(address)
            probe.connect(probe.getsockname())  # Sends nothing. With ip_nonlocal_bind, only this step fails.
    except (OSError, UnicodeError):
        return False
    return True


def is_in_use(host: str | None, port: int | None) -> bool:
    for family, _, _, _, address in socket.getaddrinfo(host, port, type=socket.SOCK_STREAM):
        try:
            socket.create_server(address, family=family).close()
        except OSError as error:
            if error.errno == errno.EADDRINUSE:
                return True
    return False


def needs_processes(config: Table) -> bool:
    return bool(config.get("election", {}).get("candidate") == "session")


def obstacles(programs: Path, file: Path, config: Table) -> Iterator[str]:
    """Why the file cannot run as it is. Each check relies on those before it, so take only the first."""
    names = {node["name"] for node in config["node"]}
    ports = [(node["name"], urlsplit(node[key])) for node in config["node"] for key in ("heartbeat", "vote")
             if node.get("role") != "observer"]
    for name, url in ports:
        if not is_of_this_host(url.hostname):
            yield f"node {name} belongs on another host ({url.geturl()})"

    ours = set(re.findall(r"(?m)^(\S+) +running, pid \d+$", run(MESH_SH, "status", file, status=None).out))
    for name, url in ports:
        if is_in_use(url.hostname, url.port) != (name in ours):
            yield (f"tools/mesh.sh runs {name} with other ports" if name in ours else
                   f"port {url.port} of {name} is in use")

    facts = run(programs / "bellwether", "check", file, "--json", status=None).json
    if "mistakes" in facts:
        yield f"`bellwether check` refuses {file} on this host"
    if has_keys(config) and (missing := names - set(facts["secrets"])):
        yield f"the secret key of {min(missing)} is not on this host"

    state = Path(os.environ["BELLWETHER_MESH_DIR"], config["cluster"], "state", config["cluster"])
    stored = {folder.name for folder in state.glob("*")}
    if stored - names or (stored and not ours and stored != names):
        yield f"{state} has the state of a mesh with other nodes"
    if config.get("established") and not stored:
        yield "with established = true, nodes with empty disks elect no leader"
    if needs_processes(config) and not ours:
        yield 'with candidate = "session", no node leads by itself'


def write_copy(programs: Path, config: Table, file: Path) -> None:
    # Under the name of a mesh that runs on this host, `bellwether check` would refuse the new ports and keys.
    copy = config | {"cluster": "chaos-copy"}
    if needs_processes(config):  # The other elections keep what they inherit.
        inherited = config["election"]
        copy["elections"] = {name: {"candidate": "session"} | own for name, own in config.get("elections", {}).items()}
        copy["election"] = {key: inherited[key] for key in inherited if key not in ("candidate", "overdue_after")}
    file.write_text(on_loopback(copy), encoding="utf-8")
    if has_keys(config):
        run(programs / "bellwether", "keygen", "--mesh", file)


def about_copy(config: Table) -> str:
    omitted = [f"[{key}]" if isinstance(config.get(key), dict) else key for key in LEFT_OUT
               if key not in ("security", "public_key") and any(table.get(key) for table in (config, *config["node"]))]
    if needs_processes(config):
        omitted.append("candidate of [election]")
    keys = " and new keys" if has_keys(config) else ""
    return f"the copy has free ports{keys}" + (f", and omits {', '.join(omitted)}" if omitted else "")


def main(script: str, file: Path, folder: Path) -> None:
    programs = Path(os.environ["BELLWETHER_BIN"])
    with cleaning_up(script, status=2):
        config = read_config(programs, file, folder)
        write_copy(programs, config, folder / "copy.toml")
        variables = {"obstacle": next(obstacles(programs, file, config), ""), "about_copy": about_copy(config),
                     "lease": math.ceil(lease_of(config))}
        for name, value in variables.items():
            print(f"{name}={shlex.quote(str(value))}")


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]), Path(sys.argv[3]))
