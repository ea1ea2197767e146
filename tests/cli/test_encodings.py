"""Logs in a named encoding give the text that Python's codecs give, by every way in. Other bytes get a hint."""

import gzip
import json
import subprocess

import pytest

from testbed import await_true

WORDS = {"shift_jis": "表示エラー C:\\ソフト~1", "koi8-r": "Ошибка соединения", "gbk": "系统状态 錦|",
         "utf-16": "错误 😀 上", "utf-16be": "错误 😀 上", "utf-32": "错误 😀"}
each_encoding = pytest.mark.parametrize("encoding", WORDS)
HINT = "name the right encoding with"


def json_lines(encoding, numbers):
    return "".join(json.dumps({"n": n, "text": WORDS[encoding]}, ensure_ascii=False) + "\n" for n in numbers)


def summary(encoding, count):
    return [{"text": WORDS[encoding], "count": count, "dc(n)": count}]


class Cli:
    def __init__(self, binary, home):
        self.binary, self.home, self.said = binary, home, ""

    def start(self, *words, **options):
        return subprocess.Popen([self.binary, *words], cwd=self.home, env={"HOME": str(self.home)}, **options)

    def run(self, *words, piped=b"", code=0):
        pipe = subprocess.PIPE
        with self.start(*words, stdin=pipe, stdout=pipe, stderr=pipe) as process:
            out, said = process.communicate(piped, timeout=120)
        self.said = said.decode()
        assert process.returncode == code, self.said
        return out.decode()

    def rows(self, *words, **options):
        return [json.loads(line) for line in self.run("query", "-F", "ndjson", *words, **options).splitlines()]


@pytest.fixture
def cli(binary, tmp_path):
    return Cli(binary, tmp_path)


def address(server):
    return "--server=http://%s:%d" % server.address()


@pytest.mark.parametrize("encoding", ["shift_jis", "koi8-r", "gbk", "utf-16"])
def test_every_character_is_read_as_python_reads_it(cli, encoding):
    # Shift_JIS is read as Windows writes it, which Python calls cp932.
    codec = "cp932" if encoding == "shift_jis" else encoding
    letters = (chr(code) for code in (*range(0xA1, 0xD800), *range(0xFF01, 0xFFE7)))
    raw = [f"<{letter}>".encode(codec) for letter in letters if letter.encode(codec, "ignore")]
    lines = [line.decode(codec) for line in raw]
    rows = cli.run("query", "-F", "raw", "--encoding", encoding, "--sourcetype", "raw", "--lines", "| table _raw",
                   piped="\n".join(lines).encode(codec))
    assert rows.split("\n")[:-1] == lines
    assert HINT not in cli.said


@each_encoding
def test_files_and_pipes_are_queried(cli, encoding):
    large = json_lines(encoding, range(20_000)).encode(encoding)  # Pieces end inside characters.
    (cli.home / "a.log").write_bytes(large)
    (cli.home / "b.log.gz").write_bytes(gzip.compress(large))
    (cli.home / "c.csv").write_bytes(f"n,text\n1,{WORDS[encoding]}\n2,{WORDS[encoding]}\n".encode(encoding))
    query = ("--encoding", encoding, "| stats count by text")
    for name, count in ("a.log", 20_000), ("b.log.gz", 20_000), ("c.csv", 2), ("-", 20_000):
        assert cli.rows("-f", name, *query, piped=large * (name == "-")) == [{"text": WORDS[encoding], "count": count}]
        assert HINT not in cli.said
    assert WORDS[encoding][:2] in cli.run("formats", "--encoding", encoding, "a.log")


@each_encoding
def test_files_are_ingested_and_imported(cli, server, encoding):
    (cli.home / "a.log").write_bytes(json_lines(encoding, range(50)).encode(encoding))
    (cli.home / "b.csv").write_bytes(f"n,text\n50,{WORDS[encoding]}\n".encode(encoding))
    cli.run("ingest", address(server), "--encoding", encoding, "--batch-size", "7", "a.log")
    cli.run("import", address(server), "--encoding", encoding, "b.csv")
    assert server.query("| stats count, dc(n) by text") == summary(encoding, 51)


@each_encoding
def test_a_follower_resumes_inside_a_character(cli, server, encoding):
    whole = json_lines(encoding, range(20)).encode(encoding)
    cut = len((json_lines(encoding, range(10)) + '{"n": 10, "text": "' + WORDS[encoding][0]).encode(encoding)) - 1
    for part, count in (whole[:cut], 10), (whole[cut:], 20):
        with open(cli.home / "a.log", "ab") as log:
            log.write(part)
        with cli.start("ingest", address(server), "--follow", "--encoding", encoding, "a.log") as follower:
            try:
                await_true("the lines", lambda: server.count("*") >= count)
            finally:
                follower.terminate()
        assert server.query("| stats count, dc(n) by text") == summary(encoding, count)


