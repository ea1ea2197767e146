"""bench/day without its databases: the logs that it makes, its comparison of answers, and its tables."""

import contextlib
import io
import json
import runpy
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

BENCH = Path(__file__).resolve().parents[2] / "bench"
sys.path.insert(0, str(BENCH))
from harness.day_logs import SPAN_SECONDS, Logs, write_logs  # noqa: E402
from harness.day_questions import agree, questions_about  # noqa: E402
from harness.tables import tables_in  # noqa: E402

DAY = runpy.run_path(str(BENCH / "day"))
Cost, Ingest, Run = DAY["Cost"], DAY["Ingest"], DAY["Run"]
QUESTIONS = {question.name: question for question in questions_about(Logs(Path(), 0, "ab" * 16, "user00001"))}
START, SIZE = 1_767_225_600, 2_000_000


class MadeLogs(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        directory = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="lynxdb-day-")))
        sample = directory / "sample"
        sample.write_text(json.dumps({"host": "a", "container": "b", "message": 'said "12"\\\té'}) + "\n")
        cls.logs = write_logs(sample, START, SIZE, directory / "logs")
        cls.events = [json.loads(line) for line in cls.logs.path.read_text().splitlines()]

    def test_size_and_count(self):
        self.assertAlmostEqual(self.logs.path.stat().st_size / SIZE, 1, delta=0.01)
        self.assertEqual(self.logs.events, len(self.events))

    def test_times_are_distinct_and_within_the_hour(self):
        times = [event["time"] for event in self.events]
        self.assertEqual(times, sorted(set(times)))
        self.assertEqual({(time // 10**6 - START) // SPAN_SECONDS for time in times}, {0})

    def test_failed_requests_are_errors(self):
        self.assertEqual({(event["level"], event["status"], "timeout" in event["message"])
                          for event in self.events if event["namespace"] == "shop"},
                         {("info", 200, False), ("error", 504, True)})

    def test_the_sought_ids_are_those_of_one_request(self):
        self.assertEqual([event["user"] for event in self.events if event.get("trace_id") == self.logs.trace],
                         [self.logs.user])


class Answers(unittest.TestCase):
    def test_tables_need_the_same_cells_in_any_order(self):
        ours = [{"path": "/a", "count": 100}, {"path": "/b", "count": 2}]
        self.assertTrue(agree(QUESTIONS["5xx by path"], ours, [["/b", "2"], ["/a", "100"]]))
        for theirs in ([], [["/a", "100"]], [["/a", "101"], ["/b", "2"]], [["/a", "100"], ["/c", "2"]],
                       [["/a", "100"], ["/b", "2"], ["/c", "1"]]):
            self.assertFalse(agree(QUESTIONS["5xx by path"], ours, theirs), theirs)

    def test_a_repeated_row_does_not_stand_for_a_missing_one(self):
        self.assertFalse(agree(QUESTIONS["5xx by path"], [{"path": "/a", "count": 1}] * 2, [["/a", "1"], ["/b", "1"]]))

    def test_percentiles_may_be_estimates(self):
        self.assertEqual([agree(QUESTIONS["p95 by service"], [{"service": "a", "p95": 100.0}], [["a", theirs]])
                          for theirs in ("102", "104")], [True, False])

    def test_lists_need_the_same_order(self):
        ours, theirs = [{"message": "it's"}, {"message": "b"}], [[r"it\'s", "time"], ["b", "time"]]
        self.assertTrue(agree(QUESTIONS["slow requests"], ours, theirs))
        self.assertFalse(agree(QUESTIONS["slow requests"], ours, theirs[::-1]))


class Figures(unittest.TestCase):
    def test_only_the_first_query_of_a_run_is_cold(self):
        runs = [Run([100, 1, 2], 5), Run([300, 3, 4], 7), Run([110, 5, 60], 6)]
        self.assertEqual(DAY["median_cost"](runs), Cost(110, 3.5, 6))

    def test_clickhouse_gets_its_best_way_cold_and_its_best_way_warm(self):
        self.assertEqual(DAY["best_cost"]([Cost(200, 5, 1), Cost(100, 9, 2)]), Cost(100, 5, 2))

    def test_tables_have_ratios_and_means_and_mark_losses(self):
        with contextlib.redirect_stdout(io.StringIO()) as output:
            DAY["print_questions"](["a", "b"], [Cost(100, 2, 1), Cost(400, 8, 2)], [Cost(400, 1, 3), Cost(400, 4, 4)])
            DAY["print_ingest"](2, 1000, Ingest(100, 30), Ingest(50, 60))
        lines = tables_in(output.getvalue()).splitlines()
        self.assertEqual(lines[2], "| a | 100 | 400 | 0.25 | 2.0 | 1.0 | **2.00** | 1.0 / 3.0 |")
        self.assertEqual(lines[4], "| geometric mean | 200 | 400 | 0.50 | 4.0 | 2.0 | **2.00** |  |")
        self.assertEqual(lines[-2:], ["| CPU s per GB until merged | 50 | 25 | **2.00** |",
                                      "| stored MB | 30.0 | 60.0 | 0.50 |"])


class Options(unittest.TestCase):
    def test_wrong_ones_are_refused_before_any_work(self):
        for flags, message in ((["--file", "absent"], "no such file"), (["--file", __file__, "--gb", "0"], "--gb"),
                               (["--file", __file__, "--runs", "0"], "--runs")):
            done = subprocess.run([sys.executable, BENCH / "day", "lynxdb", *flags], capture_output=True, text=True)
            self.assertEqual(done.returncode, 2)
            self.assertIn(message, done.stderr.splitlines()[-1])


if __name__ == "__main__":
    unittest.main()
