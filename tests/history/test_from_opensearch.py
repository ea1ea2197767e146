"""Imports from a real OpenSearch: conda-forge's, in build/opensearch or $OPENSEARCH_PREFIX."""

import json
import os
import shutil
import subprocess
import tempfile
import time
from collections import Counter
from datetime import datetime, timezone
from pathlib import Path

import pytest
from importer import Importer, Relay
from testbed import await_true, free_ports, request

PREFIX = Path(os.environ.get("OPENSEARCH_PREFIX", Path(__file__).resolve().parents[2] / "build/opensearch"))
START = (int(time.time()) // 3600 - 6) * 3600


@pytest.fixture(scope="module")
def directory():
    with tempfile.TemporaryDirectory(prefix="lynxdb-opensearch-") as name:
        yield Path(name)


@pytest.fixture(scope="module")
def opensearch(directory):
    home = PREFIX / "libexec/opensearch"
    if not home.exists():
        pytest.skip("conda-forge's tools are missing: opensearch")
    (home / "plugins").mkdir(exist_ok=True)
    port, transport = free_ports(2)
    shutil.copytree(home / "config", directory / "config")
    options = directory / "config/jvm.options"
    options.write_text(options.read_text().replace("logs/", f"{directory}/"))
    account = {}
    if os.geteuid() == 0:  # OpenSearch needs an unprivileged user.
        account = {"user": "nobody", "group": "nogroup", "extra_groups": []}
        for path in (directory, *directory.rglob("*")):
            shutil.chown(path, "nobody")
    settings = {"network.host": "127.0.0.1", "http.port": port, "transport.port": transport,
                "discovery.type": "single-node",
                "path.data": directory / "data", "path.logs": directory, "logger.level": "error",
                "cluster.routing.allocation.disk.threshold_enabled": "false"}
    environment = {**os.environ, "OPENSEARCH_JAVA_HOME": PREFIX / "lib/jvm",
                   "OPENSEARCH_PATH_CONF": directory / "config",
                   "OPENSEARCH_TMPDIR": directory, "OPENSEARCH_JAVA_OPTS": "-Xms512m -Xmx512m -XX:TieredStopAtLevel=1"}

    def is_ready():
        assert process.poll() is None
        try:
            return request(("127.0.0.1", port), "GET", "/_cluster/health?wait_for_status=yellow")[0] == 200
        except OSError:
            return False

    with subprocess.Popen([home / "bin/opensearch", *(f"-E{name}={value}" for name, value in settings.items())],
                          env=environment, cwd=directory, stdin=subprocess.DEVNULL, **account) as process:
        try:
            await_true("OpenSearch", is_ready, 600)
            yield "127.0.0.1", port
        finally:
            process.kill()


def call(address, method, path, body=""):
    text = body if isinstance(body, str) else json.dumps(body)
    status, answer = request(address, method, path, text.encode(), {"Content-Type": "application/json"}, 300)
    assert status < 300, answer
    return json.loads(answer)


def load(address, index, documents):
    body = "".join('{"create":{}}\n' + json.dumps(each) + "\n" for each in documents)
    assert not call(address, "POST", f"/{index}/_bulk?refresh=true&filter_path=errors", body)["errors"]


def iso(seconds, form="%Y-%m-%dT%H:%M:%SZ"):
    return datetime.fromtimestamp(seconds, timezone.utc).strftime(form)


def test_documents_arrive_once_through_five_kills(opensearch, server, enter):
    call(opensearch, "PUT", "/web", {"settings": {"number_of_shards": 3}})
    call(opensearch, "PUT", "/_index_template/logs", {"index_patterns": ["logs-*"], "data_stream": {}})
    # More documents share one time than a slice or a search without scroll can hold.
    times = [*range(START, START + 9000), *[START + 3600] * 51_000]
    indices = {"web": [{"@timestamp": iso(at), "n": n, "host": {"name": f"h{n % 5}"}} for n, at in enumerate(times)],
               "logs-app": [{"@timestamp": iso(START), "message": 'twins\t"é"\n'}] * 2}
    for index, documents in {**indices, ".internal": indices["logs-app"], "users": [{"name": "ann"}]}.items():
        for first in range(0, len(documents), 10_000):
            load(opensearch, index, documents[first:first + 10_000])
    faults = [lambda body: (200, body.replace(b'"timed_out":false', b'"timed_out":true')),
              lambda _: (404, b"{}"), lambda _: None]

    def flaky(handler, forward):
        status, body = forward()
        return (faults.pop()(body) if faults and (handler.command, handler.path) == ("POST", "/_search/scroll")
                else (status, body))

    importer, command = enter(Importer(server)), (enter(Relay(opensearch, flaky)).url, "--since", "1d")
    for kill in range(5):
        importer.run_until_killed(*command, batch=3, stored=kill != 2)
    said = importer.run(*command)
    assert "Imported 60,002 events | the counts agree" in said and "without @timestamp" in said and not faults
    rows = server.query("* | table _source, _time, _raw")
    assert (Counter((row["_source"], row["_time"][:19], json.dumps(json.loads(row["_raw"]))) for row in rows) ==
            Counter((index, each["@timestamp"][:19], json.dumps(each)) for index in indices for each in indices[index]))
    (node,) = call(opensearch, "GET", "/_nodes/stats/indices/search")["nodes"].values()
    assert node["indices"]["search"]["scroll_current"] == 0
    load(opensearch, "web", [{"@timestamp": iso(START + 7200)}])
    assert "OpenSearch has 1801, LynxDB has 1800" in importer.run(*command, code=1)


@pytest.mark.deployment(settings={"ingest.default_timezone": "Asia/Tokyo", "ingest.max_line_bytes": 4096})
def test_times_follow_the_mapping_and_rejections_fail_the_import(opensearch, server, enter):
    mapping = {"type": "date_nanos", "format": "strict_date_optional_time_nanos||ss:mm:HH dd yyyy MM"}
    call(opensearch, "PUT", "/odd", {"mappings": {"properties": {"meta.at": mapping}}})
    nanos = iso(START + 3599, "%Y-%m-%dT%H:%M:%S.999999999")
    load(opensearch, "odd", [{"meta": {"at": iso(START + 1, "%S:%M:%H %d %Y %m")}, "timestamp": iso(START - 9000)},
                             {"meta.at": nanos}, {"meta.at": iso(START + 3600), "long": "x " * 5000}])
    importer, command = enter(Importer(server)), (
        "http://%s:%d" % opensearch, "--since", "1d", "--time-field", "meta.at")
    said = importer.run(*command, "--match", "od*", code=1)
    assert "rejected documents (1)" in said and "OpenSearch has 1, LynxDB has 0" in said and "differ in 1 of" in said
    first, second = (row["_time"] for row in server.query("* | sort _time"))
    assert first[:19] == iso(START + 1)[:19] and second == nanos + "Z"
    assert "no such index" in importer.run(*command, "--match", "typo-*", code=2)
