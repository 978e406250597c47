import unittest

import bellwether
from bellwether.testing import FakeNode


class WatchTest(unittest.TestCase):
    def setUp(self):
        self.node = FakeNode()
        self.addCleanup(self.node.__exit__)

    def test_tells_which_node_leads(self):
        self.assertIsNone(bellwether.leader("jobs", run_dir=self.node.run_dir).leader)
        self.node.announce("bravo", token=7, metadata={"api": "http://bravo"})
        known = bellwether.leader("jobs", run_dir=self.node.run_dir)
        self.assertEqual((known.leader, known.token, known.is_leader), ("bravo", 7, False))
        self.assertEqual(known.metadata["api"], "http://bravo")

    def test_an_empty_name_is_an_error(self):
        with self.assertRaisesRegex(bellwether.Error, "1 to 64"):
            bellwether.leader("", run_dir=self.node.run_dir)

    def test_without_a_daemon_the_question_is_an_error(self):
        self.node.vanish()
        with self.assertRaisesRegex(bellwether.Error, "start bellwetherd"):
            bellwether.leader("jobs", run_dir=self.node.run_dir)

    def test_yields_each_change_and_survives_a_restart(self):
        self.node.announce("alpha", token=1)
        changes = bellwether.watch("jobs", run_dir=self.node.run_dir)
        self.assertEqual(next(changes).leader, "alpha")
        self.node.announce("alpha", token=1)
        self.node.announce("bravo", token=2)
        self.assertEqual(next(changes).leader, "bravo")
        self.node.vanish()
        self.assertEqual(next(changes).reason, "unknown")
        self.node.appear()
        self.assertEqual(next(changes).leader, "bravo")


if __name__ == "__main__":
    unittest.main()
