"""--help and what is made of it. These tests are among the uses, so that they meet the CLI11 of each host."""

import functools
import re

import harness
from harness import ROOT, run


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


if __name__ == "__main__":
    harness.main()
