"""bench/report with shell commands as benchmarks: tables, failures, resuming, and updates of the page."""

import contextlib
import io
import re
import runpy
import shlex
import sys
import tempfile
import unittest
from pathlib import Path

BENCH = Path(__file__).resolve().parents[2] / "bench"
sys.path.insert(0, str(BENCH))
from harness.reporting import Benchmark, Result, Runner, render, updated  # noqa: E402
from harness.tables import header, row, tables_in  # noqa: E402

TABLE = "| ms |\n|---|\n| 7 |"
PRINT = f"echo '{TABLE}'"


def shell(name, script=PRINT):
    return Benchmark(name, shlex.join(["sh", "-c", f'echo {name} >>"$0"; {script}', "CALLS"]), 600)


class Tables(unittest.TestCase):
    def test_text_stays_in_its_cell(self):
        self.assertEqual(row("a | b\nc", 1), r"| a \| b c | 1 |")

    def test_other_output_is_left_out(self):
        lines = ["| stats count", header("a"), row(1), "a warning", row(2), header("b", "c"), row(3, 4), "done"]
        self.assertEqual(tables_in("\n".join(lines)), "| a |\n|---|\n| 1 |\n| 2 |\n\n| b | c |\n|---|---|\n| 3 | 4 |")

    def test_a_busy_machine_or_host_is_marked(self):
        results = {name: Result("run", {}, "passed", TABLE, 3, *cores)
                   for name, cores in {"a": (0.05, 0), "b": (0.5, 0), "c": (0, 0.5)}.items()}
        blocks = render({}, results)
        self.assertEqual(re.findall("quiet|busy", blocks["conditions"]), ["quiet", "busy", "busy"])
        self.assertEqual(blocks["a"], f"```sh\nrun\n```\n\n{TABLE}")


class Runs(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="lynxdb report ")))
        self.enterContext(contextlib.redirect_stderr(io.StringIO()))

    def report(self, benchmarks, only=None, binary="1"):
        """The names of those that ran, and the blocks."""
        calls = self.directory / "calls"
        calls.write_text("")
        results = Runner(self.directory, {"binary": binary}, {"CALLS": str(calls)}).run_all(benchmarks, only)
        return calls.read_text().split(), render({}, results)

    def test_failures_publish_no_figures_and_do_not_stop_the_rest(self):
        _, blocks = self.report([
            shell("wrong", f"{PRINT}; echo differs >&2; exit 1"), shell("silent", "true"),
            Benchmark("absent", "bench/absent", 600), Benchmark("hung", "sleep 600", 0.05),
            shell("slow", f"{PRINT}; echo Missed target: 5 ms; exit 1"), shell("good")])
        self.assertEqual([text.partition("```\n\n")[2] for text in blocks.values()][1:], [
            "**FAILED: exit code 1.**", "**FAILED: printed no table.**", "**FAILED: exit code 127.**",
            "**FAILED: timed out.**", f"{TABLE}\n\n**Missed target: 5 ms.**", TABLE])
        self.assertIn("| slow | missed its target |", blocks["conditions"])
        self.assertEqual((self.directory / "wrong.log").read_text(), f"{TABLE}\ndiffers\n")

    def test_resumes_and_repeats(self):
        both = [shell("a"), shell("b")]
        self.assertEqual([self.report(both, only)[0] for only in ([], ["a"], None, None, ["a"])],
                         [[], ["a"], ["b"], [], ["a"]])
        (self.directory / "b.json").write_text('{"comm')
        self.assertEqual(self.report(both)[0], ["b"])

    def test_never_mixes_conditions(self):
        self.report([shell("a"), shell("b")])
        changed = [shell("a", f"true; {PRINT}"), shell("b")]
        self.assertEqual(self.report(changed)[0], ["a"])
        self.assertEqual(self.report(changed, ["a"], binary="2")[1]["b"], "Not measured.")


class Page(unittest.TestCase):
    def test_only_the_block_changes(self):
        page = "before\n<!-- report: a -->\n\n{}\n\n<!-- end -->\n<!-- report: ab -->kept<!-- end -->\n"
        self.assertEqual(updated(page.format("old"), {"a": r"new \1"}), page.format(r"new \1"))

    def test_broken_markers_are_refused(self):
        for page in ("", "<!-- report: a -->prose<!-- report: b --><!-- end -->", "<!-- report: a --><!-- end -->" * 2):
            with self.assertRaisesRegex(ValueError, "report: a"):
                updated(page, {"a": "new"})

    def test_the_readme_has_a_block_for_each_benchmark(self):
        names = ["conditions", *runpy.run_path(str(BENCH / "report"))["PUBLISHED"]]
        page = updated((BENCH / "README.md").read_text(), dict.fromkeys(names, ""))
        self.assertCountEqual(re.findall(r"<!-- report: (\w+) -->", page), names)


if __name__ == "__main__":
    unittest.main()
