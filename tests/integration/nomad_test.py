"""The advice for Nomad in docs/containers.md, with a real agent that deploys a service and its standby."""

import json
import re
from pathlib import Path

import harness
from harness import ROOT, until

NOMAD = Path("/usr/local/libexec/bellwether-tests/nomad/bin/nomad")  # tools/install-dependencies.sh installs it.
PAGE = (ROOT / "docs/containers.md").read_text().split("## Stopping")[1]
KILL_SIGNAL, ON_UPDATE = (re.search(f"`({name} = .*?)`", PAGE)[1] for name in ("kill_signal", "on_update"))

# The agent has a network of its own, and sees no cgroup of this machine. It looks for no cloud and no other server.
HOST = """
ip link set lo up
! mountpoint -q /sys/fs/cgroup || umount --lazy /sys/fs/cgroup
exec "$0" agent -dev -config agent.hcl
"""
AGENT = """
disable_update_check = true
consul {
  auto_advertise = false
  server_auto_join = false
  client_auto_join = false
}
client {
  cpu_total_compute = 1000
  options = {
    "driver.allowlist" = "raw_exec"
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean,consul,vault"
  }
}
"""
JOB = """
job "web" {
  update {
    min_healthy_time = "1s"
    healthy_deadline = "30s"
    progress_deadline = "0"
  }
  group "web" {
    count = 2
    network {
      port "http" {}
    }
    service {
      provider = "nomad"
      port = "http"
      check {
        type = "tcp"
        interval = "1s"
        timeout = "1s"
        %(check)s
      }
    }
    task "web" {
      driver = "raw_exec"
      %(task)s
      config {
        command = "%(programs)s/bellwether"
        args = ["run", "--run-dir", "%(run_dir)s", "--election", "web", "--restart", "--",
                "%(python)s", "-m", "http.server", "--bind", "127.0.0.1", "${NOMAD_PORT_http}"]
      }
    }
  }
}
"""


class Nomad(harness.TestCase):
    def setUp(self):
        if not NOMAD.exists():
            self.skipTest("tools/install-dependencies.sh --ci has not installed Nomad, for which it needs micromamba")
        harness.need_root("for the namespaces of the agent")
        harness.need("ip")
        if (trial := harness.run("unshare", "--mount", "--net", "true", status=None)).status != 0:
            self.skipTest(f"this host makes no namespaces: {trial.text}")
        self.a, = self.mesh("a")
        (self.a.home / "agent.hcl").write_text(AGENT)
        self.agent = self.a.spawn("unshare", "--mount", "--propagation", "private", "--net", "--pid", "--fork",
                                  "--kill-child", "--mount-proc", "sh", "-ec", HOST, NOMAD)
        until(lambda: "ready" in self.nomad("node", "status", status=None), "the agent is ready")

    def nomad(self, *words, **options):
        return self.a.run("nsenter", "--net", "--target", self.agent.pid, NOMAD, *words, **options).out

    def deploy(self, check):
        """Returns how the deployment has ended."""
        def end():
            deployments = json.loads(self.nomad("job", "deployments", "-json", "web"))
            return [each["Status"] for each in deployments if each["Status"] in ("successful", "failed")]

        values = {"check": check, "task": KILL_SIGNAL, "programs": harness.plain(self.a.bin),
                  "run_dir": self.a.run_dir, "python": harness.PYTHON}
        self.nomad("job", "run", "-detach", "-", input=JOB % values)
        until(lambda: self.a.leads("web"), "the service runs")
        return until(end, "the deployment ends", 120, pause=1)[0]

    def test_a_deployment_with_a_standby_succeeds(self):
        self.assertEqual(self.deploy(ON_UPDATE), "successful")

    def test_without_the_setting_the_deployment_fails(self):
        self.assertEqual(self.deploy(""), "failed")


if __name__ == "__main__":
    harness.main()
