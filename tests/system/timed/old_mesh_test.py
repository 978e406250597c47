"""A mesh with a long past. ../old_mesh_benchmark.py measures what that past costs."""

import time
from concurrent.futures import ThreadPoolExecutor

import harness
from harness import until
from harness.age import HOUR, JOBS, PAST_RUNS, lead_once, make_old, use_names, write_runs
from harness.scheduled import codes, line, until_no_finding

DAY = 24 * HOUR


def at_once(work, things):
    with ThreadPoolExecutor(len(things)) as pool:
        return list(pool.map(work, things))


class OldJobs(harness.TestCase):
    def test_many_calls_lists_and_orders_at_once_each_get_their_own_answer(self):
        a, b, c = mesh = self.mesh(workers=2, synced=False)
        make_old(mesh)
        worker = mesh.worker("pod")
        worker.start()
        shards = self.shard_set(2)
        shards.run_on(worker)
        mesh.job("indexer").run_on(worker).working()
        shards.until_even(worker)

        query = f"once_per=1h&time={int(time.time())}"
        calls = [(host, job) for job in JOBS for host in (a, b, c, worker)]
        ends = at_once(lambda call: lead_once(*call, query), calls)
        self.assertEqual([job for (_, job), end in zip(calls, ends) if "token" in end], JOBS)
        self.assertEqual({end["reason"] for end in ends if "token" not in end}, {"done"})

        until(lambda: [job["result"] for job in b.status()["jobs"]] == ["succeeded"] * len(JOBS), "all have ended")
        for job, listed in zip(JOBS, at_once(lambda job: b.control("runs", election=job), JOBS)):
            successes = [run for run in listed["runs"] if run["result"] == "succeeded"]
            self.assertEqual((listed["election"], len(successes)), (job, PAST_RUNS + 1))

        until(lambda: not any(b.election(job).get("leader") for job in JOBS), "no job has a leader")
        in_use = ["indexer", "orders", "orders-1"]
        answers = at_once(lambda name: b.cli("forget", name, status=None), in_use + JOBS)
        self.assertEqual([name for name, answer in zip(in_use + JOBS, answers) if answer.status], in_use)
        self.assertEqual(b.status()["jobs"], [])

    def test_each_of_ten_pages_gets_its_own_timeline_at_once(self):
        a, _, _ = mesh = self.mesh(lease=3, synced=False)
        make_old(mesh, names=1)
        for job, answer in zip(JOBS, at_once(lambda job: a.http(f"/timeline/{job}"), JOBS[:10])):
            self.assertEqual(answer.status, 200, answer.text)
            self.assertEqual({event["election"] for event in answer.json["events"]}, {job})

    def test_the_status_warns_while_workers_can_still_start_jobs(self):
        mesh = self.mesh(workers=2)
        mesh.stop()
        today = int(time.time()) // DAY * DAY
        for node in mesh:
            write_runs(node, [(f"tenant{number}", today, 1) for number in range(13_500)], DAY, worker="pod")
        mesh.start()
        self.assertIn("13500 of 15000 records", mesh["a"].until_finding("limit_near")["sentence"])
        worker = mesh.worker("pod")
        worker.start()
        self.assertIn("token", lead_once(worker, "backups", "once_per=1d"))


def crash_python_service(node, name):
    program = (f"import bellwether, os, time\nwith bellwether.lead({name!r}):\n"
               "    while not os.path.exists('crash'): time.sleep(0.05)\n    os.kill(os.getpid(), 9)")
    service = node.spawn(harness.PYTHON, "-c", program)
    until(lambda: node.leads(name), f"{node} leads {name}")
    (node.home / "crash").touch()
    service.wait()


def until_dropped(mesh, name):
    fresh = (f"more-{number}" for number in range(10_000))
    use_names(mesh["c"], [next(fresh) for _ in range(140)])
    until(lambda: use_names(mesh["c"], [next(fresh)]) and not any(node.election(name) for node in mesh),
          f"{name} has made room", pause=1)


