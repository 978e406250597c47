"""`run --once-per` in a mesh with daemons of earlier releases."""

import harness

LINE = [harness.BIN / "bellwether", "run", "--election", "backups", "--once-per", "1s"]


class OlderDaemons(harness.TestCase):
    def test_they_never_run_the_job_and_do_not_count(self):
        a, b, c = mesh = self.mesh(start=False)
        b.bin = c.bin = harness.release("2b569dc")
        mesh.boot()
        refused = b.run(*LINE, "--", "echo", "ran", status=125)
        self.assertEqual(refused.out, "")
        self.assertIn("older version", refused.err)
        self.assertIn("upgrade b, c", a.run(*LINE, "--wait", "4s", "--", "true", status=124).text)

        b.bin = harness.BIN
        b.restart()
        self.assertEqual(a.run(*LINE, "--", "echo", "ran").text, "ran")
        self.assertFalse(c.status()["counters"].get("frames_refused_type"))

        a.bin = c.bin
        a.restart()
        mesh.until_linked()


if __name__ == "__main__":
    harness.main()
