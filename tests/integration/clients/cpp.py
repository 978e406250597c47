"""Builds programs in C++ against the installed headers, and the libraries of the build."""

import re
from unittest import SkipTest

import harness
from harness import BIN, ROOT, manual


class Compiler:
    def prepare(self, folder):
        harness.need("g++", "cmake")
        self.libraries = [BIN.parent / f"libbellwether_{name}.a" for name in ("client", "protocol")]
        if not all(library.exists() for library in self.libraries):
            raise SkipTest("the libraries of the client are not in the folder above the programs")
        self.work = folder
        harness.run("cmake", f"-DFROM={ROOT}", f"-DTO={self.work}/include", "-P", ROOT / "client/cmake/headers.cmake")

    def compiled(self, name, source):
        (self.work / f"{name}.cpp").write_text(source)
        harness.run("g++", "-std=c++20", "-Wall", "-Werror", "-Iinclude", "-c", f"{name}.cpp", cwd=self.work,
                    timeout=180)
        return f"{name}.o"

    def linked(self, *parts):
        harness.run("g++", *parts, *self.libraries, "-lzmq", cwd=self.work, timeout=180)
        return self.work / "a.out"


class Compiling(Compiler, harness.TestCase):
    def setUp(self):
        self.prepare(self.folder())


def build(folder, sections, rest):
    """A program of the examples in these sections of docs/client.md and that source. Its election is $ELECTION."""
    examples = "".join(manual.blocks("docs/client.md", "cpp", section)[0] for section in sections)
    examples, count = re.subn(r'parse\("\w+"\)', 'parse(std::getenv("ELECTION"))', examples)
    assert count == len(sections), examples
    folder.mkdir()
    compiler = Compiler()
    compiler.prepare(folder)
    return compiler.linked(compiler.compiled("program", examples + rest))
