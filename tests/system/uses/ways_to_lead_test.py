"""The manual's table of the ways to lead, but for the languages that need a compiler or a runtime of their own."""

import re

import harness
from harness import PYTHON, ROOT, until
from harness.mesh import LONG_LEASE
from harness.user import NewUser
from system.uses import PATIENT, WAYS_TO_LEAD

SERVICE = re.search(r"(?ms)^```python\n(.*?)^```", (ROOT / "client/python/README.md").read_text())[1]


def token_of(replica):
    return int(until(lambda: re.search(r"with token (\d+)\n", replica.output()), "the replica works")[1])


class Replicas(harness.TestCase):
    def test_the_lead_goes_from_the_python_package_to_a_session_over_http(self):
        a, b, _ = self.mesh(config=PATIENT)
        replica = a.spawn(PYTHON, "-uc", SERVICE)
        token = token_of(replica)
        standby = b.stream("/lead/jobs")
        self.assertEqual(replica.stop(), 0)
        self.assertGreater(standby.until("granted")["token"], token)


class DevNode(harness.TestCase):
    def test_a_program_leads_without_a_configuration(self):
        user = NewUser(self)
        user.start_dev_node()
        token_of(user.spawn(PYTHON, "-uc", SERVICE))


class Lock(harness.TestCase):
    def test_each_call_runs_and_none_beside_another(self):
        mesh = self.mesh(config=PATIENT, lease=LONG_LEASE)
        lock = mesh.job("migrate")
        lock.command.append("0.3")
        lock.run_on(*mesh, options=("--lock",))
        self.assertEqual([run.wait() for run in lock.runs.values()], [0] * 3)
        self.assertEqual(sorted(act.node for act in lock.acts()), ["a", "b", "c"])


class Followers(harness.TestCase):
    def test_a_script_a_load_balancer_and_a_hook_follow_the_leader(self):
        a, b, c = mesh = self.mesh(http=True)
        guard = re.search(r"(bellwether is-leader --for [^`\n]*&&) ", WAYS_TO_LEAD)[1]
        hook = c.spawn("bellwether", "watch", "--exec", 'echo "now $BELLWETHER_LEADER"')

        def reporters():
            return "".join(node.run("sh", "-c", f"{guard} echo $HOST", status=None).text for node in mesh)

        def targets():
            return [node for node in mesh if harness.request(node.http_port, "/leader/default").status == 200]

        for leader in (a, b):
            until(lambda: reporters() == leader.name, f"the report runs on {leader} alone")
            until(lambda: targets() == [leader], f"the load balancer chooses {leader}")
            hook.until_says(f"now {leader}\n")
            if leader is a:
                a.cli("drain")


if __name__ == "__main__":
    harness.main()
