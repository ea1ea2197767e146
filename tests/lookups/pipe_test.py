"""Lookups in pipe mode: the language, the files that people have, and the command line.

  pipe_test.py LYNXDB [CHECK...]
"""

import gzip
import json
import sys
import tempfile

from language_checks import CHECKS, USERS, VISITS
from lookup_support import Files, csv_text

# Spellings of Splunk's reference, and the canonical form that explain prints.
SPELLINGS = {
    'lookup local=true update=f "my users.csv" a as b c output d as "e f", g':
        'lookup "my users.csv" a AS b, c OUTPUT d AS "e f", g',
    "lookup t local=t a, b event_time_field=when OUTPUT c, OUTPUTNEW d e": "lookup t a, b OUTPUT c OUTPUTNEW d, e",
    "LOOKUP t.csv.gz 2fa AS cs(User-Agent) OUTPUTNEW": 'lookup t.csv.gz "2fa" AS "cs(User-Agent)" OUTPUTNEW *',
    "lookup t on a, b": "lookup t a, b OUTPUTNEW *",
    "lookup t on AS b OUTPUT output.size": 'lookup t "on" AS b OUTPUT output.size',
    "lookup t cidr(net) AS ip wildcard(\"a b\") | addtotals | transpose":
        'lookup t CIDR(net) AS ip, WILDCARD("a b") OUTPUT *',
    "inputlookup append=T strict=no start=2 max=5 t WHERE (a=1 OR b!=x*) NOT c=2": "inputlookup strict=false start=2 t",
    "stats count | inputlookup t append=1": "append [| inputlookup t]",
    "inputcsv dispatch=f events=t t.csv | filldown": "inputlookup t.csv",
    "join a [inputlookup t]": "inputlookup t",
    "outputlookup t.csv createinapp=true create_context=app output_format=splunk_mv_csv append=False":
        "outputlookup t.csv",
    "outputlookup key_field=_key max=10 create_empty=0 override_if_empty=f t":
        'outputlookup append=true key_field="_key" max=10 create_empty=false override_if_empty=false t',
    "outputcsv singlefile=t t": "outputlookup t",
    r'collect addtime=t spool=t file=x.stash marker="a=1, b=\"x y\"" sourcetype=s index="i" output_format=hec':
        r'collect index="i" sourcetype="s" marker="a=\"1\", b=\"x y\""',
    "iplocation src allfields=true lang=es": 'iplocation allfields=true lang="es" src',
}


def explains_without_the_tables(files):
    for written, printed in SPELLINGS.items():
        done = files.lynxdb("explain", "| " + written, "events.ndjson")
        assert done.returncode == 0 and printed in done.stdout, (written, done.stdout, done.stderr)
    for query, message in {"| lookup t OUTPUT a": "needs a column", "| lookup locl=1 t a": "did you mean: local",
                           "| lookup version=x t a": "no option 'version'", "a | inputlookup t": "append=true",
                           "index=a | inputlookup t": "first command", "| collect x": "index=NAME"}.items():
        files.refuses(query, message)
    assert not list(files.directory.glob("t.*"))


def reads_files_from_spreadsheets(files):
    rows = [["name", "price"], ["Müller; Söhne", "1.5"], ["b", "1200.25"]]
    local = [[name, price.replace(".", ",")] for name, price in rows]
    plain = csv_text(rows)
    for content in (plain.encode("utf-8-sig"), plain.encode("utf-16"), plain.encode("cp1252"),
                    gzip.compress(plain.encode()),
                    csv_text(rows, lineterminator="\r"), csv_text(rows, quoting=1),
                    csv_text(rows, delimiter="\t").encode("utf-16"),
                    csv_text(local, delimiter=";"), "sep=;\r\n" + csv_text(local, delimiter=";"),
                    "Prices;;\n\n" + csv_text([row + [""] for row in local], delimiter=";") + ";;\n",
                    plain.replace(",", ", ").rstrip()):
        files.put("prices", content)
        assert files.rows("| inputlookup prices") == [
            {"name": "Müller; Söhne", "price": 1.5}, {"name": "b", "price": 1200.25}], content
    files.put("agents", "agent\nMozilla (a; b)\nMozilla (c; d)\ncurl (e; f)\n")
    assert files.values("| inputlookup agents | stats count(agent)") == [[3]]
    filler = "a,b\n" + "1,2\n" * 70_000
    for content, message in ((filler + "1,2,3\n", "bad.csv: line 70002 has 3 cells"),
                             ('a\n1\n"2\n3\n', "line 3 has an unclosed quote"),
                             (b"PK\x03\x04" + bytes(60), "not CSV")):
        files.put("bad", content)
        files.refuses("| inputlookup bad | stats count", message)


def stays_within_the_memory_limit(files):
    files.put("wide", "key,small,large\n" + "".join(f"k{n},{n},{n:x>200}\n" for n in range(30_000)))
    files.load([{"key": "k7"}])
    small = {"flags": ("--max-memory", "4mb")}
    assert files.values("| lookup wide key | table small", **small) == [[7]]
    files.refuses("| lookup wide key | table large", "memory limit", **small)
    assert files.values("| inputlookup wide | outputlookup wide2 | stats count", **small) == [[30_000]]
    assert (files.directory / "wide2.csv").read_bytes() == (files.directory / "wide.csv").read_bytes()


def follows_the_command_line(files):
    files.load(VISITS)
    tables = files.directory / "tables"
    tables.mkdir()
    (tables / "staff").write_text(USERS)
    done = files.lynxdb("| inputlookup staff | outputlookup staff.csv.gz | stats count", "--lookup-dir", "tables")
    assert json.loads(done.stdout) == {"count": 4}, done
    assert gzip.decompress((tables / "staff.csv.gz").read_bytes()).decode() == USERS
    # Only .csv files are ever replaced.
    before = (files.directory / "events.ndjson").read_text()
    files.rows("| outputlookup events.ndjson")
    assert (files.directory / "events.ndjson").read_text() == before
    assert len(files.rows("| inputlookup events.ndjson.csv")) == 4
    for words in (["explain", "--analyze"], ["count"], ["sample"]):
        done = files.lynxdb(*words, "* | outputlookup unwanted", "events.ndjson")
        assert done.returncode != 0 and "writes data" in done.stderr, done
    assert not list(files.directory.glob("unwanted*")) and not list(files.directory.rglob("*.tmp"))
    files.refuses("| collect index=a", "on a server")
    assert len(files.rows("| collect index=a testmode=true")) == 4
    files.refuses("| iplocation ip", "--geoip FILE", flags=())
    files.refuses("| iplocation ip", "cannot read the GeoIP database", flags=("--geoip", "events.ndjson"))
    assert "upload the tables" in files.lynxdb(
        "query", "a", "--lookup-dir", ".", "--server", "http://127.0.0.1:1").stderr
    assert "3 inputlookup" in files.lynxdb("inputlookup", stdin="3 inputlookup failed\n").stdout


for check in CHECKS + [explains_without_the_tables, reads_files_from_spreadsheets, stays_within_the_memory_limit,
                       follows_the_command_line]:
    if check.__name__ in sys.argv[2:] or len(sys.argv) == 2:
        with tempfile.TemporaryDirectory() as directory:
            check(Files(sys.argv[1], directory))
        print("ok", check.__name__, flush=True)
