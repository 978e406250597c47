"""What a newcomer reads first, and the commands to which those messages point."""

import re
import shlex
import socket

import harness
from harness import ROOT, until
from harness.user import NewUser


def command_in(message):
    return shlex.split(message.split("`")[1])


class Screens(harness.SteadyCase):
    def test_status_says_what_each_node_leads_and_which_node_has_answered(self):
        a, b, c = mesh = self.mesh()
        for node in mesh:
            node.spawn("bellwether", "run", "--election", "orders", "--shards", "6", "--restart", "--", "sleep", "3600")
        rows = [("a", "default and 2 shards of orders"), ("b", "2 shards of orders"), ("c", "2 shards of orders")]
        until(lambda: re.findall(r"(?m)^(\w) +up +\d+ +\S+ +(.*)", b.cli("status", status=None).out) == rows,
              "each node has its share")
        self.assertIn("As c sees it", c.cli("status", status=None).out)

    def test_a_bare_why_leads_to_the_service(self):
        a, = mesh = self.mesh("a")
        self.assertEqual(a.cli("why").err, "")
        mesh.job("indexer").run_on(a).working()
        explained = a.run(*command_in(a.cli("why").err))
        self.assertIn('election "indexer"', explained.out)
        self.assertEqual(explained.err + a.cli("why", "--json").err, "")
        self.assertRegex(a.cli("history").out, "^indexer: a leads")

    def test_a_bare_stepdown_or_transfer_leads_to_the_service_that_stays(self):
        a, b, c = mesh = self.mesh("api-1 api-2 api-3")
        self.assertEqual(c.cli("transfer", "api-1").err, "")
        service = mesh.job("billing").run_on(a)
        service.working(on=a)
        service.run_on(b, c)
        for asked, order, old, new in (a, "stepdown", a, b), (a, "transfer api-3", b, c):
            until(lambda: new.name in old.election("billing")["candidates"], f"{new} could take over")
            said = asked.cli(*order.split(), "--for", "1h")
            self.assertNotIn("billing", said.out)
            self.assertIn(f'{old} still leads "billing"', said.err)
            self.assertNotIn("note:", asked.run(*command_in(said.err), "--for", "1h").err)
            service.working(on=new)


class DeadEnds(harness.SteadyCase):
    def test_a_typing_error_and_a_forgotten_variable_are_named(self):
        a, = self.mesh("a")
        self.assertIn("As a sees it", a.run(*command_in(a.cli("stauts", status=2).err)).out)
        self.assertIn("see bellwether --help", a.cli("xyzzy", status=2).err)
        self.assertIn("BELLWETHER_RUN_DIR", a.cli("status", "--node", "b", status=4).err)
        self.assertNotIn("BELLWETHER_RUN_DIR", a.cli("status", "--run-dir", self.folder(), status=4).err)

    def test_an_order_for_another_node_says_how_to_reach_it(self):
        a, b, c = mesh = self.mesh()
        mesh.until_leads(a)
        self.assertIn("run this on the host of x", c.cli("stepdown", "--node", "x", status=4).err)
        said = c.cli("stepdown", "--node", "a", status=4).err
        with_file = c.cli("stepdown", "--node", "a", "--config", c.file, status=4).err
        self.assertEqual(with_file.partition(";")[2], said.partition(";")[2])
        c.cli("stepdown", "--node", "a", "--for", "1h", *said.strip().split("to ask a, add ")[1].split(" ", 1))
        mesh.until_leads(b)

    def test_the_status_of_a_file_without_a_daemon_says_where_it_has_looked(self):
        a, *_ = mesh = self.mesh()
        empty = self.folder()
        self.assertIn(f"at or below {empty};", a.cli("status", "--config", a.file, "--run-dir", empty, status=4).err)
        self.assertEqual(a.cli("status", "--config", a.file).err, "")
        mesh.kill()
        self.assertIn(f"at or below {a.run_dir}, which BELLWETHER_RUN_DIR names",
                      a.cli("status", "--config", a.file, status=4).err)

    def test_help_and_version_are_the_same_as_their_flags(self):
        for words, flags in ("help", "--help"), ("version", "--version"), ("help member add", "member add --help"):
            self.assertEqual(*(harness.run("bellwether", *each.split()).out for each in (words, flags)))

    def test_habits_from_etcd_lead_to_a_command_that_does_it(self):
        a, b, _ = mesh = self.mesh(http=True)
        values = {"http://HOST:PORT": f"http://127.0.0.1:{b.http_port}", "NODE": "b", "NAME": "x", "COMMAND": "uname"}

        def follow(habit):
            return a.run(*(values.get(word, word) for word in command_in(a.cli(*habit.split(), status=2).err))).out

        for habit in "member list", "endpoint health":
            self.assertIn("As a sees it", follow(habit))
        for habit in "status --endpoints b:2379", "--endpoints=b:2379 endpoint status":
            self.assertIn("As b sees it", follow(habit))
        for habit in "lock x", "elect x":
            self.assertEqual(follow(habit), "Linux\n")
        self.assertIn("--lock", command_in(a.cli("lock", "x", status=2).err), "a better host would end the command")
        self.assertIn("--config FILE", a.cli("status", a.file, status=2).err)
        self.assertIn("As a sees it", a.cli("status", "--config", a.file).out)
        follow("move-leader b")
        mesh.until_leads(b)

    def test_slips_with_a_pause_are_answered_with_what_was_meant(self):
        a, = mesh = self.mesh("a")
        service = mesh.job("indexer").run_on(a)
        first = service.working()
        refusal = a.cli("pause", "indexer", "1h", status=1).err
        self.assertNotIn("--force", refusal)
        a.cli("pause", "indexer", *refusal.partition(" write ")[2].split())
        self.assertEqual([pause["name"] for pause in a.status()["pauses"]], ["indexer"])
        a.run(*command_in(a.cli("unpause", "indexer", status=2).err)[:-1], "indexer")
        service.working(after=first)
        self.assertIn("--force", a.cli("pause", "importer", status=1).err)
        self.assertNotIn("did you mean", a.cli("unforget", "indexer", status=2).err)

    def test_a_dead_socket_does_not_hide_a_directory_that_is_closed(self):
        user = NewUser(self)
        user.variables["XDG_RUNTIME_DIR"] = str(user.home)
        trial, closed = user.home / "bellwether/t/a", user.home / "bellwether/real"
        trial.mkdir(parents=True)
        with socket.socket(socket.AF_UNIX) as dead:
            dead.bind(str(trial / "control.sock"))
        self.assertNotIn("Permission", user.run("bellwether", "status", status=4).err)
        closed.mkdir(mode=0)
        self.addCleanup(closed.rmdir)
        self.assertIn(f"Permission denied: {closed}", user.run("bellwether", "status", status=4).err)

    def test_the_shared_part_of_the_kill_scripts_names_them(self):
        self.assertIn("kill_leader.sh", harness.run("bash", ROOT / "tools/chaos/nemesis.sh", status=2).err)


if __name__ == "__main__":
    harness.main()
