"""What CMake and the README's commands say on a host that lacks something. `.ci/run debian13` has the build itself."""

import harness
from harness import ROOT, run
from harness.places import environment


class UnfitHosts(harness.TestCase):
    def configure(self, *options, status):
        said = run("cmake", "-S", ROOT, "-B", self.folder(), *options, status=status, timeout=600).text
        return " ".join(said.split())

    def test_one_message_names_each_missing_library_with_its_packages(self):
        said = self.configure(*(f"-DCMAKE_DISABLE_FIND_PACKAGE_{name}=ON" for name in ("CLI11", "cppzmq")), status=1)
        self.assertIn("lacks CLI11, libzmq with cppzmq. Debian, Ubuntu: sudo apt install libcli11-dev libzmq3-dev "
                      "cppzmq-dev Fedora: sudo dnf install cli11-devel zeromq-devel cppzmq-devel", said)

    def test_the_programs_need_no_googletest(self):
        self.assertIn("libgtest-dev", self.configure("-DCMAKE_DISABLE_FIND_PACKAGE_GTest=ON", status=0))

    def test_a_compiler_that_is_too_old_is_refused_in_one_line(self):
        harness.need("clang++-22")
        old = self.folder() / "clang++"
        run("install", "/dev/stdin", old, input='#!/bin/sh\nexec clang++-22 -w -D__clang_major__=13 "$@"')
        said = run("cmake", "-S", ROOT, "-B", self.folder(), f"-DCMAKE_CXX_COMPILER={old}", status=1, timeout=600).err
        self.assertRegex(said, "needs at least gcc .* or clang 22, and .* is 13.*set CXX")

    def test_another_system_is_named_first(self):
        self.assertRegex(self.configure("-DCMAKE_SYSTEM_NAME=Darwin", status=1), "needs Linux .* is for Darwin")
        programs = self.folder()
        run("install", "/dev/stdin", programs / "uname", input="#!/bin/sh\necho Darwin")
        for script in "tools/demo.sh", "tools/test.sh":
            self.assertRegex(run(ROOT / script, env=environment(programs), status=1).text, "^bellwether needs Linux")


if __name__ == "__main__":
    harness.main()
