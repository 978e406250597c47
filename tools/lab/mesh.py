"""The file of a mesh, and the command that starts one of its daemons."""

import json
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from .process import Command, Word, run

Table = dict[str, Any]


def _toml(value: Any) -> str:
    if isinstance(value, dict):
        return "{ " + ", ".join(f"{_toml(key)} = {_toml(each)}" for key, each in value.items()) + " }"
    if isinstance(value, list):
        return "[" + ", ".join(map(_toml, value)) + "]"
    return json.dumps(value, ensure_ascii=False)


def _lines(keys: Table) -> str:
    return "".join(f"{key} = {_toml(value)}\n" for key, value in keys.items() if value is not None)


def mesh_file(top: Table, nodes: Iterable[Table], *text: str, **tables: Table) -> str:
    """Has the top-level keys, the text, the tables and the nodes. It leaves out None and empty tables."""
    parts = [_lines(top).rstrip(), *text, *(f"[{name}]\n{_lines(keys)}" for name, keys in tables.items() if keys),
             *(f"[[node]]\n{_lines(node)}" for node in nodes)]
    return "\n".join(filter(None, parts))


def init_local_mesh(tool: Path, folder: Path, *options: Word, more: str = "") -> Path:
    """Writes the file and the keys of three nodes on localhost. `options` are for `init`; `more` follows its text."""
    file = folder / "mesh.toml"
    file.write_text(run(tool, "init", "--hosts", "localhost,localhost,localhost", *options).out + more)
    run(tool, "keygen", "--mesh", file)
    return file


def endpoints(address: str, first_port: int) -> Table:
    return {"heartbeat": f"tcp://{address}:{first_port}", "vote": f"tcp://{address}:{first_port + 1}"}


def daemon_command(programs: Path, file: Path, node: str, folder: Path) -> Command:
    """The daemon uses folder/state/CLUSTER/NODE and folder/run/CLUSTER/NODE."""
    return [programs / "bellwetherd", file, "--node", node, "--state-dir", folder / "state",
            "--run-dir", folder / "run"]


def worker_command(programs: Path, file: Path, name: str, folder: Path) -> Command:
    """The daemon uses folder/run/CLUSTER/NAME, and keeps no state."""
    return [programs / "bellwetherd", file, "--node", name, "--run-dir", folder / "run"]
