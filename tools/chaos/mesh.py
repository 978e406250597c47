"""The mesh of a configuration as a Cluster."""

from collections.abc import Collection
from contextlib import ExitStack
from pathlib import Path

from lab.mesh import Table, daemon_command, endpoints, mesh_file, worker_command
from lab.network import Lan
from lab.process import Command, run

from .cluster import Cluster
from .faults import seconds

ELECTION = "chaos-job"
JOB = "trap 'echo stopped; exit' TERM; echo started; while :; do sleep 3600 & wait; done"
# These need the real hosts.
LEFT_OUT = dict.fromkeys(["established", "health", "http", "local", "security", "bind", "public_key", "workers"])


def moved_to(lan: Lan, config: Table) -> str:
    """The file with the addresses of the Lan, and without keys."""
    nodes = (node | LEFT_OUT | (endpoints(lan.addresses[node["name"]], 7101) if "vote" in node else {})
             for node in config["node"])
    return mesh_file(config | LEFT_OUT | {"node": None}, nodes, security={"allow_plaintext": True})


class Mesh(Cluster):
    def __init__(self, stack: ExitStack, lan: Lan, folder: Path, config: Table, programs: Path,
                 workers: Collection[str] = ()) -> None:
        """`workers` are further hosts of the Lan. If there are any, only they run the job."""
        super().__init__(stack, lan, folder, seconds(config.get("timing", {}).get("lease", "300ms")))
        self.run_dir = folder / "run"
        self._tool, self._name = programs / "bellwether", config["cluster"]
        file = folder / "mesh.toml"
        file.write_text(moved_to(lan, config), encoding="utf-8")
        if config.get("security", {}).get("mode", "off") != "off":
            run(self._tool, "keygen", "--mesh", file)
        if workers:
            run(self._tool, "keygen", "--mesh", file, "--workers")
        for host in lan.hosts:
            self.start_daemon(host, worker_command(programs, folder / "workers.toml", host, folder) if host in workers
                              else daemon_command(programs, file, host, folder))
        for host in workers or [node["name"] for node in config["node"] if node.get("role") != "observer"]:
            self.start_candidate(host, [*self.tool("run", host), "--election", ELECTION, "--", "sh", "-c", JOB])

    def tool(self, subcommand: str, host: str) -> Command:
        return [self._tool, subcommand, "--run-dir", self.run_dir / self._name / host]