@each_encoding
def test_the_charset_of_a_request_is_honoured(server, encoding):
    text = WORDS[encoding]
    requests = [
        ("/api/v1/ingest", "application/json", {"n": 1, "text": text}),
        ("/api/v1/ingest/raw", "text/plain", {"n": 2, "text": text}),
        ("/services/collector/event", "application/json", {"event": {"n": 3, "text": text}}),
        ("/main/_doc", "application/json", {"n": 4, "text": text}),
        ("/loki/api/v1/push", "application/json",
         {"streams": [{"stream": {"n": "5", "text": text}, "values": [["0", "line"]]}]})]
    for path, media_type, body in requests:
        server.post(path, json.dumps(body, ensure_ascii=False).encode(encoding),
                    {"Content-Type": f'{media_type}; Charset="{encoding}"'})
    assert server.query("FROM * | stats count, dc(n) by text") == summary(encoding, len(requests))


@each_encoding
def test_lookup_tables_are_decoded(cli, server, encoding):
    table = f"n,text\n1,{WORDS[encoding]}\n".encode(encoding)
    (cli.home / "a.csv").write_bytes(table)
    cli.run("lookups", "put", address(server), "--encoding", encoding, "a.csv")
    assert HINT not in cli.said
    assert server.request("PUT", "/api/v1/lookups/b", table, {"Content-Type": f"text/csv; charset={encoding}"})[0] < 300
    for name in "a", "b":
        assert server.query(f"| inputlookup {name}") == [{"n": 1, "text": WORDS[encoding]}]
    if not encoding.startswith("utf"):
        cli.run("lookups", "put", address(server), "a.csv")
        assert f"{HINT} --encoding" in cli.said


def test_a_wrong_name_does_not_spoil_utf8_silently(cli):
    line = "café 错\n".encode()
    for name in "UTF-16", "windows-1252":
        assert cli.rows("--encoding", name, "| table _raw", piped=line) == [{"_raw": "café 错"}]
    cli.rows("--encoding", "KOI8-R", "| table _raw", piped=line)
    assert "looks like UTF-8, but is read as KOI8-R" in cli.said
    cli.rows("--encoding", "Shift_JIS", "| table _raw", piped=b"a\x81\n")
    assert "not valid Shift_JIS" in cli.said


def test_a_wrong_label_does_not_spoil_utf8(server):
    labels = ["ISO-8859-1", "us-ascii", "UTF-16", "no-such-charset", ""]
    for label in labels:
        headers = {"Content-Type": "application/json;charset=" + label}
        assert "meta" not in server.post("/api/v1/ingest", '{"text":"café 错"}', headers)
    assert server.query("| stats count by text") == [{"text": "café 错", "count": len(labels)}]


def test_other_bytes_get_a_hint_and_are_kept(cli, server):
    line = "ошибка 1\n".encode("koi8-r")
    for name, content in ("a.log", line), ("large.log", line * 20_000), ("a.csv", b"a,b\n1," + line):
        (cli.home / name).write_bytes(content)
        assert cli.rows("-f", name, "| head 1 | table _raw")
        assert f"{HINT} --encoding" in cli.said
        cli.run("ingest", address(server), name)
        assert "--encoding" in cli.said
    assert f"{HINT} charset=" in str(server.post("/api/v1/ingest", line, {"Content-Type": "text/plain"})["meta"])
    assert server.count("*") == 20_003

    assert cli.rows("--encoding", "gbk", "| table _raw", piped=b"a\xff\n") == [{"_raw": "a\ufffd"}]
    assert "not valid gbk" in cli.said


@pytest.mark.parametrize("words", [("query", "-f", "a.log", "*"), ("ingest", "a.log"), ("ingest", "--follow", "a.log"),
                                   ("import", "a.log"), ("formats", "a.log")])
def test_an_unknown_name_is_an_error(cli, server, words):
    (cli.home / "a.log").write_text("hello\n")
    target = [address(server)] if words[0] in ("ingest", "import") else []
    cli.run(*words, *target, "--encoding", "klingon", code=2)
    assert "--encoding: unknown encoding 'klingon'" in cli.said
    assert server.count("*") == 0