class DeadWork(harness.TestCase):
    def test_the_crash_of_a_python_service_outlasts_6000_names_and_a_restart_of_all_daemons(self):
        a, b, c = mesh = self.mesh(config='[elections.declared]\ncandidate = "session"', lease=3, judged=False)

        def why(node, name):
            return node.cli("why", "--election", name, status=None).text

        use_names(a, ["declared", "released"])
        crash_python_service(a, "api")
        for node in mesh:
            until(lambda: "has died without resigning" in why(node, "api"), f"{node} knows of the crash")
        use_names(c, [f"build-{number}" for number in range(6000)])
        mesh.stop()
        mesh.start()
        mesh.until_linked()
        for node in mesh:
            self.assertIn("has died without resigning", why(node, "api"))
            self.assertIn("led through a has ended", why(node, "declared"))
            self.assertIn("no change of leader is on record", why(node, "released"))


class DroppedNames(harness.TestCase):
    def test_orders_and_the_forecast_know_them_by_the_history_and_the_status(self):
        a, b, c = mesh = self.mesh(lease=3)
        use_names(a, ["api"])
        a.run(*line("true"))
        a.cli("run", "--election", "migrate", "--lock", "--", "sh", "-c", "kill -SEGV $$", status=None)
        b.until_finding("job_failed")
        until_dropped(mesh, "migrate")
        self.assertFalse(b.election("api") or b.election("backups"))

        for name in ("api", "backups", "migrate"):
            b.cli("forecast", "--election", name)
        b.cli("forecast", "--election", "apj", status=3)
        self.assertIn("unknown_election", b.cli("pause", "apj", status=1).text)
        b.cli("pause", "api")
        b.cli("resume", "api")
        self.assertIn("job_failed", codes(b))
        b.cli("forget", "migrate")
        until_no_finding(mesh, "job_failed")


class UsedNames(harness.TestCase):
    def test_the_crashes_of_a_service_outlast_6000_names_that_were_used_once(self):
        a, b, c = mesh = self.mesh(config="[election]\npreempt = false", lease=3, judged=False)
        make_old(mesh)
        service = mesh.job("shop").run_on(a, b)

        def crash():
            act = service.working()
            mesh[act.node].kill()
            token = service.working(after=act).token
            mesh[act.node].start()
            mesh.until_linked()
            return token

        tokens = [crash(), crash()]
        use_names(c, [f"build-{number}" for number in range(6000)])
        tokens.append(crash())

        def crashes(node):
            changes = node.control("history")["changes"]
            return {each["token"] for each in changes if (each["election"], each["cause"]) == ("shop", "crashed")}

        for node in mesh:
            until(lambda: crashes(node) == set(tokens), f"{node} knows all crashes")
            for token in tokens:
                self.assertIn("was killed or crashed", node.cli("why", token // 1000, "--election", "shop").out)
            self.assertEqual(node.cli("history", "--election", "shop").out.count("crashed\n"), len(tokens))

        fresh = (f"last-{number}" for number in range(10_000))
        until(lambda: use_names(c, [next(fresh)]) and all(len(node.status()["elections"]) < 150 for node in mesh),
              "the idle names have made room", pause=1)

    def test_a_job_whose_name_has_made_room_keeps_its_finding_and_its_series(self):
        (a,) = self.mesh("a", lease=3)
        a.run(*line("exit 3"), status=3)
        use_names(a, [f"build-{number}" for number in range(128)])
        fresh = (f"last-{number}" for number in range(10_000))
        until(lambda: use_names(a, [next(fresh)]) and not a.election("backups"), "the name has made room", pause=1)
        self.assertIn("last_run_failed", codes(a))
        self.assertRegex(a.http("/metrics").text, 'bellwether_job_last_run{.*"backups".*"failed"')
        self.assertNotIn("no election", a.cli("status", "--election", "backups", status=None).text)
        self.assertIn("--force", a.cli("pause", "never-used", status=1).text)
        a.cli("pause", "build-0")  # The history knows it.


if __name__ == "__main__":
    harness.main()
