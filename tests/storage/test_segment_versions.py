"""Version 4 merges with older segments and has its damage reported."""

import hashlib
import json
import shutil
import tarfile
from pathlib import Path

import pytest

from segment_head import SegmentHead
from testbed import await_true

EVENTS = 20_000
# A server of 0.11.0, held at feature level 9, after flush_segment(server, 0, OLDER_EVENTS).
OLDER_DATA, OLDER_EVENTS = Path(__file__).parent / "data" / "level9_data.tar.xz", 2500
SETTINGS = {"retention": "0", "storage.row_group_size": 4000, "storage.compaction_interval": "0",
            "storage.l0_threshold": 2}
MERGING = {"storage.compaction_interval": "200ms"}
BY_APP = "FROM main | stats count by app | sort app"


def trace(n):
    return hashlib.md5(str(n).encode()).hexdigest()


def segments(server, level="?"):
    return set(Path(server.directory).glob(f"**/objects/segments/*/main/*/l{level}-*.lsg"))


def flush_segment(server, number, count=EVENTS):
    before = segments(server)
    events = ({"timestamp": 1_767_225_600 + n // 10, "app": "ab"[n % 2], "n": n, "trace": trace(n)}
              for n in range(number * EVENTS, number * EVENTS + count))
    server.post("/api/v1/ingest", "\n".join(map(json.dumps, events)))
    server.post("/api/v1/cluster/flush", {})
    (path,) = segments(server) - before
    return path


def damage(path, part):
    content = bytearray(path.read_bytes())
    for offset in getattr(SegmentHead(content), part):
        content[offset] ^= 1
    path.write_bytes(content)


@pytest.mark.deployment(settings=SETTINGS)
def test_a_merge_builds_the_sections_for_older_segments(server):
    (node,) = server.nodes
    node.kill()
    shutil.rmtree(Path(node.directory, "data"))
    with tarfile.open(OLDER_DATA) as archive:
        archive.extractall(Path(node.directory, "data"))
    server.start()
    assert [path.read_bytes()[-8:] for path in segments(server)] == [b"LYNXSEG2"]
    assert flush_segment(server, 1).read_bytes().endswith(b"LYNXSEG5")
    server.restart(MERGING)
    await_true("the merge", lambda: not segments(server, 0))
    (merged,) = segments(server)
    head = SegmentHead(merged.read_bytes())
    assert head.key_index and head.summary
    assert server.query(BY_APP) == [{"app": app, "count": (OLDER_EVENTS + EVENTS) // 2} for app in "ab"]
    for n in [*range(0, OLDER_EVENTS, 249), *range(EVENTS, 2 * EVENTS, 1999)]:
        assert server.query(f'FROM main | search "{trace(n)}" | table n') == [{"n": n}]


@pytest.mark.deployment(settings=SETTINGS)
@pytest.mark.parametrize("part", ["pages", "key_index", "summary"])
def test_queries_and_verify_report_damage(server, part):
    path = flush_segment(server, 0)
    damage(path, part)
    server.restart()
    query = BY_APP if part == "summary" else f'FROM main | search "{trace(7)}"'
    _, answer = server.request("POST", "/api/v1/query", {"q": query}, allow_500=True)
    error = json.loads(answer)["error"]
    assert path.name in error["message"] and "lynxdb verify" in error["suggestion"]
    assert len(server.post("/api/v1/segments/verify", {})["data"]["problems"]) == 1


@pytest.mark.deployment(settings=SETTINGS)
def test_a_merge_names_the_input_with_a_damaged_key_index(server):
    intact, damaged = flush_segment(server, 0), flush_segment(server, 1)
    damage(damaged, "key_index")
    server.restart(MERGING)
    await_true("the error", lambda: any("compaction" in line and damaged.name in line
                                        for line in server.nodes[0].log_text().splitlines()))
    assert segments(server) == {intact, damaged}
