"""A real cron on a host of a mesh. In its namespaces it sees no crontab, mailer or socket of this machine."""

import shutil
import tempfile
from datetime import datetime, timedelta
from pathlib import Path
from unittest import SkipTest

import harness
from harness.process import living_processes

# tools/install-dependencies.sh unpacks the second, as the package would start the cron jobs of this machine.
_PLACES = ("/usr/sbin/cron", "/usr/local/libexec/bellwether-tests/cron")
_UNSHARE = ("unshare", "--mount", "--net", "--propagation", "private")

# The programs and the daemon's sockets are where the package puts them, so a line needs no PATH and no --run-dir.
_BOOT = """
mount -t overlay -o "ro,lowerdir=$PWD/bin:$PROGRAMS:/usr/bin" overlay /usr/bin
mount --bind "$SHARED" /srv
mount --bind "$PWD/bin" /usr/local/bin
mount --bind "$PWD/sbin" /usr/sbin
mount --bind "$PWD/spool" /var/spool
mount --bind "$PWD/etc" /etc
mount -t tmpfs tmpfs /run
mount -t tmpfs tmpfs /dev/shm
mkdir -p "/run/bellwether/demo/$HOST"
mount --bind "$BELLWETHER_RUN_DIR" "/run/bellwether/demo/$HOST"
exec env -i PATH=/usr/bin TZ=UTC faketime -f "@$BEGIN" /usr/sbin/cron -f -L 0
"""


def _values(field, first, last):
    for part in field.split(","):
        span, _, step = part.partition("/")
        ends = [first, last] if span == "*" else [int(end) for end in span.split("-")]
        yield from range(ends[0], ends[-1] + 1, int(step or 1))


def calls(line):
    """The times of a crontab line in one year. It may restrict the day of the month or of the week, but not both."""
    fields = zip(line.split(), [(0, 59), (0, 23), (1, 31), (1, 12), (0, 6)])
    minutes, hours, days, months, weekdays = (sorted(_values(field, *ends)) for field, ends in fields)
    for day in (datetime(2027, 1, 1) + timedelta(days=number) for number in range(365)):
        if day.day in days and day.month in months and day.isoweekday() % 7 in weekdays:
            yield from (day.replace(hour=hour, minute=minute) for hour in hours for minute in minutes)


class Cron:
    def __init__(self, node, line, scripts, shared, variables):
        """Starts a cron whose clock is just before a time of the line. The command has the real time of day.

        `scripts` has the text for each name in /usr/bin and /usr/local/bin, and the folder `shared` is /srv.
        """
        harness.need_root("to run cron")
        harness.need("faketime", "unshare")
        program = next(filter(shutil.which, _PLACES), None)
        if not program:
            raise SkipTest("cron is not installed")
        if (trial := harness.run(*_UNSHARE, "true", status=None)).status != 0:
            raise SkipTest(f"this host makes no namespaces: {trial.text}")
        home = self._home = Path(tempfile.mkdtemp(prefix="cron-", dir=node.home))
        variables = variables | {"HOST": node.name, "SHELL": home / "shell"}
        crontab = "".join(f"{name}={value}\n" for name, value in variables.items()) + f"{line}\n"
        self._write("spool/cron/crontabs/root", crontab, 0o600)
        self._write("etc/passwd", f"root:x:0:0::{home}:/bin/sh\n")
        self._write("etc/group", "root:x:0:\n")
        self._write("etc/pam.d/cron", "".join(f"{step} required pam_permit.so\n"
                                              for step in ("auth", "account", "session")))
        self._write("shell", f'#!/bin/sh\n/bin/sh "$@"\necho $? >{home}/status\n', 0o755)
        self._write("sbin/sendmail", f"#!/bin/sh\nsed '1,/^$/d' >{home}/mail\n", 0o755)
        for name, text in scripts.items():
            self._write(f"bin/{name}", f"#!/bin/sh\n{text}\n", 0o755)
        shutil.copy(program, home / "sbin")
        begin = next(calls(line)) - timedelta(seconds=2)
        self._process = node.spawn(*_UNSHARE, "sh", "-ec", _BOOT, cwd=home, env={
            "PROGRAMS": str(node.bin), "SHARED": str(shared), "BEGIN": str(begin)})

    def result(self):
        """Waits until cron has made the call and sent its mail. Returns the exit status and the text of the mail."""
        status, mail = self._home / "status", self._home / "mail"
        harness.until(lambda: status.exists() or self._process.poll() is not None, "cron has made the call")
        assert status.exists(), f"cron has ended: {self._process.output()}"
        # faketime is the parent of cron, and cron has a child for each call until the mail is sent.
        (cron,) = _children(self._process.pid)
        harness.until(lambda: not _children(cron), "cron is done with the call")
        self._process.close()
        return int(status.read_text()), mail.read_text() if mail.exists() else ""

    def _write(self, name, text, mode=0o644):
        file = self._home / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        file.chmod(mode)


def _children(parent):
    return [each.pid for each in living_processes() if each.parent == parent]
