"""Builds programs in C++ against the installed headers, and the libraries of the build."""

import harness
from harness import BIN, ROOT


class Compiling(harness.TestCase):
    def setUp(self):
        harness.need("g++", "cmake")
        self.libraries = [BIN.parent / f"libbellwether_{name}.a" for name in ("client", "protocol")]
        if not all(library.exists() for library in self.libraries):
            self.skipTest("the libraries of the client are not in the folder above the programs")
        self.work = self.folder()
        harness.run("cmake", f"-DFROM={ROOT}", f"-DTO={self.work}/include", "-P", ROOT / "client/cmake/headers.cmake")

    def compiled(self, name, source):
        (self.work / f"{name}.cpp").write_text(source)
        harness.run("g++", "-std=c++20", "-Wall", "-Werror", "-Iinclude", "-c", f"{name}.cpp", cwd=self.work,
                    timeout=180)
        return f"{name}.o"

    def linked(self, *parts):
        harness.run("g++", *parts, *self.libraries, "-lzmq", cwd=self.work, timeout=180)
        return self.work / "a.out"
