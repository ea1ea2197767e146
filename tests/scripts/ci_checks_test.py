"""The checks of CI can fail: planted lint errors and planted skips are caught. Run: ci_checks_test.py [CLASS]"""

import contextlib
import io
import json
import os
import runpy
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


class Project(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="lynxdb-checks-")))

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def call(self, *command, check=False):
        environment = {**os.environ, "XDG_CACHE_HOME": f"{self.root}/cache", "CCACHE_DIR": f"{self.root}/ccache"}
        return subprocess.run(command, cwd=self.root, env=environment, capture_output=True, text=True, check=check)


class Skips(Project):
    def report(self, script, expected="", properties=""):
        self.write("CTestTestfile.cmake", f'add_test(fine true)\nadd_test(planted sh -c "{script}")\n'
                   f"set_tests_properties(planted PROPERTIES SKIP_RETURN_CODE 77 {properties})\n")
        self.write("expected", expected)
        self.call("ctest", "--output-junit", "unit.xml")
        result = self.call(ROOT / "scripts/test-report", "--expected-skips", "expected", "unit.xml")
        return result.returncode, (result.stdout + result.stderr).splitlines()[-1]

    def test_every_kind_of_unlisted_skip_fails(self):
        failed = (1, "1 passed, 1 failed, 0 skipped")
        for script in ("exit 1", "exit 77", "echo skipped: no disk", "echo '[  SKIPPED ] A.B (0 ms)'",
                       "echo 'ok 1 - page # SKIP'", "echo '[  PASSED  ] 0 tests.'"):
            self.assertEqual(self.report(script, "planted: no network | offline"), failed, script)
        self.assertEqual(self.report("true", properties="DISABLED TRUE"), failed)

    def test_a_listed_skip_is_not_a_pass(self):
        self.assertEqual(self.report("echo skipped: no disk && exit 77", "planted: no d* | diskless"),
                         (0, "1 passed, 0 failed, 1 skipped"))

    def test_a_listed_skip_needs_a_reason(self):
        code, line = self.report("exit 77", "planted: *")
        self.assertEqual(code, 1)
        self.assertIn("expected:1: missing reason", line)


class Guard(unittest.TestCase):
    def test_growth_and_a_missing_baseline_fail(self):
        sys.path.insert(0, str(ROOT / "bench"))
        judge = runpy.run_path(str(ROOT / "bench/guard"))["judge"]
        for counts, before, passes, finding in [
            ({"a": 104}, {"a": 100}, True, ""),
            ({"a": 110}, {"a": 100}, True, "GREW"),
            ({"a": 121}, {"a": 100}, False, "GREW"),
            ({"a": 100, "b": 1}, {"a": 100}, False, "NO"),
            ({"a": 100}, {}, False, "NO"),
            ({}, {"a": 100}, False, "NOT"),
        ]:
            with contextlib.redirect_stdout(io.StringIO()) as printed:
                verdict = judge(counts, before, 20)
            self.assertEqual((verdict, printed.getvalue().partition(" ")[0]), (passes, finding), counts)


