"""Follows docs/alerts.md on a host with systemd, Debian's Prometheus and Alertmanager, and a mail server."""

import re
import shutil
from pathlib import Path

import harness
from harness import BIN, ROOT, manual
from integration.box import SYSTEMD, Box

PAGE = "docs/alerts.md"
MONITORING = Path("/usr/local/libexec/bellwether-tests/monitoring")  # tools/install-dependencies.sh unpacks it.

# Appends what it receives to /tmp/mail.
MAIL_SERVER = r"""
import socket
server = socket.create_server(("127.0.0.1", 25))
while True:
    with server.accept()[0] as peer, open("/tmp/mail", "ab", buffering=0) as mail:
        peer.sendall(b"220 ready\r\n")
        in_text = False
        for line in peer.makefile("rb"):
            mail.write(line)
            in_text = line == b"DATA\r\n" or in_text and line != b".\r\n"
            if line == b"DATA\r\n" or not in_text:
                peer.sendall({b"DATA\r\n": b"354 go on\r\n", b"QUIT\r\n": b"221 bye\r\n"}.get(line, b"250 ok\r\n"))
"""

# What the packages would do, and a mesh of the one node a. The hosts b and c of the page are down.
HOST = r"""
cp -rsf /archive/monitoring/usr /; cp -r /archive/monitoring/etc /; cp -r /archive/monitoring/lib /usr
cp /archive/*.service /archive/*.target /usr/lib/systemd/system
ln -sf /archive/bellwether /archive/bellwetherd /usr/bin
systemd-sysusers --inline 'u prometheus -' 'u bellwether -'
install -d -o prometheus /var/lib/prometheus
echo ARGS=--cluster.listen-address= >/etc/default/prometheus-alertmanager # This host has no address for its gossip.
printf '127.0.0.1 localhost a\n192.0.2.2 b\n192.0.2.3 c\n' >/etc/hosts
mkdir -p /etc/bellwether; cd /etc/bellwether
bellwether init --hosts a --cluster demo >mesh.toml; bellwether keygen --mesh mesh.toml; chown -R bellwether keys
cp /archive/alerts.yml /etc/prometheus
systemctl daemon-reload; systemctl start bellwetherd@a; systemd-run /usr/bin/python3 /archive/mail_server.py
"""


class Alerts(harness.TestCase):
    def host(self):
        if not MONITORING.exists():
            self.skipTest("tools/install-dependencies.sh --ci has not unpacked Prometheus and Alertmanager")
        files = self.folder()
        files.chmod(0o755)
        shutil.copytree(MONITORING, files / "monitoring", symlinks=True)
        for file in BIN / "bellwether", BIN / "bellwetherd", ROOT / "configs/alerts.yml", *ROOT.glob("packaging/bell*"):
            shutil.copy(file, files)
        (files / "mail_server.py").write_text(MAIL_SERVER)
        box = Box(self, SYSTEMD, files)
        box.sh(HOST)
        return box

    def test_the_trial_sends_a_mail_and_its_end_another(self):
        box = self.host()
        page = (ROOT / PAGE).read_text()
        _, load, trial = manual.blocks(PAGE, "sh")
        restart, = re.findall(r"`(sudo systemctl restart .*?)`", (ROOT / "docs/maintenance.md").read_text())
        port, = manual.blocks(PAGE, "toml")
        box.sh(f"cat >>/etc/bellwether/mesh.toml <<'END'\n{port}END\n{restart}")
        box.until("bellwether status --ready")
        for file in manual.blocks(PAGE, "yaml"):
            hurried = re.sub(r"(_interval|_wait): \d+\w", r"\1: 1s", file)
            box.sh(f"cat >{file.split()[1]} <<'END'\n{hurried}END")
        box.sh(load)
        targets, alerts = re.findall(r"(?m)^\| `((?:promtool|amtool) [^`]*)`", page)
        box.until(f"{targets} | grep 'a:7180.*=> 1 '")
        box.until(alerts)

        box.sh(f"cp /etc/bellwether/mesh.toml before.toml\n{trial}")
        subject = re.search(r"`(\[FIRING.*?)`", page)[1]
        box.until(f"grep -F 'Subject: {subject}' /tmp/mail")
        self.assertRegex(box.sh(alerts), "BellwetherNoLeader.*No node of demo leads the election drill")
        box.sh("cp before.toml /etc/bellwether/mesh.toml; bellwether reload")
        box.until("grep -F 'Subject: [RESOLVED] BellwetherNoLeader demo' /tmp/mail")


if __name__ == "__main__":
    harness.main()
