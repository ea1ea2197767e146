"""`_error`, `_service` and `_message` respect roles, and wait for all nodes where those must compute them."""

import json

import pytest
from payloads import bulk
from role_support import define_role, key_with

FLUSHES = {"storage.flush_idle_timeout": "1s"}
EVENT = {"service": "SECRET", "app": "shop", "status": 503, "message": json.dumps({"msg": "SECRET"})}
FINDS_IT = "_error=true _service=SECRET _message=SECRET | stats count"


@pytest.mark.deployment(keys=True, settings=FLUSHES)
def test_hidden_fields_count_as_missing(server):
    def rows(role, text):
        return server.post("/api/v1/query", {"q": text}, keys[role])["data"]["rows"]

    bulk(server, [EVENT])
    assert define_role(server, "limited", can=["read"], hide=["service", "status", "msg"]) < 300
    assert define_role(server, "others", can=["read"], where="_service=shop") < 300
    keys = {role: key_with(server, role) for role in ("limited", "others")}
    for _ in range(2):
        assert server.query(FINDS_IT) == [{"count": 1}]
        assert rows("limited", "| stats count by _service, _error") == [["shop", False, 1]]
        for search in "_error=true", "_service=SECRET", "_message=*SECRET*":
            assert rows("limited", search + " | stats count") == [[0]]
        assert "SECRET" not in str(rows("limited", "| patterns") + rows("limited", "| stats count by _message"))
        assert rows("others", "| stats count") == [[0]]
        server.await_flushed()


@pytest.mark.deployment(keys=True, settings=FLUSHES)
def test_roles_and_drops_on_fields_of_these_names_take_no_further_events(server):
    pipeline = {"pipeline": "p", "steps": [{"drop": "_message=*"}]}
    assert server.request("PUT", "/api/v1/definitions/pipeline/p", json.dumps(pipeline))[0] < 300
    bulk(server, [{"n": 1, "_service": "shop"}, {"n": 2, "service": "shop"}, {"n": 4, "_error": "x"},
                  {"n": 8, "_message": "dropped"}])
    seen = {"_service=shop": 1, "_error=*": 4, "NOT _service=shop": 4, "n=2 OR _service IN (shop)": 3}
    for number, where in enumerate(seen):
        assert define_role(server, f"r{number}", can=["read"], where=where) < 300
    keys = [key_with(server, f"r{number}") for number in range(len(seen))]
    for _ in range(2):
        assert server.query("| stats sum(n) AS n") == [{"n": 7}]
        assert server.query("_service{}=shop | stats sum(n) AS n") == [{"n": 1}]
        sums = [server.post("/api/v1/query", {"q": "| stats sum(n)"}, key)["data"]["rows"][0][0] for key in keys]
        assert sums == list(seen.values())
        server.await_flushed()


def test_pipelines_read_only_the_events_own_fields(server):
    steps = [{"drop": "_service=shop OR _error=true OR _message=m"}, {"run": "eval copy=_service, seen=_error"}]
    status, answer = server.request("PUT", "/api/v1/definitions/pipeline/p",
                                    json.dumps({"pipeline": "p", "steps": steps}))[:2]
    assert status < 300 and "s own _error, never" in str(answer) and "_level>=error" in str(answer)
    bulk(server, [{"n": 1, "_service": "shop"}, {"n": 2, "_service": "own"},
                  {"n": 3, "service": "shop", "status": 503, "msg": "m"}])
    assert server.query("| sort n | table n, copy, seen") == [
        {"n": 2, "copy": "own", "seen": None}, {"n": 3, "copy": None, "seen": None}]
