"""A mesh that has grown old under the last release."""

import harness
from harness import until
from harness.age import JOBS, PAST_RUNS, make_old, use_names
from harness.places import RELEASES


class OldMesh(harness.TestCase):
    def test_it_is_upgraded_loses_a_disk_and_gets_a_new_voter(self):
        a, b, c = mesh = self.mesh(start=False, synced=False)
        a.bin = b.bin = c.bin = harness.release(RELEASES[-1])
        mesh.boot()
        tokens = make_old(mesh)
        service = mesh.job("indexer").run_on(a, b)
        fresh = (f"new-{number}" for number in range(10_000))

        def names_go_and_come_again(forgetting, asking):
            def has_made_room():
                use_names(asking, [next(fresh)])
                return len(forgetting.status()["elections"]) < 150

            until(has_made_room, f"{forgetting} has forgotten most names", pause=1)
            again = use_names(asking, list(tokens))
            self.assertEqual([name for name in tokens if again[name] <= tokens[name]], [], "UNSAFE: tokens fell")
            tokens.update(again)
            service.working()

        def has_the_past(node):
            runs = [run for run in node.control("runs", election=JOBS[0])["runs"] if run["result"] == "succeeded"]
            changes = {change["election"] for change in node.control("history")["changes"]}
            return len(runs) == PAST_RUNS and changes >= {*JOBS, "indexer"}

        for node, asking in (c, c), (b, a), (a, b):  # New and old nodes each ask for names that others have forgotten.
            node.bin = harness.BIN
            node.restart()
            node.until_ready()
            names_go_and_come_again(node, asking)

        c.kill()
        c.wipe()
        c.start()
        mesh.until_linked()
        four = mesh.file("a b c d")
        mesh.start("d", file=four)
        mesh.reload(four, "a b c")
        mesh.until_voters("a b c d")
        mesh.until_linked()
        for node in c, mesh["d"]:
            until(lambda: has_the_past(node), f"{node} has the past of the mesh", pause=1)
            names_go_and_come_again(a, node)


if __name__ == "__main__":
    harness.main()
