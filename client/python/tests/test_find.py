import os
import tempfile
import unittest
from pathlib import Path
from unittest import mock

import bellwether
from bellwether import _node
from bellwether.testing import FakeNode


class FindTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.base = Path(folder.name, "base")
        self.meshes = Path(folder.name, "meshes")
        for patch in (mock.patch.object(_node, "_default_bases", lambda: [self.base]),
                      mock.patch.object(_node, "MESHES", self.meshes),
                      mock.patch.object(_node, "DEV", Path(folder.name, "dev")),
                      mock.patch.dict(os.environ)):
            patch.start()
            self.addCleanup(patch.stop)
        os.environ.pop("BELLWETHER_RUN_DIR", None)

    def node(self, place):
        """A fake node whose run directory is there."""
        node = FakeNode()
        self.addCleanup(node.__exit__)
        place.mkdir(parents=True)
        os.rename(node.run_dir / "http.sock", place / "http.sock")
        return node

    def test_takes_the_only_node_of_the_default_folders(self):
        self.node(self.base / "demo" / "a")
        self.assertEqual(_node.find(None), self.base / "demo" / "a" / "http.sock")

    def test_takes_a_node_of_a_test_mesh_if_there_is_no_other(self):
        self.node(self.meshes / "mesh" / "run" / "demo" / "a")
        self.assertEqual(_node.find(None).parent.name, "a")
        self.node(self.base / "demo" / "b")
        self.assertEqual(_node.find(None).parent.name, "b")

    def test_names_the_nodes_if_there_are_several(self):
        self.node(self.base / "demo" / "a")
        second = self.node(self.base / "demo" / "b")
        with self.assertRaisesRegex(bellwether.Error, "demo/a, demo/b; choose one"):
            _node.find(None)
        second.vanish()
        self.assertEqual(_node.find(None).parent.name, "a", "a dead node does not count")

    def test_takes_the_folder_that_is_named(self):
        self.node(self.base / "demo" / "a")
        self.node(self.base / "demo" / "b")
        os.environ["BELLWETHER_RUN_DIR"] = str(self.base / "demo" / "b")
        self.assertEqual(_node.find(None).parent.name, "b")
        self.assertEqual(_node.find(self.base / "demo" / "a").parent.name, "a")

    def test_says_where_it_has_looked(self):
        with self.assertRaisesRegex(FileNotFoundError, f"at or below {self.base}: start bellwetherd"):
            _node.find(None)


if __name__ == "__main__":
    unittest.main()
