"""`run --lock` as cron and scripts meet it: what it prints, what it kills, and what the mesh reports."""

import os

import harness
from harness import holds, until
from harness.manual import blocks
from integration.clients.printed_lock import take_turns_with_run

PATIENT = '[local]\nsession_timeout = "1h"'
HOLD = "sh", "-c", "echo begun; exec sleep 600"
GIVES_UP = "bellwether: this host did not lead within --wait"


def lock(name, *options):
    return ["bellwether", "run", "--election", name, "--lock", *options, "--"]


def warnings(host):
    return {each["code"] for each in host.findings() if each["severity"] != "info"}


class _Calls(harness.TestCase):
    """`host` calls, and the voter `other` looks on."""

    def until_well(self):
        until(lambda: not warnings(self.other), "the mesh is well")

    def test_a_background_task_keeps_the_lock_and_a_server_is_killed_after_the_grace(self):
        folder = self.folder()
        upload = '(until test -e "$0/go"; do sleep 0.1; done; touch "$0/done") & echo begun'
        first = self.host.spawn(*lock("dump", "--grace", "10m"), "sh", "-c", upload, folder)
        first.until_says("begun")
        second = self.other.spawn(*lock("dump"), "test", "-e", folder / "done")
        holds(lambda: first.poll() is None and second.poll() is None, "the task keeps the lock", 3)
        (folder / "go").touch()
        self.assertEqual((first.wait(), second.wait(), first.output(), second.output()), (0, 0, "begun\n", ""))
        self.until_well()

        said = self.host.run(*lock("restart", "--grace", "200ms"), "sh", "-c", "setsid sleep 600 & echo $!")
        self.assertFalse(os.path.exists(f"/proc/{int(said.out)}"))
        for advice in said.err, self.other.until_finding("grace_too_short")["remedy"]:
            self.assertRegex(advice, "raise --grace.*a server or an agent outside the lock")

    def test_a_status_goes_to_the_caller_alone_but_a_crash_and_a_hang_are_reported(self):
        for script, status in ("exit 1", 1), ("exit 121", 121), ("exit 127", 127), ("kill -PIPE $$", 141), (":", 0):
            self.assertEqual(self.host.run(*lock("users"), "sh", "-c", f"sleep 0.3; {script}", status=status).text, "")
        self.other.run(*lock("users"), "true")
        self.assertNotRegex(self.other.cli("history", "--election", "users").out, "succe|fail|died|status")
        self.until_well()

        self.host.run(*lock("killed"), "sh", "-c", "sleep 0.3; kill -KILL $$", status=137)
        self.host.run(*lock("hung", "--stuck-after", "1s", "--start-within", "1s"), *HOLD, status=121)
        for name in "killed", "hung":
            until(lambda: any(each["code"] == "job_failed" and f'"{name}"' in each["sentence"]
                              for each in self.other.findings()), f"{name} is reported")

    def test_a_wait_for_a_drain_raises_no_alarm(self):
        self.host.run(*lock("known"), "true")
        self.host.cli("drain")
        calls = [self.host.spawn(*lock(name), "true") for name in ("known", "new")]
        for name in "known", "new":
            until(lambda: self.host.election(name).get("lock_awaits_undrain"), f"{name} waits")
            self.assertFalse(self.host.election(name)["lock"])
        holds(lambda: warnings(self.host) | warnings(self.other) <= {"drained"}, "only the drain is reported", 6, 1)
        self.other.cli("forecast")
        self.host.cli("undrain")
        self.assertEqual([(call.wait(), call.output()) for call in calls], [(0, "")] * 2)

    def test_a_call_that_gives_up_says_why(self):
        def reason(host, name):
            (line,) = host.run(*lock(name, "--wait", "2s"), "true", status=124).err.splitlines()
            return line.removeprefix(f"{GIVES_UP}: ")

        self.other.cli("pause", "--force", "resting")
        self.assertIn('the lock "resting" is paused', reason(self.host, "resting"))
        for holder, waiter in (self.host, self.other), (self.other, self.host):
            call = holder.spawn(*lock("deploy"), *HOLD)
            call.until_says("begun")
            self.assertEqual(reason(waiter, "deploy"), f'the lock "deploy" is held on {holder}')
            call.stop()
        self.host.cli("drain")
        self.assertRegex(reason(self.host, "deploy"), "^this host is drained.*when the drain has ended")


