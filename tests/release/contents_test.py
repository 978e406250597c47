"""What the archives contain, and how their programs are linked. See run.sh."""

import re
from pathlib import Path

import harness
from harness.older_kernel import AFTER_5_3

PROGRAMS = ["bellwether", "bellwetherd", "bellwether-observe"]
# For each library that may be linked in, its line in VERSIONS.
PACKAGES = {"libc": "libc6-dev", "libm": "libc6-dev", "libmvec": "libc6-dev", "libgcc": "gcc", "libgcc_eh": "gcc",
            "libstdc++": "gcc", "libzmq": "zeromq3", "libsodium": "libsodium-dev", "libsqlite3": "libsqlite3-dev",
            "libmicrohttpd": "libmicrohttpd", "libfmt": "fmtlib", "libspdlog": "spdlog"}


class _Contents(harness.TestCase):
    def setUp(self):
        self.files = harness.BIN.with_name(self.ARCH)
        self.work = harness.ROOT / f"build/static-{self.ARCH}"

    def tool(self, name, *words):
        return harness.run(f"{self.CPU}-linux-gnu-{name}", *words).out

    def code_of(self, function):
        """In the daemon."""
        listing = self.tool("objdump", f"--disassemble={function}", self.work / "programs/bin/bellwetherd")
        self.assertIn(f"<{function}>:", listing)
        return listing

    def test_the_sums_fit(self):
        said = harness.run("sha256sum", "--check", "SHA256SUMS", cwd=harness.ROOT / "build/archives").out
        self.assertIn(f"linux-{self.ARCH}.tar.gz: OK", said)

    def test_the_programs_are_static_and_position_independent_with_full_relro(self):
        for program in PROGRAMS:
            headers = self.tool("readelf", "--wide", "--program-headers", "--dynamic", self.files / program)
            self.assertNotRegex(headers, "INTERP|NEEDED|TEXTREL| RWE ")
            for wanted in "GNU_RELRO", "GNU_STACK.* RW ", "Flags: NOW PIE":
                self.assertRegex(headers, wanted)

    def test_all_that_is_compiled_here_has_the_stack_protector_and_is_fortified(self):
        libraries = self.work / f"sysroot/usr/lib/{self.CPU}-linux-gnu"
        for file in libraries / "libzmq.a", libraries / "libmicrohttpd.a", self.work / "programs/libbellwether_node.a":
            calls = self.tool("nm", "--undefined-only", file)
            self.assertIn("__stack_chk_fail", calls, file)
            self.assertRegex(calls, r"(?m)__\w+_chk$", file)

    def test_libzmq_calls_the_three_functions_that_the_daemon_replaces(self):
        for caller, name, replacement in (("_ZN3zmq8tcp_readEiPvm", "recv", "receive_watched"),
                                          ("_ZN3zmq14tcp_listener_t6acceptEv", "accept4", "accept_limited"),
                                          ("_ZN3zmq14ipc_listener_t6acceptEv", "accept4", "accept_limited"),
                                          ("_ZN3zmq20stream_engine_base_tD1Ev", "close", "forget_reads")):
            self.assertIn(f"<{name}>", self.code_of(caller))
            self.assertIn(replacement, self.code_of(name))

    def test_libzmq_has_the_features_that_a_cross_build_cannot_find(self):
        found = (self.work / "libraries/zeromq3-build/platform.hpp").read_text()
        for feature in "HAVE_SOCK_CLOEXEC", "HAVE_EVENTFD_CLOEXEC", "HAVE_TCP_KEEPIDLE", "HAVE_CURVE", "USE_LIBSODIUM":
            self.assertIn(f"#define ZMQ_{feature}", found)

    def test_each_library_is_from_debians_archive_and_has_a_version_and_a_notice(self):
        versions = dict(map(str.split, (self.files / "VERSIONS").read_text().splitlines()))
        for package in versions:
            self.assertTrue((self.files / "licences" / package).read_text())
        for program in PROGRAMS:
            linked = set(re.findall(r"(?m)^(/\S+\.a)\(", (self.work / f"programs/{program}.map").read_text()))
            self.assertTrue(linked)
            for file in map(Path, linked):
                package = PACKAGES[re.sub(r"-[\d.]+$", "", file.stem)]
                self.assertIn(package, versions)
                self.assertTrue(package == "gcc" or file.is_relative_to(self.work / "sysroot"), file)

    def test_the_programs_do_not_name_the_directory_of_the_build(self):
        for program in PROGRAMS:
            self.assertFalse(bytes(harness.ROOT) + b"/" in (self.files / program).read_bytes(), program)


class Amd64(_Contents):
    ARCH, CPU = "amd64", "x86_64"

    def test_the_system_calls_after_linux_5_3_are_those_that_the_docs_name(self):
        # The number of a call is loaded just before the instruction, or before a call of syscall().
        loads = (r"mov +\$0x(\w+),%eax\n(?:(?!.*%eax).+\n){0,8}?.*\tsyscall *\n",
                 r"mov +\$0x(\w+),%edi\n(?:(?!.*%edi).+\n){0,8}?.*<syscall>\n")
        numbers = set()
        for program in PROGRAMS:
            code = self.tool("objdump", "--disassemble", "--no-show-raw-insn", self.work / "programs/bin" / program)
            numbers |= {int(number, 16) for load in loads for number in re.findall(load, code)}
        close_range, faccessat2 = 436, 439
        self.assertEqual({number for number in numbers if number >= AFTER_5_3}, {close_range, faccessat2})


class Arm64(_Contents):
    ARCH, CPU = "arm64", "aarch64"


if __name__ == "__main__":
    harness.main()
