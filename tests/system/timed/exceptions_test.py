"""Where the manual names an exception to a promise, the remedy beside it works as it is printed."""

import re
import shlex
import shutil

import harness
from harness import ROOT, until


class LastResort(harness.TestCase):
    def test_a_service_starts_though_no_check_has_ever_passed_unless_its_command_tests_the_mount(self):
        harness.need("mountpoint")
        line, = re.findall(r"`(sh -c .*?)`", (ROOT / "docs/health.md").read_text())
        self.assertIn(line, (ROOT / "configs/reference.toml").read_text())
        line = line.replace("/srv/data", "data").replace("indexer", "touch started")
        a, = mesh = self.mesh("a", '[health]\ncommand = "mountpoint -q data"', lease=1, start=False)
        mesh.start()
        a.cli("run", "--election", "indexer", "--", "touch", "started")
        (a.home / "started").unlink()

        guarded = "run", "--election", "guarded", "--", *shlex.split(line)
        self.assertIn("leading guarded", (refused := a.cli(*guarded, status=None)).err)
        self.assertNotEqual(refused.status, 0)
        self.assertFalse((a.home / "started").exists())
        (a.home / "data").symlink_to("/proc")
        a.cli(*guarded)
        self.assertTrue((a.home / "started").exists())


class StolenKey(harness.TestCase):
    def test_a_job_that_does_not_end_keeps_no_stolen_key_valid(self):
        steps = (ROOT / "docs/security.md").read_text().partition("## A stolen or lost key")[2].partition("\n## ")[0]
        drain, = re.findall(r"`(bellwether drain.*?)`", steps)
        a, b, c = mesh = self.mesh("a b c", keys=True, lease=3)
        job = a.spawn("bellwether", "run", "--election", "backups", "--once-per", "7d", "--",
                      "sh", "-c", "echo begun; exec sleep 600")
        job.until_says("begun")
        a.run(*drain.replace("30s", "1s").split(), status=1)

        copy = self.folder()
        shutil.copy(a.file, copy)
        for option in re.findall(r"`(--[a-z-]+-key a)`", steps):
            harness.run("bellwether", "keygen", "--mesh", "mesh.toml", *option.split(), cwd=copy)
        file = (copy / "mesh.toml").read_text()
        mesh.reload(file, (b, c))
        until(lambda: b.status()["linked"] == c.status()["linked"] == 2, "the old key is refused")
        self.assertEqual(job.wait(), 123)

        shutil.copy(copy / "keys/a.secret", a.home / "keys")
        a.reload(file)
        a.until_ready()
        a.cli("undrain")
        mesh.until_leads(a)


if __name__ == "__main__":
    harness.main()
