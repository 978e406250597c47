"""An operator replaces a lost host, and all hosts tell the truth meanwhile."""

import re
import shutil

import harness
from harness import manual, until

PAGE, SECTION = "docs/recovery.md", "One host is lost for good"
UNDOING = re.compile(r"restore|start (the|its) daemon|start the missing voters,|bring back|is up, and that no firewall")


class _Replacing(harness.TestCase):
    def start_new(self, host, file):
        """Until their first heartbeats come, a new daemon misses all voters."""
        host.start(file=file)
        until(lambda: "no_majority" not in host.cli("status", "--json", status=None).out, f"{host} hears the voters")

    def assert_sound_advice(self, hosts, new="d"):
        for host in hosts:
            for finding in host.cli("status", "--json", status=None).json["findings"]:
                if not re.match(f"start the daemon of [{new}];", finding["remedy"]):
                    self.assertNotRegex(finding["remedy"], UNDOING, f"{host}: {finding}")


class ThePage(_Replacing):
    def test_the_mesh_survives_the_next_failure_after_its_last_command(self):
        c, a, b = mesh = self.mesh("c a b", lease=2, lan=True, workers=1, http=True, synced=False)
        d, worker = mesh["d"], mesh.worker("w")
        worker.start()
        service = mesh.job("mail").run_on(worker)
        first = service.working()
        c.kill()
        mesh.until_leads(a)
        edit, reload, wait = manual.blocks(PAGE, "sh", SECTION)
        start, = manual.blocks(PAGE, "", SECTION)
        # The tests of the archive run these lines under systemd.
        self.assertIn(re.sub(r"\bd\b", "a", start), manual.blocks("docs/install.md", ""))

        said = a.run("sh", "-ec", edit.replace("10.0.0.4", d.address)).text
        self.assertIn(SECTION, said)
        self.assertIn("write established = true", said)
        file = "established = true\n" + a.file.read_text()
        for host in a, b:
            host.file.write_text(file)
            host.run("sh", "-ec", reload.replace("sudo ", ""))
            if host is b:
                until(lambda: "stop no other voter" in worker.cli("status", status=None).text, "the worker knows")
            else:
                until(lambda: "the file of a" in b.until_finding("node_silent")["remedy"], "b knows the new file")
            self.assert_sound_advice([a, b])
        self.assertIn("let the change of the voters end first", b.cli("drain", status=1).err)
        b.cli("undrain")
        self.assertIn("stop no other voter", d.cli("status", "--url", f"http://{b.settings['http']}", status=None).text)
        shutil.copy(a.home / "keys/d.secret", d.home / "keys")
        self.start_new(d, file)

        waiting = d.spawn("sh", "-ec", wait.replace("sudo ", ""))

        def has_ended():
            self.assert_sound_advice([a, b, d, worker])
            return not waiting.is_running()

        until(has_ended, "the last command ends")
        self.assertEqual(waiting.wait(), 0, waiting.output())
        a.kill()
        mesh.until_leads(b)
        until(lambda: worker.status()["linked"] == 2, "the worker goes on with b and d")
        self.assertEqual(service.working().token, first.token)
        for host in a, b, d, worker:
            self.assertNotRegex(host.log(), UNDOING)


class TwoOfFive(_Replacing):
    def test_only_the_voter_that_joins_last_waits_until_both_are_removed(self):
        a, b, c, d, e = mesh = self.mesh("a b c d e", lease=2, synced=False)
        f, g = mesh.nodes("f g")
        mesh.kill([a, b])
        file = mesh.file("c d e f g", top="established = true")
        mesh.reload(file)
        ready = [c, d, e]

        def is_ready(new):
            for host in ready:
                host.cli("status", "--ready")
            self.assert_sound_advice([c, new], "fg")
            return new.cli("status", "--ready", status=None).status == 0

        for new in g, f:  # The ids do not decide which one is the last.
            self.start_new(new, file)
            until(lambda: is_ready(new), f"{new} is ready")
            ready.append(new)
        self.assertEqual(f.status()["voter_list"], list("cdefg"))
        mesh.kill([c, d])
        mesh.until_leads(e)


class TheHistory(harness.TestCase):
    def test_a_new_voter_and_a_new_disk_tell_what_only_the_lost_state_knew(self):
        a, b, c = mesh = self.mesh("a b c", lease=2)

        def fail_over(go, come_back, cause):
            go()
            term = mesh.until_leads(b).token // 1000
            come_back()
            mesh.until_leads(a)
            for host in b, c:
                until(lambda: host.cli("why", term, "--json").json["cause"] == cause, f"{host} knows the cause")
            return term

        terms = [fail_over(a.kill, a.start, "crashed"), fail_over(a.pause, a.resume, "stopped")]

        def told_by(host):
            return [host.cli("why", term, "--json").json["sentence"] for term in terms]

        told = told_by(b)
        a.kill()
        a.wipe()
        a.start()
        a.until_ready()
        self.assertEqual(told_by(a), told)
        a.kill()
        file = mesh.file("b c d", top="established = true")
        mesh.reload(file)
        mesh["d"].start(file=file)
        mesh.until_voters("b c d")
        self.assertEqual(told_by(mesh["d"]), told)
        for sentence in told:
            self.assertIn(sentence, [each["sentence"] for each in mesh["d"].http("/history").json["changes"]])


if __name__ == "__main__":
    harness.main()