class OnAVoter(_Calls):
    def setUp(self):
        self.other, _, self.host = self.mesh(config=PATIENT)


class OnAWorker(_Calls):
    def setUp(self):
        mesh = self.mesh(config=PATIENT, workers=2)
        self.other, self.host = mesh["a"], mesh.worker("one")
        self.host.start()
        self.host.until_ready()


class InCode(harness.TestCase):
    def test_the_two_blocks_of_the_page_share_their_lock(self):
        code = blocks("docs/locks.md", "python")[0]
        program = f"import bellwether\ndef migrate_database(token): print('with token', token)\n{code}"
        package = {"PYTHONPATH": str(harness.ROOT / "client/python")}
        take_turns_with_run(self, "migrate", lambda host: host.spawn(harness.PYTHON, "-B", "-c", program, env=package))


class LongWaits(harness.TestCase):
    def test_each_reason_comes_after_a_minute_and_once(self):
        a, b, c = mesh = self.mesh(config=PATIENT)
        a.spawn(*lock("held"), *HOLD).until_says("begun")
        a.cli("pause", "--force", "resting")
        c.cli("drain")
        waits = {"is held on a": (b, "held"), "is paused": (b, "resting"), "is drained": (c, "free"),
                 "no daemon": (mesh["d"], "free")}
        calls = {reason: host.spawn(*lock(name, "--wait", "65s"), "true") for reason, (host, name) in waits.items()}
        holds(lambda: not any(call.output() for call in calls.values()), "no call prints", 50, 1)
        for reason, call in calls.items():
            self.assertEqual(call.wait(), 122 if reason == "no daemon" else 124)
            self.assertRegex(call.output(), f"^.*{reason}.*; waiting\n{GIVES_UP}\n$")


class OtherWaits(harness.TestCase):
    def test_a_witness_and_a_removed_voter_say_at_once_that_they_grant_no_lock(self):
        a, b, c = mesh = self.mesh(config=PATIENT, lease=3)
        mesh.reload(mesh.file("a b", observers="c", b={"priority": 0}))
        mesh.until_voters("a b")
        for host, cause in (b, "priority .* is 0"), (c, "not among the voters"):
            said = host.run(*lock("deploy", "--wait", "4s"), "true", status=124).err
            self.assertRegex(said, f"^bellwether: this host grants no lock, .*{cause}.*; waiting\n{GIVES_UP}\n$")
        a.run(*lock("deploy"), "true")

    def test_a_name_after_lock_is_sent_to_election(self):
        for words, hint in (("--lock migrate -- true", "belongs to --election"),
                            ("--lock migrate true", "belongs to --election"),
                            ("--election migrate --lock true", "comes after --")):
            self.assertIn(hint, harness.run("bellwether", "run", *words.split(), status=125).err)

    def test_a_person_at_a_terminal_learns_the_holder_at_once(self):
        a, = self.mesh("a", PATIENT)
        a.spawn(*lock("deploy"), *HOLD).until_says("begun")
        screen, terminal = os.openpty()
        for descriptor in screen, terminal:
            self.addCleanup(os.close, descriptor)
        a.run(*lock("deploy", "--wait", "4s"), "true", status=124, stderr=terminal)
        self.assertRegex(os.read(screen, 4096).decode(), "waiting to lead deploy.*\n.* is held on a; waiting")


if __name__ == "__main__":
    harness.main()
