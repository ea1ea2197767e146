"""Definitions, a lookup table, a pending delete and a backup in the data of a release: made by that release, and
checked by later ones. The expected answers are computed here."""

import collections
import glob
import json
import os
import subprocess
import sys
from typing import Any

from stored import HERE, PATIENCE, ask, send

import cluster as c

sys.path.insert(0, os.path.join(os.path.dirname(HERE), "support"))
from secrets_on_disk import find_text  # noqa: E402

SECRET = "sk4f9b27c1e8d3z"
TEAMS = {"ann": "red", "bob": "green", "çelik": "blue"}
TABLE = "user,team\n" + "".join(f"{user},{team}\n" for user, team in TEAMS.items())
USERS = [*TEAMS, SECRET]
LOGINS = [{"_time": 1791849600 + n, "host": f"host-{n % 9}", "user": USERS[n % 4], "ms": n} for n in range(200)]
KEPT = [event for event in LOGINS if event["user"] != SECRET]
DEFINITIONS = """\
macro: slow    # A comment is part of the text.
args: [limit]
definition: ms > $limit$
---
eventtype: ann_login
search: user=ann
tags: [known]
---
index: logins
retention: 36500d
---
pipeline: shop
match: _source=shop
steps:
  - mask: {field: password}
---
dashboard: logins
panels:
  - title: By team
    query: FROM logins | lookup teams user | stats count by team
---
alerts: logins
rules:
  - alert: Intruder
    expr: FROM logins | search user=eve | stats count | where count > 0
    window: 5m
"""


def call(server: Any, method: str, path: str, body: str | None = None, allowed: tuple[int, ...] = ()) -> bytes:
    def answer() -> tuple[int, bytes] | None:
        status, text = server.request(method, "/api/v1" + path, body and body.encode())
        return None if status in (429, 503) else (status, text)
    status, text = c.await_true(f"an answer to {path}", answer, PATIENCE)
    assert status < 300 or status in allowed, (path, status, text)
    return text


def data(server: Any, method: str, path: str, body: object = None) -> Any:
    return json.loads(call(server, method, path, None if body is None else json.dumps(body)))["data"]


def ingest(server: Any, events: list[dict[str, Any]], **headers: str) -> None:
    request = {"path": "/api/v1/ingest", "body": "\n".join(map(json.dumps, events)),
               "headers": {"Content-Type": "application/x-ndjson", **{f"X-{k}": v for k, v in headers.items()}}}
    assert send(server, request)[0] == 200


def definitions(server: Any) -> list[list[str]]:
    return [[each["kind"], each["name"], each["text"]] for each in data(server, "GET", "/definitions")["definitions"]
            if each["kind"] not in ("role", "savedsearch", "view")]  # Other modules here check those.


def lynxdb(server: Any, *words: str) -> None:
    address = f"http://127.0.0.1:{server.port}"
    subprocess.run([server.binary, *words], env={**server.environment, "LYNXDB_SERVER": address}, check=True,
                   stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, timeout=PATIENCE)


def make(server: Any) -> dict[str, Any]:
    data(server, "PUT", "/definitions", {"files": {"all.yaml": DEFINITIONS}})
    call(server, "PUT", "/lookups/teams", TABLE)
    ingest(server, LOGINS, Index="logins")
    delete = data(server, "POST", "/deletes", {"index": "logins", "filter": f"user={SECRET}"})
    assert delete["status"] == "hidden", delete
    return {"definitions": definitions(server), "delete": delete["id"]}


def check(server: Any, made: dict[str, Any]) -> None:
    """The delete may be in any phase, because its hour to undo passes as the archive ages."""
    assert len(made["definitions"]) == DEFINITIONS.count("---") + 1
    assert definitions(server) == made["definitions"]
    assert call(server, "GET", "/lookups/teams").decode().split() == TABLE.split()
    teams = collections.Counter(TEAMS[event["user"]] for event in KEPT if event["ms"] > 50)
    for query, rows in [
        ("FROM logins | stats count", [[len(KEPT)]]),
        ("FROM logins | search `slow(50)` | lookup teams user | stats count by team | sort team",
         [list(row) for row in sorted(teams.items())]),
    ]:
        assert ask(server, query)["rows"] == rows, (query, ask(server, query))
    tagged = data(server, "POST", "/query", {"q": "index=logins tag=known | stats count", "dialect": "splunk"})
    assert tagged["rows"] == [[sum(event["user"] == "ann" for event in KEPT)]], tagged
    assert data(server, "GET", "/deletes/" + made["delete"])["status"] != "undone"


def check_pipeline_and_erasure(binary: str, server: Any, made: dict[str, Any], directory: str) -> None:
    ingest(server, [{"password": "hunter2"}], Index="shop", Source="shop")
    [event] = server.query("FROM shop", PATIENCE)
    assert "hunter2" not in json.dumps(event), event
    path = "/deletes/" + made["delete"]
    # What a kill during an upload leaves, and this test's own kill only sometimes does.
    for uploads in glob.glob(os.path.join(directory, "**", "objects", ".uploads"), recursive=True):
        with open(os.path.join(uploads, "cut-short"), "w") as file:
            file.write(SECRET)
    call(server, "POST", path + "/erase", allowed=(409,))
    c.await_true("the erasure", lambda: data(server, "GET", path)["status"] == "erased", PATIENCE)
    assert data(server, "GET", path)["erased_events"] == len(LOGINS) - len(KEPT)
    check(server, made)
    stores = [os.path.join(directory, name) for name in ("data", "objects")]
    found = find_text(binary, SECRET, *filter(os.path.exists, stores))
    assert not found, found
