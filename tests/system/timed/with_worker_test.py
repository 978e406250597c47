"""`with-worker` of the images, without a container: a worker from BELLWETHER_JOIN or from files, and its command."""

import re
import shutil
import signal
from pathlib import Path

import harness
from harness import manual, until

SCRIPT = harness.ROOT / "packaging/container/with-worker.sh"
PACK, = (block for block in manual.blocks("docs/containers.md", "") if block.startswith("export BELLWETHER_JOIN"))


class WithWorker(harness.TestCase):
    def prepare(self, start=False):
        self.host = self.mesh("a", workers=8, start=start).worker("w")
        self.scratch = self.folder()
        self.join = self.sh(PACK + "printenv BELLWETHER_JOIN")
        self.env = {"BELLWETHER_JOIN": self.join, "TMPDIR": str(self.scratch), "BELLWETHERD_NODE": "w",
                    "BELLWETHER_RUN_DIR": str(self.folder())}

    def sh(self, script):
        return self.host.run("bash", "-ec", script).out.strip()

    def call(self, *command, status=0, input=None, **variables):
        result = self.host.run(SCRIPT, *command, env=self.env | variables, status=status, input=input)
        self.assertEqual(list(self.scratch.iterdir()), [])
        return result

    def start(self, *command):
        process = self.host.spawn(SCRIPT, *command, env=self.env)
        until(lambda: self.host.cli("status", "--ready", env=self.env, status=None).status != 4, "the worker listens")
        return process

    def test_a_command_that_does_not_retry_finds_its_worker(self):
        self.prepare(start=True)
        line = "bellwether run --election migration --lock -- echo migrated".split()
        self.assertEqual(self.call(*line).out, "migrated\n")
        self.assertEqual(self.call(*line, BELLWETHER_JOIN="", BELLWETHERD_CONFIG="workers.toml").out, "migrated\n")

    def test_the_string_is_short_with_each_tar_and_holds_a_key_that_is_a_link(self):
        self.prepare(start=True)
        self.sh("mv keys/workers.secret stored; ln -s ../stored keys/workers.secret")
        for tar in filter(shutil.which, ("tar", "bsdtar")):  # The second is the tar of macOS.
            with self.subTest(tar):
                join = self.sh(PACK.replace("tar", tar) + "printenv BELLWETHER_JOIN")
                self.assertLess(len(join), 2000)
                line = f"bellwether run --election {tar} -- echo joined".split()
                self.assertEqual(self.call(*line, BELLWETHER_JOIN=join).out, "joined\n")

    def test_the_command_keeps_its_input_its_umask_and_its_exit_status_while_no_voter_is_up(self):
        self.prepare()
        said = self.call("sh", "-c", "cat; umask; exit 7", input="hello\n", status=7).out
        self.assertEqual(said.split(), ["hello", self.sh("umask")])
        self.call("no-such-program", status=127)
        self.assertIn("--help", self.call("--node", "x", status=2).err)

    def test_neither_the_command_nor_its_parent_has_the_variable(self):
        self.prepare()
        said = self.call("sh", "-c", "cat /proc/$$/environ /proc/$PPID/environ").out
        self.assertEqual(said.count("BELLWETHERD_NODE=w"), 2)
        self.assertNotIn(self.join, said)

    def test_a_program_that_starts_without_the_script_names_the_script(self):
        self.prepare()
        hint = "only if the container starts with `with-worker`"
        for line, status in {"bellwetherd": 2, "bellwetherd missing.toml": 2, "bellwether status": 4,
                             "bellwether run -- true": 122}.items():
            with self.subTest(line):
                env = self.env | {"BELLWETHERD_CONFIG": ""}
                said = self.host.run(*line.split(), env=env, status=status).err
                self.assertIn(hint, said)
                self.assertNotIn(self.join, said)
                env["BELLWETHER_JOIN"] = ""
                self.assertNotIn(hint, self.host.run(*line.split(), env=env, status=status).err)
        self.host.spawn("bellwether", "run", "--restart", "--", "true", env=self.env).until_says(hint)
        self.assertNotIn(hint, self.host.cli("status", "--node", "typo", env=self.env, status=4).err)

    def test_a_stop_ends_the_command_while_the_worker_still_answers(self):
        self.prepare()
        service = "trap 'sleep 1; bellwether status --json; exit' TERM; echo begun; while sleep 0.1; do :; done"
        for by in signal.SIGTERM, signal.SIGINT, signal.SIGQUIT:
            process = self.start("sh", "-c", service)
            process.until_says("begun")
            self.assertEqual(process.stop(by), 128 + by)
            self.assertIn('"node":"w"', process.output())
            self.host.cli("status", env=self.env, status=4)

    def test_a_stop_is_not_lost_in_any_program_that_runs_before_the_worker(self):
        """Each program signals the script, which leads its session. One that has replaced the script drops the signal,
        as the first process of a container does."""
        self.prepare()
        for program in "mkdir", "tar", "ln", "env":
            fake = self.folder() / program
            fake.write_text(f"""#!/bin/sh
                trap : QUIT; touch "$0.ran"; kill -QUIT $(cut -d' ' -f6 /proc/$$/stat)
                exec {self.sh(f"command -v {program}")} "$@"\n""")
            fake.chmod(0o755)
            path = f"{fake.parent}:{self.sh('printenv PATH')}"
            status = self.host.spawn(SCRIPT, "true", env=self.env | {"PATH": path}).wait()
            self.assertEqual(status, 131 if fake.with_suffix(".ran").exists() else 0, program)
            self.assertEqual(list(self.scratch.iterdir()), [])

    def test_the_signals_for_a_reload_go_to_the_command_alone(self):
        self.prepare()
        service = "trap 'echo got 1' HUP; trap 'echo got 2' USR1; echo got 0; while sleep 0.1; do :; done"
        process = self.start("sh", "-c", service)
        for count, by in enumerate((signal.SIGHUP, signal.SIGUSR1, signal.SIGUSR2)):
            process.until_says(f"got {count}")
            process.send_signal(by)
        self.assertEqual(process.wait(), 128 + signal.SIGUSR2, "the command has no handler for the last one")
        self.assertNotIn("reload", process.output())

    def test_it_ends_with_the_status_of_a_worker_that_dies(self):
        self.prepare()
        self.call("sh", "-c", "read -r worker _ </proc/$PPID/task/$PPID/children; kill -9 $worker; exec sleep 600",
                  status=137)

    def test_without_a_command_it_becomes_the_worker_and_a_restart_leaves_no_old_copy(self):
        self.prepare()
        self.start().stop(signal.SIGKILL)
        process = self.start()
        self.assertEqual(Path(f"/proc/{process.pid}/comm").read_text(), "bellwetherd\n")
        folder, = self.scratch.iterdir()
        self.assertEqual(folder.stat().st_mode & 0o777, 0o700)
        self.host.cli("reload", env=self.env)
        self.assertEqual(process.stop(), 0)

    def test_a_cut_or_wrong_string_is_refused_and_not_printed(self):
        self.prepare()
        secret = self.sh("cat keys/workers.secret; ln -s keys/workers.secret .")
        lacking = [self.sh(f"tar -cz {files} | base64 -w0")
                   for files in ("workers.toml", "keys", "workers.toml workers.secret")]
        cut = [self.join[:length] for length in (1, 256, -8, -4)]
        said = {self.call("echo", "ran", BELLWETHER_JOIN=wrong, status=2).text
                for wrong in (*cut, *lacking, self.join[4:], f'"{self.join}"', secret, " ")}
        self.assertEqual(len(said), 1, said)
        self.assertRegex(said.pop(), r"^with-worker: BELLWETHER_JOIN is cut off or wrong: .* base64 -w0`$")
        self.assertIn("set BELLWETHER_JOIN", self.call(BELLWETHER_JOIN="", status=2).err)
        self.assertIn("set TMPDIR", self.call(TMPDIR=str(self.scratch / "missing"), status=2).err)

    def test_a_missing_program_or_a_failed_write_is_not_blamed_on_the_string(self):
        self.prepare()
        path = self.folder()
        for program in "bellwetherd bellwether base64 grep gzip sed tar tr".split():
            self.assertIn(f"lacks the program {program}:", self.call("true", PATH=str(path), status=2).err)
            (path / program).symlink_to(self.sh(f"command -v {program}"))
        without_room = 'trap "" XFSZ; ulimit -f 1; exec "$0" true'
        self.assertIn("set TMPDIR", self.host.run("bash", "-c", without_room, SCRIPT, env=self.env, status=2).err)

    def test_a_string_may_have_lines_and_other_files_which_are_not_unpacked(self):
        self.prepare()
        lines = self.sh("echo other >keys/a.secret; tar -cz . | base64").replace("\n", "\r\n")
        found = self.call("find", self.scratch, "-type", "f", "-printf", "%f %m\n", BELLWETHER_JOIN=lines).out
        self.assertCountEqual(found.splitlines(), ["workers.toml 600", "workers.secret 600"])

    def test_the_command_does_not_start_if_the_worker_cannot(self):
        self.prepare()
        wrong = self.sh(f"sed -i '1i priorty = 1' workers.toml; {PACK} printenv BELLWETHER_JOIN")
        result = self.call("echo", "ran", BELLWETHER_JOIN=wrong, status=2)
        self.assertIn("priorty", result.err)
        self.assertEqual(result.out, "")

    def test_keygen_says_how_to_make_the_string_wherever_the_files_are(self):
        self.prepare()
        file = self.host.home / "the team's $mesh" / "mesh.toml"
        file.parent.mkdir()
        port, keys = harness.free_port(3), self.folder()
        file.write_text(f"""cluster = "demo"
            [security]\nsecret_key_dir = "{keys}"
            [[node]]\nname = "a"\nid = 1\npriority = 1
            heartbeat = "tcp://127.0.0.1:{port}"\nvote = "tcp://127.0.0.1:{port + 1}"\n""")
        said = self.host.cli("keygen", "--mesh", file, "--workers").out
        join = self.sh(re.search("BELLWETHER_JOIN .*`(tar .*)`", said)[1])
        (keys / "workers.secret").unlink()
        self.call("true", BELLWETHER_JOIN=join)
        self.assertIn("BELLWETHER_JOIN", self.host.cli("keygen", "--help").out)


if __name__ == "__main__":
    harness.main()
