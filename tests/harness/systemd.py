"""A real systemd on a host of a mesh: PID 1 in namespaces of its own, with no units but those of the test."""

import os
import tempfile
from pathlib import Path
from unittest import SkipTest

from .node import Node
from .places import need, need_root
from .process import Process, Result, living_processes, run
from .waiting import until

# Of this machine it sees /usr and the programs, read-only, and the folder of the mesh.
_BOOT = """
mkdir -p root
mount -t tmpfs -o mode=755 tmpfs root
cd root
mkdir -p usr etc run proc sys dev old opt/bin ".$MESH"
for folder in bin sbin lib lib64; do ln -s usr/$folder $folder; done
mount --bind -o ro /usr usr
mount --bind -o ro "$PROGRAMS" opt/bin
mount --bind "$MESH" ".$MESH"
mount -t proc proc proc
mount --bind -o ro proc/sys proc/sys
mount -t tmpfs tmpfs sys
mkdir -p sys/fs/cgroup
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs tmpfs dev
cp -a /dev/null /dev/zero /dev/urandom dev/
printf '[Manager]\\nDefaultEnvironment=BELLWETHER_RUN_DIR=%s\\n' "$BELLWETHER_RUN_DIR" |
    install -D -m 644 /dev/stdin etc/systemd/system.conf
pivot_root . old
umount --lazy /old
exec env -i container=other SYSTEMD_UNIT_PATH="$UNITS" SYSTEMD_GENERATOR_PATH=/none \\
    setpriv --bounding-set -sys_boot,-sys_time,-sys_module,-sys_rawio,-syslog /lib/systemd/systemd
"""


def new_cgroup() -> Path:
    """Below that of this process. A link among the temporary files names it for remove_cgroups()."""
    mounts = run("findmnt", "--noheadings", "--types", "cgroup2", "--output", "TARGET", status=None).out.split()
    own = Path("/proc/self/cgroup").read_text().rpartition("0::")[2].strip()
    if not mounts or not os.access(mounts[0] + own, os.W_OK):
        raise SkipTest("it needs a writable cgroup of version 2")
    cgroup = Path(tempfile.mkdtemp(prefix="bellwether-", dir=mounts[0] + own))
    Path(tempfile.gettempdir(), f"{cgroup.name}.cgroup").symlink_to(cgroup)
    return cgroup


def remove_cgroups(temporary_files: Path) -> None:
    for link in temporary_files.glob("*.cgroup"):
        for cgroup, _, _ in os.walk(link.resolve(), topdown=False):
            os.rmdir(cgroup)


class Systemd:
    def __init__(self, node: Node, units: dict[str, str], lan: bool = False) -> None:
        """`units` has the text for each file name. It ends with the other processes of the node.

        It has no network, unless `lan` gives it that of the node, in a mesh with `lan=True`.
        """
        assert not lan or node.address != "127.0.0.1", "systemd must not get the network of this machine"
        need_root("to run systemd")
        need("/lib/systemd/systemd", "unshare", "nsenter", "setpriv")
        unshare = ["unshare", "--mount", "--uts", "--ipc", "--cgroup", "--pid", "--fork", "--kill-child"]
        unshare += [] if lan else ["--net"]
        if (trial := run(*unshare, "--mount-proc", "true", status=None)).status != 0:
            raise SkipTest(f"this host makes no namespaces: {trial.text}")
        folder = node.home / "units"
        empty = dict.fromkeys(["default.target", "sysinit.target"], "[Unit]\nDefaultDependencies=no\n")
        for name, text in (empty | units).items():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_text(text.replace("/usr/bin/bellwether", "/opt/bin/bellwether"))
        outer = node.spawn("sh", "-c", 'echo $$ >"$0/cgroup.procs" && exec "$@"', new_cgroup(),
                           *unshare, "sh", "-ec", _BOOT,
                           env={"MESH": str(node.home.parent), "PROGRAMS": str(node.bin), "UNITS": str(folder)})
        self._node, self._outer = node, outer
        self._pid = until(lambda: [each.pid for each in living_processes() if each.parent == outer.pid], "it boots")[0]
        # Until then the process has the root directory of this machine, where systemctl would find another systemd.
        until(lambda: Path(f"/proc/{self._pid}/comm").read_text() == "systemd\n", "systemd starts")
        until(lambda: self.ctl("is-active", "default.target", status=None).status == 0, "systemd has booted")

    def ctl(self, *words: str, status: int | None = 0) -> Result:
        return run("nsenter", "--all", "--target", self._pid, "systemctl", *words, status=status)

    def spawn(self, script: str) -> Process:
        """As root on that host, where the programs are in PATH."""
        return self._node.spawn("nsenter", "--all", "--target", self._pid, "setpriv", "--bounding-set", "-sys_boot",
                                "env", "PATH=/opt/bin:/usr/bin", "sh", "-c", script)

    def has_ended(self) -> bool:
        return self._outer.poll() is not None

    def show(self, unit: str, key: str = "ActiveState") -> str:
        return self.ctl("show", "--value", "--property", key, unit).text
