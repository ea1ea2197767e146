"""The checks of CI can fail: planted lint errors and planted skips are caught. Run: ci_checks_test.py [CLASS]"""

import json
import os
import shutil
import subprocess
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


class TimeLimit(Project):
    def run_tests(self, sanitized_script):
        """scripts/test --all with a clock that leaves the sanitizers 5 s, and a test there that takes longer."""
        for name in ("scripts/test", "scripts/test-report", "scripts/common.sh", "tests/expected_skips.txt"):
            self.write(name, (ROOT / name).read_text())
            (self.root / name).chmod(0o755)
        with (self.root / "scripts/common.sh").open("a") as common:
            common.write('build_preset() { true; }\nrun_ninja() { true; }\n'
                         'step() { case $1 in lint) SECONDS=0 ;; asan) SECONDS=55 ;; esac; }\n')
        self.write("build/release/CTestTestfile.cmake", "add_test(e2e true)\n" + "".join(
            f"add_test({label} true)\nset_tests_properties({label} PROPERTIES LABELS {label})\n"
            for label in ("unit", "lint")))
        self.write("build/fuzz/CTestTestfile.cmake",
                   f'add_test(quick sh -c "{sanitized_script}")\nadd_test(slow sleep 100)\n')
        result = self.call("scripts/test", "--all", "--no-install", "--jobs", "2", "--time-limit", "1")
        return result.returncode, result.stdout

    def test_unfinished_phases_are_skips_and_their_failures_count(self):
        code, output = self.run_tests("true")
        self.assertEqual((code, output.splitlines()[-1]), (0, "3 passed, 0 failed, 3 skipped"), output)
        self.assertIn("asan: not finished within 1 minutes", output)
        code, output = self.run_tests("false")
        self.assertEqual((code, output.splitlines()[-1]), (1, "3 passed, 1 failed, 3 skipped"), output)


class Lint(Project):
    def failing_tools(self):
        result = self.call("scripts/lint")
        tools = [line.split(":")[0] for line in result.stdout.splitlines() if line.endswith(": FAILED")]
        self.assertEqual(result.returncode, 1 if tools else 0, result.stderr)
        return tools

    def test_each_tool_checks_new_files_only(self):
        (self.root / "scripts").mkdir()
        for name in ("scripts/lint", ".clang-tidy", ".clang-format"):
            shutil.copy(ROOT / name, self.root / name)
        self.write("src/old.h", "int   OldName();\n")
        self.write("old.py", "import os\n")
        self.write("scripts/unlinted_files.txt", "# Old.\nold.py\nscripts/lint\nsrc/old.h\n")
        self.write("build/release/compile_commands.json", json.dumps(
            [{"file": f"{self.root}/src/new.cc", "command": "clang++-19 -std=c++20 -o new.o -c src/new.cc"}]))
        for words in ("init", "add .", "-c user.name=test -c user.email=test@localhost commit --no-gpg-sign -m old"):
            self.call("git", *words.split(), check=True)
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
        self.write("scripts/unlinted_files.txt", "moved.py\nscripts/lint\nsrc/old.h\n")
        self.assertEqual(self.failing_tools(), [])


class CompilerCache(Project):
    def build(self, clone, number):
        """Returns the built program's exit code and the number of cache misses."""
        shutil.copytree(ROOT / "cmake", self.root / clone / "cmake")
        self.write(f"{clone}/cmake/pch.h", f"#pragma once\nconstexpr int kNumber = {number};\n")
        self.write(f"{clone}/a.cc", "int number() { return kNumber; }\n")
        self.write(f"{clone}/b.cc", "int number();\nint main() { return number(); }\n")
        self.write(f"{clone}/CMakeLists.txt", """
            cmake_minimum_required(VERSION 3.25)
            project(small CXX)
            find_package(fmt REQUIRED)
            include(cmake/Toolchain.cmake)
            include(cmake/Compile.cmake)
            include(cmake/Units.cmake)
            add_executable(small a.cc b.cc)
            target_link_libraries(small PRIVATE lynxdb_options)
            lynxdb_compile_as(small plain)
            lynxdb_form_units()
            """)
        self.call("cmake", "-GNinja", "-S", clone, "-B", f"{clone}/build", "-DCMAKE_CXX_COMPILER=clang++-19",
                  "-DCMAKE_UNITY_BUILD=ON", check=True)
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
