"""A user who has only the archive: its links, pages and packages, and install.sh as docs/install.md describes it.

The archive is packed from the programs under test. tests/release checks the static ones.
"""

import gzip
import os
import platform
import re
import tempfile
import tomllib
from pathlib import Path

import harness
from harness import BIN, PYTHON, ROOT, manual, run
from harness.places import environment
from integration.box import BUSYBOX, SYSTEMD, Box
from integration.clients import java
from integration.clients.packages import shell

INSTALL = "/archive/install.sh"
# One node with keys, and the job of the page.
FILES = r"""
bellwether init --hosts localhost --cluster box | sed 's/^name = .*/name = "a"/' >mesh.toml
printf '[timing]\nlease = "2s"\n' >>mesh.toml
bellwether keygen --mesh mesh.toml
cat >indexer <<'END'
{}END
sed -i '1a exec >>/tmp/tokens' indexer
touch /tmp/tokens; chmod 666 /tmp/tokens
"""


def printed(words):
    block, = (each for page in ("install", "platforms", "packages") for language in ("", "sh")
              for each in manual.blocks(f"docs/{page}.md", language) if words in each)
    return block


def anchors(page):
    text = re.sub(r"(?ms)^```.*?^```", "", page.read_text())
    titles = {re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-") for title in re.findall(r"(?m)^#+ (.*)", text)}
    return titles | set(re.findall(r'<a id="(.*?)">', text))


def dead_links(folder):
    for page in sorted(folder.rglob("*.md")):
        text = re.sub(r"(?ms)^```.*?^```|`[^`\n]*`", "", page.read_text())
        for link in re.findall(r'(?:\]\(|<img src=")([^):"\s]+)[)"]', text):
            path, _, anchor = link.partition("#")
            target = (page.parent / path).resolve() if path else page
            if not (target.is_relative_to(folder) and target.exists()) or anchor and anchor not in anchors(target):
                yield f"{page.relative_to(folder)}: {link}"


class Archive(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        harness.need("javac", f"{platform.machine()}-linux-gnu-strip")
        work = Path(tempfile.mkdtemp()).resolve()
        for folder in "programs/bin", "licences":
            (work / folder).mkdir(parents=True)
        (work / "versions").touch()
        for program in "bellwether", "bellwetherd", "bellwether-observe":
            (work / "programs/bin" / program).symlink_to(BIN / program)
        given = {"RELEASE_CPU": platform.machine(), "RELEASE_SYSROOT": str(work), "SOURCE_DATE_EPOCH": "1700000000",
                 "JAVA_TOOL_OPTIONS": " ".join(java.QUICK)}
        run("packaging/static/archive.sh", work, work / "bellwether.tar.gz", cwd=ROOT, env=environment() | given,
            timeout=600)
        run("tar", "-xf", "bellwether.tar.gz", cwd=work)
        cls.files = work / "bellwether"

    # --- What it contains ---

    def test_each_link_leads_to_a_file_and_a_heading_of_the_archive(self):
        self.assertEqual(list(dead_links(self.files)), [])
        pages = {path.relative_to(ROOT) for path in [*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md")]}
        self.assertEqual([page for page in pages if not (self.files / page).exists()], [])

        trial = self.folder().resolve()
        (trial / "a.md").write_text("# A `b`\n[x](#a-b) [x](a.md#c) [x](b.md) [x](..) [x](https://example.org)")
        self.assertEqual(list(dead_links(trial)), ["a.md: a.md#c", "a.md: b.md", "a.md: .."])

    def test_the_readme_begins_with_a_command_of_the_archive_and_names_no_build(self):
        readme = (self.files / "README.md").read_text()
        self.assertNotRegex(readme, "build/|cmake")
        story = re.search(r"(?ms)^## Three uses.*?^## ", (ROOT / "README.md").read_text())[0]
        self.assertIn(story.replace("/build/dev/bin", ""), readme)
        for script in re.findall(r"tools/\S+\.sh|client/\S+\.cpp", readme):
            self.assertTrue((self.files / script).exists(), script)
        command = re.search(r"(?s)\*\*See it\..*?```\n(.*?)```", readme)[1]
        alone = {"PATH": os.defpath, "BELLWETHER_MESH_DIR": str(self.folder())}
        self.assertIn("never two leaders", run("sh", "-c", command, cwd=self.files, env=alone, timeout=120).out)

    def test_each_example_of_the_help_is_a_line_of_its_page(self):
        harness.need("groff")
        for command in "run", "why", "is-leader", "init", "alive", "watch", "member add":
            name = f"bellwether {command}".replace(" ", "-")
            source = gzip.decompress((self.files / f"man/man1/{name}.1.gz").read_bytes()).decode()
            shown = run("groff", "-man", "-Tascii", "-P-cbou", "-rLL=200n", input=source).out
            self.assertRegex(shown, rf"^\s*{name.upper()}\(1\)")
            examples = re.split(r"(?m)^Examples?:", run(self.files / "bellwether", *command.split(), "--help").out)[1]
            self.assertLessEqual(*({line.strip() for line in text.splitlines()} for text in (examples, shown)))

    def subcommands(self):
        """Of all groups, whatever their headings are."""
        names = re.findall(r"(?m)^  ([a-z][a-z-]*)  ", run(self.files / "bellwether", "--help").out)
        self.assertIn("run", names)
        return names

    def test_completion_offers_subcommands_and_their_options(self):
        offers = {"dr": "drain", "drain --k": "--keep", "member r": "remove", "member remove --l": "--lost"}
        offers["''"] = " ".join(self.subcommands())
        for words, offered in offers.items():
            said = run("bash", "-c", f"""source completion.bash; PATH=$PWD:$PATH COMP_WORDS=(bellwether {words})
                COMP_CWORD={len(words.split())} _bellwether; echo "${{COMPREPLY[*]}}" """, cwd=self.files)
            self.assertEqual(said.out.strip(), offered)

    def test_each_command_and_each_key_has_its_page(self):
        harness.need("groff")
        commands = [f"bellwether {name}" for name in self.subcommands()]
        for command in "bellwether", "bellwetherd", "bellwether-observe", *commands:
            page, = self.files.glob(f"man/man[18]/{command.replace(' ', '-')}.?.gz")
            source = gzip.decompress(page.read_bytes()).decode().replace("\\-", "-")
            self.assertIn("--help", source, page)
            program, *words = command.split()
            summary = " ".join(run(self.files / program, *words, "--help").out.partition("Usage:")[0].split())
            summary = summary.replace("`", "")
            self.assertIn(f".SH NAME\n{command.replace(' ', '-')} - {summary}\n", source)
        source = gzip.decompress((self.files / "man/man5/mesh.toml.5.gz").read_bytes()).decode()
        shown = run("groff", "-man", "-ww", "-Tascii", "-P-cbou", "-rLL=200n", input=source)
        self.assertEqual(shown.err, "")
        reference = (ROOT / "configs/reference.toml").read_text()
        for table in tomllib.loads(reference):
            self.assertIn(table, shown.out)
        for line in reference.splitlines():
            self.assertIn(" ".join(line.lstrip("#").replace("`", "").split()), " ".join(shown.out.split()))

    def test_the_four_packages_install_without_a_network(self):
        harness.need("npm", "go")
        project = self.folder()
        maven = java.use_debians_plugins(project)
        (project / "main.go").write_text('package main\nimport "bellwether"\nfunc main() { _ = bellwether.Election{} }')
        shell(f"""{PYTHON} -m venv --system-site-packages --without-pip .venv
                  echo {{}} >package.json; go mod init service; export MAVEN_OPTS="{maven}"
                  {printed("clients=").replace("/usr/share/doc/bellwether", str(self.files))}
                  go list -deps . | grep -x bellwether
                  node -e 'require("bellwether-client").lead.call; require("bellwether-client/testing.js")'
                  javap -cp .m2/repository/bellwether/bellwether-client/*/*.jar bellwether.Election
                  cd /; $OLDPWD/.venv/bin/python -c 'from bellwether import lead, testing'""", project)

    def test_the_environment_of_the_recipes_has_the_package_and_psycopg(self):
        shop = self.folder()
        lines, = (each for each in manual.blocks("docs/recipes.md", "") if "-m venv" in each)
        lines = lines.replace("python3", str(PYTHON)).replace("/usr/share/doc/bellwether", str(self.files))
        shell(lines.replace("/opt/shop", str(shop)) + ".venv/bin/python -c 'import bellwether, psycopg'", shop)

    def test_its_scripts_find_its_programs(self):
        config = self.folder() / "mesh.toml"
        config.write_text(re.sub(r':\d+"', lambda _: f':{harness.free_port()}"',
                                 (self.files / "configs/three-nodes.toml").read_text()))
        alone = {"PATH": os.defpath, "BELLWETHER_MESH_DIR": str(self.folder())}
        for command in "up", "status", "down":
            run("tools/mesh.sh", command, config, "--node", "alpha", cwd=self.files, env=alone)
        for script in "rotate_keys", "chaos/kill_leader", "chaos/kill_random", "chaos/network", "chaos/workers":
            run(f"tools/{script}.sh", "--help", cwd=self.files, env=alone)

    # --- install.sh ---

    def make_old(self, box, folder):
        """Programs that differ from those of the archive, also for the processes that start from now on."""
        box.sh(f"mkdir -p {folder}; for each in bellwether bellwetherd; do "
               f"{{ cat /archive/$each; echo old; }} >{folder}/new; chmod 755 {folder}/new; "
               f"mv {folder}/new {folder}/$each; done")

    def test_busybox_installs_runs_a_job_upgrades_and_removes(self):
        box = Box(self, BUSYBOX, self.files)
        listing = "find /usr /etc /opt -xdev ! -type d 2>/dev/null | grep -v ^/etc/bellwether/ | sort"
        before = box.sh(listing)
        self.assertIn("no units", box.sh(f"umask 077; {INSTALL}"))
        box.sh("cd /usr/share; ls man/man5/mesh.toml.5.gz bash-completion/completions/bellwether; cd doc/bellwether;"
               "for each in client configs docs packaging tools; do diff -r $each /archive/$each; done")
        self.assertEqual(box.sh("find /usr/share /usr/bin ! -perm -444"), "")

        self.make_old(box, "/usr/bin")
        box.sh(FILES.format(printed("indexing")) + printed("setsid"))
        box.until("test -s /tmp/tokens")
        daemon = box.sh("pidof bellwetherd")
        self.assertIn("cron finds /usr/bin/bellwether", box.sh(f"{INSTALL} /usr/local/bin", status=1))
        self.assertRegex(box.sh(f"{INSTALL} /usr//bin//"),
                         f"not upgraded yet.* old bellwetherd: {daemon}\n.* old bellwether: ")

        self.assertIn(daemon, box.sh(printed("--remove")).partition("still run")[2])
        self.assertEqual(box.sh(listing), before)
        box.sh("ls /etc/bellwether/keys/a.secret /etc/bellwether/mesh.toml /var/lib/bellwether/box/a/*")
        self.assertIn("nothing is installed in /usr/bin", box.sh(f"{INSTALL} --remove", status=1))

        box.sh("kill -9 $(pidof bellwether bellwetherd)")
        box.until("! ls -l /proc/*/exe | grep bellwether")
        self.assertNotIn("not upgraded", box.sh(f"{INSTALL} /opt/bin/"))
        box.sh("/opt/share/doc/bellwether/install.sh --remove /opt/bin")
        self.assertEqual(box.sh(listing), before)
        for wrong in "bin", "'/my programs'", "/opt/bin /usr/bin", "--purge":
            box.sh(f"{INSTALL} {wrong}", status=2)

    def test_the_unit_of_a_job_takes_options_and_variables_from_its_file(self):
        box = Box(self, SYSTEMD, self.files)
        box.sh(f"{INSTALL}; rm -rf /srv")
        box.sh(FILES.format(printed("indexing")) + printed("sudo bellwether check") + printed("--now bellwether-run@"))
        box.until("test -s /tmp/tokens")
        box.sh(printed("BELLWETHER_RUN_OPTIONS"))
        box.until("bellwether status --json | grep job_check_fails")
        box.sh("mkdir /srv; : >/tmp/tokens")
        box.until("test -s /tmp/tokens")
        self.assertRegex(box.sh("bellwether status --json || true"), r'"handover_time_ms": ?32000')

        file = "/etc/bellwether/jobs/indexer.env"
        box.sh(f"""sed -i 's/with token/shard $BELLWETHER_SHARD of $SHOP with token/' /etc/bellwether/jobs/indexer
                   printf 'BELLWETHER_RUN_OPTIONS=--shards 2\\nSHOP=books\\n' >{file}
                   systemctl restart bellwether-run@indexer""")
        box.until("grep 'shard 0 of books' /tmp/tokens && grep 'shard 1 of books' /tmp/tokens")

    def test_an_upgrade_under_systemd_takes_effect_or_fails(self):
        box = Box(self, SYSTEMD, self.files)
        running = "/proc/$(systemctl show --value --property MainPID bellwetherd@a)/exe"

        def refused(reason):
            self.assertRegex(box.sh(INSTALL, status=1), reason)
            box.sh(f"cmp {running} /archive/bellwetherd", status=1)

        # As `cmake --install` leaves it.
        box.sh(f"""{INSTALL} /usr/local/bin; mkdir -p /usr/local/lib/systemd
                   mv /etc/systemd/system /usr/local/lib/systemd; mkdir /etc/systemd/system; systemctl daemon-reload""")
        self.make_old(box, "/usr/local/bin")
        box.sh(FILES.format(printed("indexing")) + printed("sudo bellwether check") + printed("--now bellwether-run@"))
        box.until("test -s /tmp/tokens")
        refused("nothing was changed, because /usr/local/lib/systemd/system/.* starts /usr/local/bin/bellwether")
        box.sh("test ! -e /usr/bin/bellwetherd")

        said = box.sh(f"{INSTALL} /usr/local/bin; cmp {running} /archive/bellwetherd")
        self.assertRegex(said, "not upgraded yet.* old bellwether: ")
        self.assertNotIn("old bellwetherd", said)

        enable = re.search("systemctl enable .*", box.sh(f"{INSTALL} --remove /usr/local/bin"))[0]
        self.assertEqual(box.sh("! pidof bellwetherd bellwether; find /etc/systemd /usr/local -name 'bellw*'"), "")
        count = int(box.sh("wc -l </tmp/tokens"))
        box.sh(f"{INSTALL}; {enable}")
        box.until(f"test $(wc -l </tmp/tokens) -gt {count}")
        tokens = [int(line.split()[-1]) for line in box.sh("cat /tmp/tokens").splitlines()]
        self.assertGreater(tokens[count], tokens[count - 1])  # The votes have stayed.

        self.make_old(box, "/opt/old")
        start = "/opt/old/bellwetherd /etc/bellwether/mesh.toml --node a --state-dir /var/lib/bellwether"
        for wrapper, reason in (("", "nothing was changed, because .*/own.conf starts /opt/old/bellwetherd"),
                                ("/usr/bin/env", "bellwetherd@a.service has started the old /opt/old/bellwetherd")):
            box.sh(f"""printf '[Service]\\nExecStart=\\nExecStart={wrapper} {start} --run-dir /run/bellwether\\n' |
                           install -D -m 644 /proc/self/fd/0 /etc/systemd/system/bellwetherd@a.service.d/own.conf
                       systemctl daemon-reload; systemctl restart bellwetherd@a""")
            refused(reason)
        box.sh("rm -r /etc/systemd/system/bellwetherd@a.service.d; cp /opt/old/bellwether /usr/local/bin")
        refused("a shell finds /usr/local/bin/bellwether")
        own = "/etc/systemd/system/own.service"
        box.sh(f"rm /usr/local/bin/bellwether; echo 'ExecStart=/opt/old/bellwether run -- true' >{own}")
        refused(f"{own} starts /opt/old/bellwether")
        box.sh(f"rm {own}; echo 'priorty = 1' >>/etc/bellwether/mesh.toml")
        refused("(?s)priorty.*keeps running the old version")
        box.sh(f"sed -i /priorty/d /etc/bellwether/mesh.toml; {INSTALL}; cmp {running} /archive/bellwetherd")


if __name__ == "__main__":
    harness.main()
