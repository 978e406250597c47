"""The mesh of a configuration as a Cluster."""

import json
import re
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from .cluster import Cluster
from .faults import seconds
from .lan import Lan
from .processes import call

ELECTION = "chaos-job"
JOB = "trap 'echo stopped; exit' TERM; echo started; while :; do sleep 3600 & wait; done"
# These need the real hosts.
LEFT_OUT = {"established", "health", "http", "local", "security", "bind", "public_key"}
Table = dict[str, Any]


def toml(value: Any) -> str:
    if isinstance(value, dict):
        return "{" + ", ".join(assignments(value)) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(map(toml, value)) + "]"
    return json.dumps(value, ensure_ascii=False)


def assignments(table: Table) -> list[str]:
    return [f"{key if re.fullmatch('[a-z_]+', key) else toml(key)} = {toml(value)}" for key, value in table.items()]


def moved_to(lan: Lan, config: Table) -> str:
    """The file with the addresses of the Lan, and without keys."""
    def lines(table: Table) -> list[str]:
        return assignments({key: value for key, value in table.items() if key not in {*LEFT_OUT, "node"}})

    text = [*lines(config), "[security]", "allow_plaintext = true"]
    for node in config["node"]:
        address = lan.addresses[node["name"]]
        endpoints = {"heartbeat": f"tcp://{address}:7101", "vote": f"tcp://{address}:7102"} if "vote" in node else {}
        text += ["[[node]]", *lines(node | endpoints)]
    return "\n".join(text) + "\n"


class Mesh(Cluster):
    def __init__(self, stack: ExitStack, lan: Lan, folder: Path, config: Table, programs: Path) -> None:
        super().__init__(stack, lan, folder, seconds(config.get("timing", {}).get("lease", "300ms")))
        self.run_dir = folder / "run"
        self._tool, self._name = programs / "bellwether", config["cluster"]
        file = folder / "mesh.toml"
        file.write_text(moved_to(lan, config), encoding="utf-8")
        if config.get("security", {}).get("mode", "off") != "off":
            call([self._tool, "keygen", "--mesh", file])
        for host in lan.hosts:
            self.start_daemon(host, [programs / "bellwetherd", file, "--node", host, "--state-dir", folder / "state",
                                     "--run-dir", self.run_dir])
        for host in (node["name"] for node in config["node"] if node.get("role") != "observer"):
            self.start_candidate(host, [*self.tool("run", host), "--election", ELECTION, "--", "sh", "-c", JOB])

    def tool(self, subcommand: str, host: str) -> list[str | Path]:
        return [self._tool, subcommand, "--run-dir", self.run_dir / self._name / host]
