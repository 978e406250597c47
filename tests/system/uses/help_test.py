"""--help and what is made of it. These tests are among the uses, so that they meet the CLI11 of each host."""

import functools
import gzip
import re

import harness
from harness import BIN, ROOT, run


@functools.cache
def helps():
    """The help of each program and subcommand."""
    commands, texts = ["bellwetherd", "bellwether-observe", "bellwether"], {}
    for command in commands:
        texts[command] = run(*command.split(), "--help").out
        commands += [f"{command} {name}" for name in subcommands_in(texts[command])]
    assert "bellwether member add" in texts, commands
    return texts


def subcommands_in(text):
    return re.findall(r"(?m)^  ([a-z-]+) ", "".join(re.findall(r"(?im)^subcommands.*:\n((?:.+\n)+)", text)))


def completions(command, word):
    script = """source packaging/completion.bash; COMP_WORDS=("$@") COMP_CWORD=$(($# - 1))
                _bellwether; echo "${COMPREPLY[*]}" """
    return run("bash", "-c", script, "bash", *command.split(), word, cwd=ROOT).out.split()


class Help(harness.TestCase):
    def test_each_example_can_be_pasted_into_a_shell(self):
        examples = [example for text in helps().values()
                    for example in re.findall(r"(?m)^Examples?:((?:.*\n)(?:.+\n)*)", text)]
        self.assertGreater(len(examples), 20)
        for example in examples:
            with self.subTest(example):
                run("bash", "-n", input=example)
                self.assertNotRegex(example.replace("\\\n", ""), r"(?m)^ *-")
                self.assertNotRegex(example, r"\s#", "an interactive zsh knows no comments")

    def test_the_completion_offers_each_subcommand_and_option(self):
        for command, text in helps().items():
            if command.split()[0] == "bellwether":
                with self.subTest(command):
                    options = re.findall(r"(?m)^ {2,12}(?:-\w, *)?(--[a-z-]+)", text.partition("\nExample")[0])
                    self.assertIn("--help", options)
                    self.assertEqual(completions(command, "--"), options)
                    self.assertEqual(completions(command, ""), subcommands_in(text))

    def test_the_usage_line_follows_the_summary_as_the_man_pages_need(self):
        for command, text in helps().items():
            self.assertRegex(text, rf"\A(.+\n)+Usage: {command} ")

    def test_it_has_no_marks_of_the_parser(self):
        marks = r"REQUIRED|Excludes:|Needs:|Env:|(?m:^  --\S+ [A-Z]+(:|=[a-z0-9]))"
        for command, text in helps().items():
            self.assertNotRegex(text, marks, command)

    def test_a_call_fails_without_what_the_usage_line_and_the_options_require(self):
        for command, text in helps().items():
            usage = re.search(rf"Usage: {command} (.*)", text)[1]
            is_required = bool(re.sub(r"\[.*?\]", "", usage).strip()) or "(required" in text
            if is_required:
                self.assertRegex(run(*command.split(), status=None).err, "required|comes after --", command)


class ManPages(harness.TestCase):
    def shown(self, page):
        shown = run("groff", "-man", "-ww", "-Tascii", "-P-cbou", "-rLL=2000n",
                    input=gzip.decompress(page.read_bytes()).decode())
        self.assertEqual(shown.err, "", page)
        return shown.out

    def test_each_has_the_whole_help_and_the_main_ones_have_the_tables_of_the_manual(self):
        harness.need("groff")
        folder = self.folder()
        run(ROOT / "packaging/man_pages.sh", BIN, "1.2.3", folder, timeout=300)
        pages = {page.name.partition(".")[0]: self.shown(page) for page in folder.glob("man[18]/*")}
        for command, text in helps().items():
            page = " ".join(pages[command.replace(" ", "-")].split())
            self.assertIn("EXIT STATUS", page, command)
            for option in re.findall(r"(?m)^  (--[a-z-]+)", text):
                self.assertRegex(pages[command.replace(" ", "-")], rf"(?ms)^OPTIONS$.*^ +{option}\b")
            for row in re.findall(r"(?m)^.{29} (\S.*)", "".join(re.findall(r"(?m)^  .*\n", text))):
                self.assertIn(" ".join(row.replace("`", "").split()), page, command)
        manual = (ROOT / "docs/programs.md").read_text()
        for program in "bellwether", "bellwetherd":
            for section, heading in (("EXIT STATUS", f"Exit status of `{program}`"), ("FILES", "Files"),
                                     ("ENVIRONMENT", f"Environment of `{program}`"), ("FILES", "Where the manual is")):
                shown = re.search(rf"(?ms)^{section}\n(.*?)^\S", pages[program])[1]
                rows = re.findall(r"(?m)^\| (.*?) \|", manual.split(f"# {heading}\n")[1].split("\n#")[0])[1:]
                self.assertGreater(len(rows), 2)
                for name in rows:
                    self.assertRegex(shown, rf"(?m)^ +{re.escape(name.replace('`', ''))}\s")
        self.assertRegex(pages["bellwetherd"], r"(?s)\nSIGNALS\n.*SIGHUP")


if __name__ == "__main__":
    harness.main()
