"""A program that uses the public names of a release still compiles, but for the breaks that the manual lists."""

import re

import harness
from harness import ROOT, run
from harness.places import RELEASES
from integration.public_names import broken, uses_of_c, uses_of_cpp

# Regular expressions for uses without their namespace, by the last release that allowed them. The page must name each.
LISTED = {
    "2b569dc": r"visit FromNode|Voter::judge|Liveness::hear_request|Recovery::be_refused|(OtherNode|NodeState)\W.*",
    "903320c": r"&Session::ended|visit Event|Circumstances\{\}",
    "46381d2": r"ElectionState\W.*",
    "d66b8d2": r"visit Message",
    "b5445a6e": r"",
}
LAST_WHOLE = "b5445a6e"  # 0.5.0, the last release that promises the names of the daemon's headers, too.
NAMESPACES = re.compile(r"bellwether::(client|protocol)::(session::)?")
WITH_OTHER_PATHS = "70c10ed"  # The first build of 0.1.0.
C_HEADER = "#include <bellwether.h>\n"


def install_headers(source, include):
    run("cmake", f"-DFROM={source}", f"-DTO={include}", "-P", source / "client/cmake/headers.cmake")
    return include


def promised_headers(release, include):
    """A line that includes each. Those of client/ include all others that are meant for users."""
    order = list(LISTED)
    is_whole = release in order[:order.index(LAST_WHOLE) + 1]
    paths = include.glob("bellwether/**/*.hpp" if is_whole else "bellwether/client/*.hpp")
    return {f"#include <{path.relative_to(include)}>\n" for path in paths}


def promised_uses(release, include):
    found = uses_of_cpp("".join(sorted(promised_headers(release, include))), include)
    return {use for use in found if not is_listed(use, release)}


def is_listed(use, release):
    """A break excuses only the releases before it."""
    order = list(LISTED)
    later = order[order.index(release):] if release in order else []
    return any(re.fullmatch(LISTED[each], NAMESPACES.sub("", use.name)) for each in later)


def assert_names_compile(test, releases):
    uses, includes = set(), {C_HEADER}
    for release in releases:
        old = test.folder()
        run("git", "archive", "-o", old / "tar", release, "client", "protocol", cwd=ROOT)
        run("tar", "-xf", "tar", cwd=old)
        include = install_headers(old, old / "include")
        found = promised_uses(release, include) | set(uses_of_c(C_HEADER, include))
        test.assertLessEqual({"bellwether::client::Guard::may_act", "bw_event::token"}, {use.name for use in found})
        uses |= found
        includes |= promised_headers(release, include)
    include = install_headers(ROOT, test.folder() / "include")
    errors = broken(sorted(uses), "".join(sorted(includes)), include)
    test.assertFalse(errors, "".join(f"\n{name}: {error}" for name, error in errors.items()))


class Headers(harness.TestCase):
    def setUp(self):
        harness.need("clang++-16", "cmake", "git")

    def test_the_names_of_each_release_compile(self):
        assert_names_compile(self, set(RELEASES) - {WITH_OTHER_PATHS})

    def test_the_page_names_each_break(self):
        page = (ROOT / "docs/older-versions.md").read_text()
        table, = re.findall(r"(?s)\| what no longer compiles \|.*?\n\n", page)
        for name in re.findall(r"[A-Z][\w:]+", " ".join(LISTED.values())):
            self.assertIn(name, table)

    def test_the_page_of_the_client_names_the_headers_that_its_own_reach(self):
        installed = install_headers(ROOT, self.folder().resolve() / "include") / "bellwether"
        paths = list(installed.glob("client/*.hpp"))
        for path in paths:
            included = re.findall(r'#include "(.*)"', path.read_text())
            paths += {(path.parent / name).resolve() for name in included} - set(paths)
        reached = [str(path.relative_to(installed)) for path in paths]
        page = (ROOT / "docs/client.md").read_text()
        rows = re.findall(r"(?m)^\| `(\w+/)` \| (.*)", page)
        self.assertCountEqual([f"{folder}{name}" for folder, row in rows for name in re.findall(r"`(.*?)`", row)],
                              reached)
        self.assertIn(f"These {len(reached)} headers", page)

    def test_the_headers_of_the_daemon_keep_the_names_of_0_5_0_and_promise_no_later_ones(self):
        def installed(*ages):
            """Each header declares one name for each of these ages."""
            include = self.folder()
            for name in "client/session", "protocol/types", "protocol/election":
                path = include / f"bellwether/{name}.hpp"
                path.parent.mkdir(parents=True, exist_ok=True)
                lines = ["#pragma once", *['#include "../protocol/types.hpp"'] * (name == "client/session"),
                         *(f"namespace bellwether {{ struct {age}_{path.stem}; }}" for age in ages)]
                path.write_text("\n".join(lines))
            return include

        first, later = installed("old"), installed("old", "new")
        uses = sorted(promised_uses(LAST_WHOLE, first) | promised_uses("a later release", later))
        includes = "".join(promised_headers(LAST_WHOLE, first))
        self.assertEqual(broken(uses, includes, later), {})
        self.assertCountEqual([name.removeprefix("bellwether::") for name in broken(uses, includes, installed())],
                              ["old_session", "old_types", "old_election", "new_session", "new_types"])

    def test_each_kind_of_break_is_noticed(self):
        old = """#include <variant>
            #include <vector>
            namespace bellwether {
            struct Hidden;
            enum class Colour { red, green };
            struct Point { int x; char* name; };
            using Shape = std::variant<int, Point>;
            template <class T> struct Box {};
            class Pen { public: explicit Pen(int); void lift(); int draw(Point, int = 0); int width() const;
                        Point tip(); std::vector<Hidden> parts(); private: int ink; };
            }"""
        changes = {"green": "blue", "int x;": "long x; int y;", "Point>": "Point, char>", "Box": "Case",
                   "Pen(int)": "Pen()", "void lift();": "void lift(); void lift(int);", " = 0": "", " const": "",
                   "Point tip": "Colour tip", "ink": "paint"}
        folder = self.folder()
        (folder / "pen.hpp").write_text(old)
        uses = uses_of_cpp("#include <pen.hpp>", folder)
        self.assertEqual(broken(uses, "#include <pen.hpp>", folder), {})
        (folder / "pen.hpp").write_text(re.sub("|".join(map(re.escape, changes)), lambda at: changes[at[0]], old))
        self.assertCountEqual([name.replace("bellwether::", "") for name in broken(uses, "#include <pen.hpp>", folder)],
                              ["Colour::green", "Point::x", "Point{}", "visit Shape", "Box", "Pen::Pen", "&Pen::lift",
                               "Pen::draw", "Pen::width", "Pen::tip"])

    def test_a_constant_of_c_keeps_its_number(self):
        folder, include = self.folder(), "#include <pen.h>"
        header = 'extern "C" { typedef enum { BW_RED = -2, BW_GREEN, %s BW_BLUE, BW_BLACK = 7 } bw_colour; }'
        (folder / "pen.h").write_text(header % "")
        uses = uses_of_c(include, folder)
        (folder / "pen.h").write_text(header % "BW_NEW,")
        self.assertEqual(list(broken(uses, include, folder)), ["bw_colour::BW_BLUE"])


if __name__ == "__main__":
    harness.main()
