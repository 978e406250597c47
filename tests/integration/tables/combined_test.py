"""Programs that combine calls meet each planned end. The folder ../combined/ has the table.

The cells of an end run side by side. BELLWETHER_CELLS chooses some by a regular expression, such as `Go_.*_drain`.
"""

import harness
from integration.combined import judge, table
from integration.combined.ends import play_table
from integration.combined.judge import Verdict
from integration.combined.scene import Programs
from integration.combined.table import Cell, Sentence


class Table(harness.TestCase):
    def test_each_cell_is_right_or_has_a_limit_that_the_manual_states(self):
        verdicts = play_table(self, Programs(self.folder()), table.chosen(table.CELLS))
        print("\n" + judge.as_text(verdicts))
        if complaints := list(judge.against_limits(verdicts, table.LIMITS)):
            self.fail("\n".join(["", *complaints]))


class Sentences(harness.TestCase):
    def test_each_stands_on_its_page_and_names_cells_and_faults(self):
        for sentence in table.LIMITS + table.UPGRADE_STEPS:
            with self.subTest(sentence.text):
                sentence.check(table.CELLS, judge.FAULTS)
        self.assertLessEqual({step.page for step in table.UPGRADE_STEPS}, {"CHANGELOG.md"})

    def test_none_excuses_a_step_beside_the_next_holder(self):
        for sentence in table.LIMITS + table.UPGRADE_STEPS:
            self.assertNotIn("beside", sentence.faults + sentence.sometimes)

    def test_a_fault_needs_a_limit_and_a_new_fault_also_needs_an_upgrade_step(self):
        cell = Cell("Go", "service", "drain")
        right, slow, stalled = {cell: Verdict({})}, {cell: Verdict({"gap": "6 s"})}, {cell: Verdict({}, {"gap"})}
        stated, of_others = [Sentence("Go_.*", "gap", "", "")], [Sentence("Java_.*", "gap", "", "")]
        for complaints, expected in (
            (judge.against_limits(slow, of_others), "is not right"),
            (judge.against_limits(slow, stated), "^$"),
            (judge.against_limits(right, stated), "no longer has a limit"),
            (judge.against_limits(stalled, stated), "^$"),
            (judge.against_release(slow, right, stated, of_others), "is worse"),
            (judge.against_release(slow, right, stated, stated), "^$"),
            (judge.against_release(slow, slow, [], []), "^$"),
            (judge.against_release(right, slow, [], []), "^$"),
        ):
            self.assertRegex("".join(complaints), expected)


if __name__ == "__main__":
    harness.main()
