"""A host on which a test may install: it has a root directory, processes and a network of its own."""

from unittest import SkipTest

import harness
from harness.process import living_processes
from harness.systemd import new_cgroup

# Nothing but busybox, and the libraries that it and a build of the programs need.
BUSYBOX = """
mkdir -p usr/bin usr/sbin usr/lib etc var/log
for folder in bin sbin lib lib64; do ln -s usr/$folder $folder; done
for folder in /usr/lib/*-linux-gnu /usr/lib64; do
    [ ! -d $folder ] || { mkdir -p .$folder && mount --bind -o ro $folder .$folder; }
done
cp -a /usr/lib/ld-*.so* usr/lib 2>/dev/null || true
cp "$(command -v busybox)" usr/bin
chroot . /usr/bin/busybox --install -s /usr/bin
echo root:x:0:0::/root:/bin/sh >etc/passwd
echo root:x:0: >etc/group
init='sleep 3600'
"""

# The files of this machine, which it cannot change, but none of its units.
SYSTEMD = """
mkdir upper work root
mount -t overlay -o lowerdir=/,upperdir=upper,workdir=work overlay root
cd root
for folder in etc/systemd usr/lib/systemd/system usr/local var/lib; do mount -t tmpfs -o mode=755 tmpfs $folder; done
mkdir etc/systemd/system
for target in default sysinit basic multi-user network-online; do
    printf '[Unit]\\nDefaultDependencies=no\\n' >usr/lib/systemd/system/$target.target
done
mount -t tmpfs tmpfs sys
mkdir -p sys/fs/cgroup
mount -t cgroup2 cgroup2 sys/fs/cgroup
init='setpriv --bounding-set -sys_time,-sys_module,-sys_rawio,-syslog /lib/systemd/systemd'
"""

_BOOT = """
ip link set lo up
mount -t tmpfs -o mode=755 tmpfs "$PWD"
cd "$PWD"
{}
# tools/install-toolchain.sh puts the libraries of the compiler there, and only the loader's cache leads to them.
for folder in /usr/local/lib/*-linux-gnu; do
    [ ! -d $folder ] || mount --mkdir --bind -o ro $folder .$folder
done
cp /etc/ld.so.cache etc
mkdir -p proc dev run tmp root old archive
for folder in dev run tmp root; do mount -t tmpfs -o mode=755 tmpfs $folder; done
cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty dev/
mkdir dev/pts dev/shm
mount -t devpts -o newinstance devpts dev/pts
ln -s pts/ptmx dev/ptmx
mount -t proc proc proc
mount --bind -o ro proc/sys proc/sys
mount --bind -o ro "$ARCHIVE" archive
pivot_root . old
umount -l /old
touch /is-a-box
echo booted
exec env -i PATH=/usr/bin container=other SYSTEMD_GENERATOR_PATH=/none $init
"""


class Box:
    def __init__(self, test, kind, archive):
        """It sees the unpacked archive in /archive."""
        harness.need_root("to give a host its own root directory")
        harness.need("unshare", "nsenter", "ip", "busybox" if kind == BUSYBOX else "/lib/systemd/systemd")
        unshare = ["unshare", "--net", "--mount", "--uts", "--ipc", "--cgroup", "--pid", "--fork", "--kill-child"]
        if (trial := harness.run(*unshare, "--mount-proc", "true", status=None)).status != 0:
            raise SkipTest(f"this host makes no namespaces: {trial.text}")
        in_cgroup = ["sh", "-c", 'echo $$ >"$0/cgroup.procs" && exec "$@"', new_cgroup()] if kind == SYSTEMD else []
        outer = harness.Process([*in_cgroup, *unshare, "sh", "-ec", _BOOT.format(kind)], test.folder() / "boot.log",
                                cwd=test.folder(), env={"PATH": "/usr/sbin:/usr/bin", "ARCHIVE": str(archive)})
        test.addCleanup(outer.close)
        harness.until(lambda: "booted" in outer.output() or outer.poll() is not None, "it boots")
        if "overlay" in outer.output():
            raise SkipTest(f"this host mounts no overlay: {outer.output()}")
        test.assertIsNone(outer.poll(), outer.output())
        self._pid, = (each.pid for each in living_processes() if each.parent == outer.pid)
        if kind == SYSTEMD:
            self.until("systemctl is-active default.target")

    def sh(self, script, status=0):
        """Runs it as root, in /root, and returns all that it prints."""
        script = f'test -e /is-a-box; cd /root; sudo() {{ "$@"; }}\n{script}'
        return harness.run("nsenter", "--all", "--target", self._pid, "sh", "-ec", script, status=status,
                           env={"PATH": "/usr/local/bin:/usr/sbin:/usr/bin"}).text

    def until(self, script):
        harness.until(lambda: self.sh(f"if {script}; then echo holds; fi 2>&1").endswith("holds"), script)