class Lint(Project):
    EXEMPT = "scripts/lint\nscripts/clang-commands\nsrc/old.h\nsrc/platform/base/feature_level.h\n"

    def failing_tools(self, *options):
        result = self.call("scripts/lint", *options)
        self.assertIn("checked ", result.stdout, result.stderr)
        tools = [line.split(":")[0] for line in result.stdout.splitlines() if line.endswith(": FAILED")]
        self.assertEqual(result.returncode, 1 if tools else 0, result.stderr)
        return tools

    def commit(self):
        for words in ("add .", "-c user.name=test -c user.email=test@localhost commit --no-gpg-sign -m change"):
            self.call("git", *words.split(), check=True)
        return self.call("git", "rev-parse", "HEAD", check=True).stdout.strip()

    def record_release(self, commit):
        text = (ROOT / "tests/upgrade/release.py").read_text()
        self.write("tests/upgrade/release.py", text.replace("COMMITS = {", f'COMMITS = {{"{commit}": 1,'))

    def setUp(self):
        super().setUp()
        (self.root / "scripts").mkdir()
        (self.root / "src/platform/base").mkdir(parents=True)
        for name in ("scripts/lint", "scripts/clang-commands", ".clang-tidy", ".clang-format",
                     "src/platform/base/feature_level.h"):
            shutil.copy(ROOT / name, self.root / name)
        self.write("src/old.h", "int   OldName();\n")
        self.write("old.py", "import os\n")
        self.write("scripts/unlinted_files.txt", "# Old.\nold.py\n" + self.EXEMPT)
        self.write("scripts/old_level_files.txt", "")
        command = ("g++ -std=c++23 -Werror -Wno-maybe-uninitialized -fno-gnu-unique -Wa,--noexecstack -Winvalid-pch "
                   "-include build/cmake_pch.hxx -o new.o -c src/new.cc")
        self.write("build/release/compile_commands.json",
                   json.dumps([{"file": f"{self.root}/src/new.cc", "command": command}]))
        self.write(".gitignore", "/cache\n/tests/upgrade\n")
        self.call("git", "init", check=True)
        self.record_release(self.commit())

    def test_only_changes_since_the_release_are_checked_by_default(self):
        self.write("released.sh", "#!/bin/sh\nls $1\n")
        self.write("tests/modified.py", "")
        self.write("tests/removed.py", "pass\n")
        self.record_release(self.commit())
        self.assertEqual(self.failing_tools(), [])
        self.assertEqual(self.failing_tools("--all"), ["shellcheck"])

        (self.root / "tests/removed.py").unlink()
        self.write("src/old.h", "int   StillOld();\n")
        self.write("tests/modified.py", "import os\n")
        self.assertEqual(self.failing_tools(), ["flake8"])
        self.commit()
        self.assertEqual(self.failing_tools(), ["flake8"])
        self.assertEqual(self.failing_tools("--since", "HEAD"), [])

        self.record_release("1" * 40)
        self.assertEqual(self.failing_tools(), ["flake8", "shellcheck"])

    def test_each_tool_checks_new_files_only(self):
        for name, text, tools in [
            ("src/new.cc", '#include "src/old.h"\n', []),
            ("src/new.cc", "int NewName();\n", ["clang-tidy"]),
            ("src/alone.h", "int NewName();\n", ["clang-tidy"]),
            ("src/new.cc", "struct   NewName {};\n", ["clang-format"]),
            ("tests/new.py", "import os\n", ["flake8"]),
            ("tests/new.py", "def untyped(x):\n    return x\n", []),
            ("scripts/new", "#!/usr/bin/env python3\ndef untyped(x):\n    return x\n", ["mypy"]),
            ("scripts/new", "#!/bin/sh\nls $1\n", ["shellcheck"]),
        ]:
            self.write(name, text)
            self.assertEqual(self.failing_tools(), tools, text)
            (self.root / name).unlink()

        (self.root / "old.py").rename(self.root / "moved.py")
        self.assertIn("lists old.py, which is gone", self.call("scripts/lint").stderr)
        self.write("scripts/unlinted_files.txt", "moved.py\n" + self.EXEMPT)
        self.assertEqual(self.failing_tools(), [])

    def test_the_standard_library_is_that_of_the_compiler(self):
        self.write("src/new.cc", "#include <version>\n\nstatic_assert(_GLIBCXX_RELEASE >= 16);\n")
        self.assertEqual(self.failing_tools(), [])

    def test_a_missing_lock_is_found(self):
        self.write("src/new.cc", 'struct [[clang::capability("mutex")]] Mutex {};\n'
                                 "struct Counter {\n  Mutex mutex;\n  int count __attribute__((guarded_by(mutex)));\n"
                                 "  void add() { ++count; }\n};\n")
        self.assertEqual(self.failing_tools(), ["clang-tidy"])
        self.assertIn("requires holding mutex", self.call("scripts/lint").stdout)

    def test_only_listed_files_name_a_level_below_the_floor(self):
        for text, tools in [
            ("level < base::FeatureLevel::kLevel9", ["feature levels"]),
            ("level == FeatureLevel::kFirst", ["feature levels"]),
            ("level < base::FeatureLevel{8}", ["feature levels"]),
            ("static_cast<FeatureLevel>(3)", ["feature levels"]),
            ("using enum base::FeatureLevel;", ["feature levels"]),
            ("level < base::FeatureLevel::kLevel11", []),
            ("base::FeatureLevel{11} > base::kFloorFeatureLevel", []),
        ]:
            self.write("src/old.h", text)
            self.assertEqual(self.failing_tools(), tools, text)

        self.write("scripts/old_level_files.txt", "src/old.h  # A decoder.\n")
        self.assertEqual(self.failing_tools(), ["feature levels"])
        self.write("src/old.h", "FeatureLevel::kKeys")
        self.assertEqual(self.failing_tools(), [])


