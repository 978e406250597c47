"""The commands that take a voter down, as the manual and the programs print them. No work may be lost."""

import re

import harness
from harness import ROOT, holds, manual, until
from harness.clock import NOON

REBOOT, = manual.blocks("docs/maintenance.md", "sh")
RUN = "bellwether", "run", "--election"
CONFIG = """
[local]
session_timeout = "1h"
[elections.indexer]
candidate = "session"
required = true
"""
# It needs a while to save its batch, which a kill would lose.
SERVICE = """
trap 'sleep 0.5; echo saved >>../batches; exit' TERM
echo begun >>../batches
while :; do sleep 0.1; done
"""
TWO_HALVES = 'echo begun >>"../$0"; until test -e ../go-on; do sleep 0.1; done; echo finished >>"../$0"'


def in_text(page):
    return re.search("`([^`]* drain --keep.*?)`", (ROOT / page).read_text())[1]


class Reboot(harness.TestCase):
    def setUp(self):
        self.hosts = self.mesh("a b c", CONFIG, lease=3)
        self.shared = self.hosts["a"].home.parent
        self.services = {}
        for host in self.hosts:
            self.start_service(host)
        until(lambda: len(self.hosts["a"].election("indexer").get("candidates", [])) == 3, "all hosts stand by")
        self.hosts.until_leads("a", "indexer")
        until(lambda: self.lines("batches")[-1:] == ["begun"], "the service works")

    def start_service(self, host):
        self.services[host.name] = host.spawn(*RUN, "indexer", "--restart", "--grace", "1m", "--", "sh", "-c", SERVICE)

    def lines(self, name):
        return (self.shared / name).read_text().split() if (self.shared / name).exists() else []

    def paste(self, host, block=REBOOT):
        """This `reboot` cuts the power, so only what the block has done before can save any work."""
        pids = " ".join(str(each.pid) for each in host.processes if each.poll() is None)
        return host.spawn("bash", "-c", f"systemctl() {{ :; }}; reboot() {{ kill -KILL {pids}; }}\n{block}")

    def boot(self, host, shell):
        self.assertEqual(shell.wait(), 0, shell.output())
        host.until_exit(-9)
        host.start()
        self.start_service(host)
        until(lambda: host.cli("status", "--ready", status=None).status == 0, f"{host} is ready", pause=0.3)

    def test_the_leader_and_then_each_other_voter_reboots_and_no_work_is_lost(self):
        a, b, c = self.hosts
        calls = [a.spawn(*RUN, name, *options, "--", "sh", "-c", TWO_HALVES, name, env=NOON)
                 for name, options in (("backups", ("--once-per", "1d")), ("migrate", ("--lock",)))]
        until(lambda: self.lines("backups") and self.lines("migrate"), "a job and a lock run on a")
        shell = self.paste(a)
        until(lambda: b.leads("indexer"), "the service has moved")
        holds(lambda: shell.poll() is None, "the reboot waits for the job and the lock", 2)
        (self.shared / "go-on").touch()
        self.boot(a, shell)
        self.assertEqual((self.lines("backups"), self.lines("migrate")), (["begun", "finished"],) * 2)
        until(lambda: [job["result"] for job in b.status()["jobs"]] == ["succeeded"], "the job is on record")
        self.assertTrue(all(call.poll() is not None for call in calls))

        for host in b, c:
            self.boot(host, self.paste(host))
        self.hosts.until_leads(a, "indexer")
        until(lambda: self.lines("batches")[-1] == "begun", "the service works again")
        batches = self.lines("batches")
        self.assertEqual(batches, ["begun", "saved"] * (len(batches) // 2) + ["begun"])
        self.assertGreaterEqual(len(batches), 5, "it has left a, and has returned without an `undrain`")

    def test_nothing_reboots_while_another_voter_is_down(self):
        a, _, c = self.hosts
        before = self.lines("batches")
        c.stop()
        shell = self.paste(a, REBOOT.replace("--wait 2m", "--wait 2s"))
        self.assertEqual(shell.wait(), 1, shell.output())
        self.assertFalse(a.status()["draining"])
        self.assertEqual(self.lines("batches"), before)


class VoterFailsDuringDrain(harness.TestCase):
    """The drain of a waits for a job, and c stops meanwhile. Without a, the mesh would now have no majority."""

    STAND_INS = """
        on() { BELLWETHER_RUN_DIR=../run/demo/$1 "${@:2}"; }
        down() { echo GOES DOWN; exit; }
        reboot() { down; }
        systemctl() { [[ $1 == show ]] && echo --node a || down; }
        docker() { [[ $2 == exec ]] || down; shift 2; [[ $1 != -T ]] || shift; on "$@"; }
        kubectl() {
            case $1 in
                rollout) for each in a b c; do on $each bellwether status --ready || return; done ;;
                exec) on a "${@:6}" ;;
                *) down ;;
            esac
        }
    """

    def check(self, commands):
        a, _, c = mesh = self.mesh("a b c", lease=3)
        job = a.spawn(*RUN, "backups", "--once-per", "1d", "--", "sh", "-c", TWO_HALVES, "backups", env=NOON)
        until((mesh.folder / "backups").exists, "the job runs on a")
        until(lambda: all(host.cli("status", "--ready", status=None).status == 0 for host in mesh), "all are ready")
        commands = commands if isinstance(commands, str) else commands(a)
        shell = a.spawn("bash", "-c", self.STAND_INS + commands.replace("--wait 2m", "--wait 5s"))
        until(lambda: a.status()["draining"] or shell.poll() is not None, "the drain has begun")
        self.assertIsNone(shell.poll(), shell.output())
        c.stop()
        (mesh.folder / "go-on").touch()
        self.assertEqual(job.wait(), 0)
        self.assertEqual(shell.wait(), 1, shell.output())
        self.assertNotIn("GOES DOWN", shell.output())
        self.assertIn("no majority without a", shell.output())

        c.start()
        a.cli("undrain")
        a.cli("status", "--wait", "1m")
        until(lambda: a.cli("forecast", status=None).status == 0, "any host may fail")
        self.assertIn("GOES DOWN", a.run("bash", "-c", self.STAND_INS + commands).out)

    def test_a_reboot(self):
        self.check(REBOOT)

    def test_a_long_drain(self):
        self.check(in_text("docs/maintenance.md") + " && down")

    def test_an_upgrade(self):
        self.check(in_text("docs/versions.md") + " && down")

    def test_the_example_of_the_help(self):
        self.check(re.search("(?m)^  (.* drain --keep.*)", harness.run("bellwether", "drain", "--help").out)[1]
                   + " && down")

    def test_the_advice_of_the_installers(self):
        def advice(host):
            script = self.STAND_INS + 'bin=$1; say() { echo "$*"; }; . "$0"; is_kept_for_job bellwetherd@a'
            said = host.run("bash", "-c", script, ROOT / "packaging/restarts.sh", harness.plain(host.bin)).out
            return re.search(".*systemctl restart.*", said)[0]

        self.check(advice)

    def test_the_loop_for_compose(self):
        self.check(*(block for block in manual.blocks("docs/containers.md", "") if "--force-recreate" in block))

    def test_the_loop_for_kubernetes(self):
        self.check(*(block for block in manual.blocks("docs/containers.md", "") if "kubectl delete pod" in block))


if __name__ == "__main__":
    harness.main()
