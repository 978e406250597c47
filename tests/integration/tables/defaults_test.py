"""Programs that set no option meet each end, on voters and on workers. The folder ../defaults/ has the table.

The cells of an end run side by side. BELLWETHER_CELLS chooses some by a regular expression, such as `Go_.*_stall`.
"""

import harness
from integration.combined import judge
from integration.combined.table import chosen
from integration.defaults import table
from integration.defaults.ends import play_table
from integration.defaults.scene import FAULTS, Programs


class Table(harness.TestCase):
    def test_each_cell_is_right_or_has_a_limit_that_the_manual_states(self):
        verdicts = play_table(self, Programs(self.folder()), chosen(table.CELLS))
        for kind in table.KINDS:
            print(f"\nOn a {kind}:\n" + judge.as_text({cell: verdicts[cell] for cell in verdicts if cell.kind == kind}))
        if complaints := list(judge.against_limits(verdicts, table.LIMITS, FAULTS)):
            self.fail("\n".join(["", *complaints]))


class Sentences(harness.TestCase):
    def test_each_stands_on_its_page_and_names_cells_and_faults(self):
        for sentence in table.LIMITS:
            with self.subTest(sentence.text):
                sentence.check(table.CELLS, FAULTS)


if __name__ == "__main__":
    harness.main()
