"""Builds programs in C++ against the installed headers, and the libraries of the build."""

from unittest import SkipTest

import harness
from harness import ROOT, manual
from harness.places import LIBRARIES


class Compiler:
    def prepare(self, folder):
        harness.need("g++", "cmake")
        self.libraries = [LIBRARIES / f"libbellwether_{name}.a" for name in ("client", "protocol")]
        if not all(library.exists() for library in self.libraries):
            raise SkipTest("the libraries of the client are not in the folder above BELLWETHER_BIN")
        self.work = folder
        harness.run("cmake", f"-DFROM={ROOT}", f"-DTO={self.work}/include", "-P", ROOT / "client/cmake/headers.cmake")

    def compiled(self, name, source):
        (self.work / f"{name}.cpp").write_text(source)
        harness.run("g++", "-std=c++23", "-Wall", "-Werror", "-Iinclude", "-c", f"{name}.cpp", cwd=self.work,
                    timeout=180)
        return f"{name}.o"

    def linked(self, *parts):
        harness.run("g++", *parts, *self.libraries, "-lzmq", cwd=self.work, timeout=180)
        return self.work / "a.out"


class Compiling(Compiler, harness.TestCase):
    def setUp(self):
        self.prepare(self.folder())


def build(folder, source):
    folder.mkdir()
    compiler = Compiler()
    compiler.prepare(folder)
    return compiler.linked(compiler.compiled("program", source))


def printed(section):
    """The whole program of one of the four calls in docs/client.md."""
    service, = manual.blocks("docs/client.md", "cpp", "A service")
    if section == "A service":
        return service
    call, = manual.blocks("docs/client.md", "cpp", section)
    return "#include <syncstream>\n" + service.partition("    bellwether::lead(")[0] + call + "}"
