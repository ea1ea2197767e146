"""bench/real-logs on tiny archives: its lines and their order, its three sources, and its check of the digest."""

import contextlib
import hashlib
import io
import re
import runpy
import sys
import tarfile
import tempfile
import unittest
from pathlib import Path
from unittest import mock

BENCH = Path(__file__).resolve().parents[2] / "bench"
MAIN = runpy.run_path(str(BENCH / "real-logs"))["main"]
SCRIPT = MAIN.__globals__

AWS = {
    "gather/namespaces/shop/pods/web/app/app/logs/previous.log": b"2021-08-03T09:00:10.000000001Z tie 2\n",
    "gather/namespaces/shop/pods/web/app/app/logs/current.log":
        b'2021-08-03T09:00:10.000000001Z tie 1\nno time\n2021-08-03T09:00:00.500000000Z "caf\xc3\xa9" \xff\n',
    "gather/namespaces/shop/pods/web/app/app/logs/previous.insecure.log": b"2021-08-03T09:00:20.000000000Z other\n",
}
AZURE = {"dns/pods/core/proxy/proxy/logs/current.log": b"2021-09-01T00:00:00.000000001Z tie 3\n"}
WEB = '"host":"aws-node-5","namespace":"shop","pod":"web","container":"app"'
CORE = '"host":"azure-node-1","namespace":"dns","pod":"core","container":"proxy"'
EXPECTED = f"""\
{{"time":"2026-01-01T11:59:50.500000000Z",{WEB},"message":"\\"café\\" \ufffd"}}
{{"time":"2026-01-01T12:00:00.000000001Z",{WEB},"message":"tie 1"}}
{{"time":"2026-01-01T12:00:00.000000001Z",{WEB},"message":"tie 2"}}
{{"time":"2026-01-01T12:00:00.000000001Z",{CORE},"message":"tie 3"}}
""".encode()
DESCRIPTION = f"4 lines, SHA-256 {hashlib.sha256(EXPECTED).hexdigest()}"


def pack(path, files):
    path.parent.mkdir(parents=True, exist_ok=True)
    with tarfile.open(path, "w:xz", preset=0) as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))
    return path


class RealLogs(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="lynxdb real logs ")))
        self.output = self.directory / "logs.ndjson"
        # A folder stands in for the repository's address, so that no test can use the network.
        self.enterContext(mock.patch.dict(SCRIPT, REPOSITORY=self.directory.as_uri(), PUBLISHED=DESCRIPTION))
        self.stdout = self.enterContext(contextlib.redirect_stdout(io.StringIO()))
        self.stderr = self.enterContext(contextlib.redirect_stderr(io.StringIO()))

    def build(self, *sources):
        with mock.patch.object(sys, "argv", ["real-logs", "--output", str(self.output), *map(str, sources)]):
            return MAIN()

    def assert_builds_the_logs(self, *sources):
        code = self.build(*sources)
        self.assertEqual(self.output.read_bytes(), EXPECTED)
        self.assertEqual(code, 0)
        self.assertIn("matches the published logs", self.stdout.getvalue())

    def test_archives_in_any_order(self):
        self.assert_builds_the_logs(pack(self.directory / "azure.tar.xz", AZURE),
                                    pack(self.directory / "aws.tar.xz", AWS))

    def test_a_checkout_gives_only_its_two_clusters(self):
        for cluster, files in {"aws": AWS, "azure": AZURE, "metal": AZURE}.items():
            pack(self.directory / f"test/files/must-gather-{cluster}.tar.xz", files)
        self.assert_builds_the_logs(self.directory)

    def test_without_sources_it_downloads_the_pinned_archives(self):
        for (path, commit), files in zip(SCRIPT["ARCHIVES"].items(), (AWS, AZURE)):
            pack(self.directory / "raw" / commit / path, files)
        self.assert_builds_the_logs()

    def test_other_logs_are_written_and_reported(self):
        self.assertEqual(self.build(pack(self.directory / "aws.tar.xz", AWS)), 1)
        digest = hashlib.sha256(self.output.read_bytes()).hexdigest()
        self.assertRegex(self.stderr.getvalue(), f"DIFFERS.*\n.*3 lines, SHA-256 {digest}\n.*{DESCRIPTION}")

    def test_a_bad_source_is_named_and_nothing_is_written(self):
        cut = pack(self.directory / "cut.tar.xz", AWS)
        cut.write_bytes(cut.read_bytes()[:100])
        for sources, message in [([], "cannot download .*must-gather-aws.* name the checkout"),
                                 ([self.directory], "cannot read .*must-gather-aws"), ([cut], "cannot read .*cut"),
                                 ([pack(self.directory / "empty.tar.xz", {"a.txt": b""})], "empty.* has no logs")]:
            with self.subTest(message), self.assertRaisesRegex(SystemExit, message):
                self.build(*sources)
        self.assertFalse(self.output.exists())


class Page(unittest.TestCase):
    def test_the_script_expects_the_file_of_the_published_results(self):
        published = re.search(r"\| real logs \| \d+ MB, (.*) \|", (BENCH / "README.md").read_text())[1]
        self.assertEqual(SCRIPT["PUBLISHED"][:len(published)], published)


if __name__ == "__main__":
    unittest.main()
