"""The default log tells an operator what happens, and messages lead out of a newcomer's mistakes."""

import json
import re
import shlex
import shutil
import time
from collections import Counter
from datetime import datetime

import harness
import zmq
from harness import ROOT, until
from harness.user import NewUser

WORDS_OF_THE_RULES = r"->|\b(floor|whole|free|bound|promise|linked|roster|life|advised|quarantine|incarnation)\b"


def until_logs(node, *patterns):
    """In this order."""
    return until(lambda: re.search("(?s)" + ".*".join(patterns), node.log()), f"{node} logs {patterns}")


class DefaultLog(harness.TestCase):
    def check_words_and_order(self, *hosts):
        for host in hosts:
            self.assertNotRegex(host.log(), WORDS_OF_THE_RULES)
            times = [line.split()[0] for line in host.log().splitlines()]
            self.assertEqual(times, sorted(times))

    def test_it_has_the_lines_of_the_manual_for_a_first_start_and_a_kill(self):
        alpha, bravo, charlie = mesh = self.mesh("alpha bravo charlie", start=False)
        bravo.start()
        until_logs(bravo, re.escape(f"ipc://{bravo.run_dir}/leader.sock"), "--tokens-above", "waiting for a majority")
        self.assertNotRegex(bravo.log(), " warn (?!paused)")
        for node in (alpha, charlie):
            node.start()
            until_logs(bravo, f"connected to {node}")
        mesh.settle()
        until(alpha.leads, "alpha leads")
        until_logs(bravo, "alpha leads with token")
        alpha.kill()
        until_logs(bravo, "lost the connection to alpha", "for the lease of alpha", "warn bravo took over from alpha")
        self.assertEqual(bravo.log().count(f"with token {bravo.election()['token']}"), 1, bravo.log())

        shown = re.search(r"(?ms)^```text\n(.*?)^```", (ROOT / "docs/troubleshooting.md").read_text())[1]
        for line in shown.splitlines():
            fixed_parts = re.split(r"[\d.]+ m?s\b|\d+|…", line.partition(" ")[2])
            self.assertRegex(bravo.log(), ".*".join(map(re.escape, fixed_parts)))

        charlie.stop()
        until_logs(bravo, "info charlie was told to stop", "warn waiting for a majority")
        until_logs(bravo, "warn bravo stops leading: no majority")
        alpha.start()
        until_logs(bravo, "connected to alpha, whose daemon has restarted")
        self.check_words_and_order(*mesh)

    def test_a_node_that_restarts_names_the_leader_though_that_is_no_change(self):
        a, b, _ = self.mesh()
        sentence = f"a leads with token {a.election()['token']}"
        until_logs(b, sentence)
        b.stop()
        b.start()
        until_logs(b, sentence, "listening for the other nodes", sentence)

    def test_a_stall_is_a_warning_only_if_other_nodes_may_notice_it(self):
        a, = self.mesh("a", lease=6)
        for seconds in 0.3, 1:
            a.pause()
            time.sleep(seconds)
            a.resume()
            a.until_answers()
        until_logs(a, "warn paused for")
        self.assertGreaterEqual(min(map(int, re.findall(r"paused for (\d+) ms", a.log()))), 500)
        self.assertGreaterEqual(a.status()["counters"]["loop_pauses"], 2)

    def test_a_partition_shows_before_a_long_lease_has_ended(self):
        a, b, c = self.mesh(lan=True)
        c.unplug()
        until_logs(c, "lost the connection to a", "waiting for a majority .2 of 3 voters.", "no connection to a and b")
        until_logs(a, "lost the connection to c")
        c.plug()
        until_logs(a, "a is connected to c again")
        self.check_words_and_order(a, b, c)

    def test_a_worker_and_its_voter_name_each_other_and_the_token(self):
        a, = mesh = self.mesh("a", workers=1)
        worker = mesh.worker("w")
        worker.start()
        token = mesh.job().run_on(worker).working().token
        until_logs(worker, "leader.sock", "w is connected to a", f"jobs: w leads with token {token}")
        worker.stop()
        until_logs(a, "the worker w has connected", "jobs: w leads with token", "the worker w has shut down")
        self.check_words_and_order(a, worker)

    def test_a_voter_warns_of_a_crash_on_a_worker_and_of_its_silence_within_the_lease(self):
        a, = mesh = self.mesh("a", workers=1, lease=5)
        worker = mesh.worker("w")
        worker.start()
        service = mesh.job().run_on(worker)
        service.working()
        service.runs["w"].kill()
        until_logs(worker, "warn jobs: a process on w has left the election: it died")
        until_logs(a, r"warn jobs: [^\n]*the process that led through w has died")
        self.assertIn("process died", a.cli("history", "--election", "jobs").out)
        worker.kill()
        until_logs(a, "warn a has lost the connection to the worker w", "warn a has not heard the worker w for")
        self.check_words_and_order(a, worker)

    def test_all_voters_warn_of_an_exception_while_its_work_keeps_the_token(self):
        a, b, _ = self.mesh(lease=30)
        program = "import bellwether\nwith bellwether.lead('mail', forks=True): 1 / 0"
        a.run(harness.PYTHON, "-Bc", program, env={"PYTHONPATH": str(ROOT / "client/python")}, status=1)
        until_logs(a, r"warn mail: the work with token \d+ has failed on a: it ended with status 1")
        until_logs(b, "warn work has failed on a, and rests until its last deadline: mail")
        self.assertEqual(b.log().count("work has failed"), 1)

    def test_a_lack_of_state_is_a_warning_in_a_mesh_that_has_run(self):
        a = self.mesh(config="established = true", start=False)["a"]
        a.start()
        until_logs(a, "warn a has no stored state", "--tokens-above")

    def test_a_node_for_development_gets_no_advice_about_lost_disks(self) -> None:
        node = NewUser(self).start_dev_node()
        node.until_says("dev leads")
        self.assertNotIn("--tokens-above", node.output())

    def test_a_node_that_has_missed_a_clean_stop_does_not_speak_for_all(self) -> None:
        a, b, c = mesh = self.mesh(lease=2)
        a.stop()
        until(b.leads, "b leads")
        b.stop()
        c.stop()
        mesh.start()
        until(lambda: a.leads() and "b was told to stop" in a.cli("history").out, "a leads, and knows why")
        mesh.stop()
        for node in mesh:
            self.assertNotIn("no node knows why", node.log())

    def test_json_has_the_trace_at_the_default_level(self):
        a, = self.mesh("a", lease=1, start=False)
        a.start("--log-format", "json")
        until_logs(a, '"role":"leader"')
        a.stop()
        levels = {each.get("rule"): each["level"] for each in map(json.loads, a.log().splitlines())}
        self.assertEqual([levels[rule] for rule in ("new_state_over", "campaign", "win")], 3 * ["info"])