class PlantedBugs(unittest.TestCase):
    def test_the_patch_still_applies(self):
        """Otherwise the job planted-bugs would fail days later, for another commit."""
        result = subprocess.run(["patch", "--dry-run", "--force", "-p1", "-i", "tests/simulation/planted_bugs.patch"],
                                cwd=ROOT, capture_output=True, text=True, check=False)
        self.assertEqual(result.returncode, 0, f"update planted_bugs.patch:\n{result.stdout}{result.stderr}")


class CMakeProject(Project):
    def configure(self, clone, targets, header="", levels=""):
        shutil.copytree(ROOT / "cmake", self.root / clone / "cmake")
        self.write(f"{clone}/cmake/pch/services.h", f"#pragma once\n{header}\n")
        self.write(f"{clone}/cmake/optimisation.txt", levels)
        self.write(f"{clone}/CMakeLists.txt", f"""
            cmake_minimum_required(VERSION 4.4)
            project(small CXX)
            set(CMAKE_CXX_STANDARD 23)
            set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
            find_package(fmt REQUIRED)
            find_package(simdjson REQUIRED)
            include(cmake/Toolchain.cmake)
            include(cmake/Compile.cmake)
            include(cmake/Optimisation.cmake)
            include(cmake/Units.cmake)
            link_libraries(lynxdb_options)
            {targets}
            lynxdb_form_units()
            """)
        return self.call("cmake", "-GNinja", "-S", clone, "-B", f"{clone}/build", "-DCMAKE_CXX_COMPILER=g++",
                         "-DCMAKE_UNITY_BUILD=ON", "-DCMAKE_BUILD_TYPE=Release")


class Optimisation(CMakeProject):
    def test_the_longest_path_sets_the_level_and_optimised_inline_functions_win(self):
        # Only the optimiser can see that the variable is constant.
        probe = "{ int one = 1; return __builtin_constant_p(one); }"
        self.write("p/src/hot.cc", f"int hot() {probe}\nint (*from_hot)() = shared;\n")
        self.write("p/src/cold.cc", f"int cold() {probe}\nint from_cold() {{ return shared(); }}\n")
        self.write("p/main.cc", "int hot(), cold(), from_cold();\n"
                                "int main() { return from_cold() + 10 * cold() + 100 * hot(); }\n")
        configured = self.configure("p", """
            add_library(lower STATIC src/hot.cc)
            lynxdb_compile_as(lower plain)
            add_library(upper STATIC src/cold.cc)
            target_link_libraries(upper PUBLIC lower)
            lynxdb_compile_as(upper plain)
            add_executable(small main.cc)
            target_link_libraries(small PRIVATE upper)
            lynxdb_link_optimised_first(small)
            """, header=f"inline int shared() {probe}", levels="speed src/hot.cc\nnone src\n")
        self.assertEqual(configured.returncode, 0, configured.stderr)
        self.call("ninja", "-C", "p/build", check=True)
        self.assertEqual(self.call("p/build/small").returncode, 101)

    def test_a_wrong_row_stops_the_build(self):
        for clone, row, message in (("a", "speed gone.cc", "gone.cc does not exist"), ("b", "fast cmake", "expected")):
            configured = self.configure(clone, "", levels=row)
            self.assertNotEqual(configured.returncode, 0)
            self.assertIn(message, " ".join(configured.stderr.split()))


class CompilerCache(CMakeProject):
    def build(self, clone, number):
        """Returns the built program's exit code and the number of cache misses."""
        self.write(f"{clone}/a.cc", "int number() { return kNumber; }\n")
        self.write(f"{clone}/b.cc", "int number();\nint main() { return number(); }\n")
        configured = self.configure(clone, "add_executable(small a.cc b.cc)\nlynxdb_compile_as(small plain)",
                                    header=f"constexpr int kNumber = {number};")
        self.assertEqual(configured.returncode, 0, configured.stderr)
        self.call("ccache", "--zero-stats", check=True)
        self.call("ninja", "-C", f"{clone}/build", check=True)
        counters = dict(line.split() for line in self.call("ccache", "--print-stats").stdout.splitlines())
        return self.call(f"{clone}/build/small").returncode, int(counters["cache_miss"])

    def test_another_clone_compiles_only_what_differs(self):
        code, misses = self.build("first", 3)
        self.assertEqual(code, 3)
        self.assertGreater(misses, 0)
        shutil.rmtree(self.root / "first")
        self.assertEqual(self.build("elsewhere/second clone", 3), (3, 0))
        self.assertEqual(self.build("third", 4), (4, misses))


if __name__ == "__main__":
    unittest.main()
