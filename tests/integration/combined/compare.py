"""Plays the table with the packages of this checkout and of the last release, and fails if a cell has become worse.

Both meet the daemons of BELLWETHER_BIN. BELLWETHER_CELLS chooses some cells by a regular expression. Of C++, only this
checkout plays.
"""

import harness
from integration.combined import judge, table
from integration.combined.ends import play_table
from integration.combined.scene import Programs


class Comparison(harness.TestCase):
    def play(self, release):
        cells = [cell for cell in table.chosen(table.CELLS) if not release or cell.way != "Cpp"]
        verdicts = play_table(self, Programs(self.folder(), release), cells)
        print(f"\nThe packages of {release or 'this checkout'}:\n{judge.as_text(verdicts)}", flush=True)
        return verdicts

    def test_no_cell_is_worse_than_in_the_last_release(self):
        verdicts, of_release = self.play(None), self.play(harness.places.RELEASES[-1])
        if complaints := [*judge.against_release(verdicts, of_release, table.LIMITS, table.UPGRADE_STEPS),
                          *judge.against_limits(verdicts, table.LIMITS)]:
            self.fail("\n".join(["", *complaints]))


if __name__ == "__main__":
    harness.main()