def lines_for_scripts(host):
    """The time, the election, the term, and whether the host leads."""
    found = re.findall(r"(?m)^(\S+) info election=(\S+) term=(\d+) role=(\w+)", host.log())
    return [(datetime.fromisoformat(at).timestamp(), name, int(term), role == "leader")
            for at, name, term, role in found]


class TrueTimes(harness.TestCase):
    """Shards, a job and a lock go through drains, a pause and kills, long after a service has died."""

    def setUp(self):
        self.kills = []

    def test_on_voters(self):
        mesh = self.mesh("api-1 api-2 api-3", lease=3)
        self.go_through_a_day(mesh, list(mesh), list(mesh))

    def test_on_workers(self):
        mesh = self.mesh("api-1 api-2 api-3", lease=3, workers=3)
        voters, workers = list(mesh), [mesh.worker(f"web-{number}") for number in (1, 2, 3)]
        for worker in workers:
            worker.start()
        self.go_through_a_day(mesh, voters, workers)

    def go_through_a_day(self, mesh, voters, hosts):
        first, second, third = hosts
        ended = first.cli("run", "--election", "billing", "--", "sh", "-c", "sleep 1; date +%s.%N; exit 1", status=1)
        losses = {"billing": float(ended.out)}
        orders = self.shard_set(12)
        orders.run_on(*hosts)

        def work_on(*able):
            orders.until_even(*able)
            able[0].cli("run", "--election", "report", "--once-per", "1s", "--", "true")
            able[-1].cli("run", "--election", "migration", "--lock", "--", "true")
            self.check_losses(losses, [voter for voter in voters if voter in mesh.running()])

        work_on(*hosts)
        for host in first, second:
            host.cli("drain")
            work_on(*(each for each in hosts if each != host))
            host.cli("undrain")
            work_on(*hosts)
        voters[0].cli("pause", "orders")
        voters[0].cli("resume", "orders")
        work_on(*hosts)

        mail = mesh.job("mail").run_on(third, options=())
        mail.working()
        for voter in voters:
            until(lambda: voter.election("mail").get("leader"), f"{voter} knows the leader")
        losses["mail"] = self.kill(third)
        work_on(first, second)
        third.start()
        work_on(*hosts)
        self.kill(voters[0])
        voters[0].start()
        work_on(*hosts)

        everyone = list(dict.fromkeys(hosts + voters))
        for host in everyone:
            host.stop()
        self.check_logs(everyone, orders)
        self.assertRegex(voters[1].log(), r"shards of orders: .* was drained \([\d.]+ m?s ago\)")
        self.assertIn(f"mail: {voters[1]} knows no leader", voters[1].log())
        mesh.start(voters)
        self.check_losses(losses, voters)

    def kill(self, host):
        host.kill()
        self.kills.append((host, time.time()))
        return self.kills[-1][1]

    def check_losses(self, losses, voters):
        for voter in voters:
            for name, at in losses.items():
                def is_dated_right():
                    change, = voter.control("history", election=name, term=0)["changes"]
                    return change["leader"] is None and abs(change["unix_ms"] / 1000 - at) < 1

                until(is_dated_right, f"{voter} has the time at which {name} ended")

    def leaderships(self, host):
        """The election, the beginning, the end and the term of each, by the log. A kill counts as an end."""
        kills = [(at, None, 0, False) for killed, at in self.kills if killed == host]
        begun = {}
        for at, name, term, leads in sorted(lines_for_scripts(host) + kills, key=lambda line: line[0]):
            if leads:
                begun.setdefault(name, (at, term))
                continue
            for ended in [each for each in begun if name in (each, None)]:
                since, led_term = begun.pop(ended)
                yield ended, since, at, led_term
        self.assertEqual(begun, {}, f"{host} has not logged the end")

    def check_logs(self, hosts, orders):
        for host in hosts:
            terms = Counter()
            for at, name, term, _ in lines_for_scripts(host):
                self.assertGreaterEqual(term, terms[name], f"the term of {name} falls on {host} at {at}")
                terms[name] = term
            self.assertRegex(host.log(), r"Z info \(\d+ similar lines about orders left out")
        led = sorted(each for host in hosts for each in self.leaderships(host))
        for (name, _, end, term), (next_name, beginning, _, _) in zip(led, led[1:]):
            if name == next_name:
                self.assertLessEqual(end, beginning, f"two hosts lead {name} after term {term}")
        worked = {(job.election, act.token // 1000) for job in orders.jobs for act in job.acts()}
        self.assertEqual(worked - {(name, term) for name, _, _, term in led}, set(), "work that no log shows")


class Mistakes(harness.TestCase):
    def test_a_subscriber_on_a_port_of_the_mesh_is_sent_to_the_socket(self):
        for keys, port in ((False, "heartbeat"), (False, "vote"), (True, "heartbeat")):
            a, = self.mesh("a", keys=keys, start=False)
            a.start()
            until(lambda: self.is_subscriber_noticed(a, port), f"a notices a subscriber on its port for {port}s")
            until_logs(a, f"listener for {port}s", "programs subscribe to the leader at leader.sock")

    @staticmethod
    def is_subscriber_noticed(node, port):
        """If both ends read the wrong type of socket, libzmq reports nothing, and the subscriber stays away."""
        with zmq.Context.instance().socket(zmq.SUB) as socket:
            socket.linger = 0
            socket.subscribe("leader/default/")
            socket.connect(node.settings[port])
            socket.poll(500)
        return f"listener for {port}s" in node.log()

    def test_a_voter_that_was_frozen_blames_no_program_and_gives_no_false_gap(self):
        for keys in False, True:
            a, _, _ = mesh = self.mesh(lease=1, keys=keys)
            a.pause()
            until(lambda: all("takes connections and does not answer" in node.log() for node in mesh if node != a),
                  "the others give up a handshake")
            a.resume()
            until_logs(a, r"b took over from a with token \d+: a signal had stopped")
            mesh.until_linked()
            self.assertNotIn("listener for", a.log())
            self.assertEqual(a.status()["counters"]["handshakes_refused"], 0)
            mesh.stop()

    def test_one_node_that_is_left_of_three_says_how_to_begin_anew(self):
        a, _, _ = mesh = self.mesh(lease=2, judged=False)
        mesh.stop()
        a.start(file=mesh.file("a"))
        until_logs(a, "Resetting a test mesh")
        until(lambda: a.status()["votes"], "a votes")
        status = a.cli("status", status=3).out
        self.assertEqual(status.count("\n- "), 1, status)
        self.assertIn("can lose tokens, records of jobs and pauses", " ".join(status.split()))
        a.stop()
        shutil.rmtree(re.search("stores its state in (.*)", a.log())[1])
        a.start()
        until(a.leads, "a leads alone")

    def test_a_file_of_another_shape_names_init(self):
        a, = self.mesh("a", start=False)
        for text in ("", "nodes:\n  - id: 1\n", '{"nodes": []}', 'node_id = 1\npeers = ["b:7101"]\n',
                     'cluster = "x"\n[[node]]\nname = "a"\nid = 1\naddress = "a:7101"\n'):
            self.assertEqual(a.refused_start(file=text).count("`bellwether init "), 1, text)
            self.assertIn("`bellwether init ", a.cli("check", a.file, status=2).err)

    def test_a_remedy_works_for_a_name_with_a_leading_dash(self):
        a, = mesh = self.mesh("a", workers=1)
        worker = mesh.worker("dash", label="-h")
        worker.start()
        worker.until_ready()
        a.spawn("bellwether", "run", "--election", "-x", "--restart", "--", "sleep", "600").until_says("leading")
        for order, name, code in (("drain", "-h", "drained"), ("pause", "-x", "paused")):
            a.cli(order, "--", name)
            a.run(*shlex.split(a.until_finding(code)["remedy"].split("`")[1]))
            until(lambda: code not in [each["code"] for each in a.findings()], f"{name} is not {code}")


if __name__ == "__main__":
    harness.main()
