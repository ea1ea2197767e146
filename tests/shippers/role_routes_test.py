"""Every route of docs/openapi.yaml with every kind of role. A route that RULES does not name fails the test."""

import json
import os
import re
import subprocess
import time
from pathlib import Path
from urllib.parse import quote

from deployment import await_true, run
from role_support import define_role, key_with

WEB = {"indexes": ["web-*"]}
WRITES = {"ingest", "edit", "alert", "delete"}
# The definition of each role, and what it is expected to allow.
ROLES = {
    "shipper": ({"can": ["ingest"], **WEB}, {"ingest"}),
    "viewer": ({"can": ["read"]}, {"read", "monitor"}),
    "web-viewer": ({"can": ["read"], **WEB}, {"read"}),
    "filtered": ({"can": ["read"], "where": "app=pay", "hide": ["card"]}, {"read"}),
    "editor": ({"can": ["read", "edit"], **WEB}, {"read", "edit"}),
    "alerter": ({"can": ["read", "alert"], **WEB}, {"read", "alert"}),
    "deleter": ({"can": ["read", "delete"], **WEB}, {"read", "delete"}),
    "web-admin": ({"can": ["admin"], "team": "web", **WEB}, {"read"} | WRITES),
    "admin": ({"can": ["admin"]}, {"read", "monitor", "admin"} | WRITES),
    "deleted": ({"can": ["admin"]}, set()),
}

V1 = "/api/v1"
LOKI = "/loki/api/v1"
ES = "(/api/v1/(es|ingest))?"
# What "METHOD PATH" needs: the first match counts. A set means any of its members.
RULES = [
    (f"GET (({V1})?/health|/health/(live|ready)|/ready|/metrics|{V1}/openapi.yaml)", "nothing"),
    (r"OPTIONS (/mcp|.*/(collector|hec)(/(event|raw|ack))?(/1\.0)?)", "nothing"),
    (f"(GET|POST) {V1}/auth/sign-in|(POST|DELETE) {V1}/auth/session", "nothing"),
    (r"GET .*/(collector|hec)/health(/1\.0)?", "nothing"),
    (f"GET (/mcp|{V1}/(language|shippers|auth/status|auth/explain))", "nothing"),
    (f"(GET|POST|PUT|DELETE) {V1}/auth/(keys(/{{id}}(/rules|/rotate|/old-secrets)?)?|rotate-root|mode)", "root"),
    (f"(GET|POST|DELETE) {V1}/auth/tokens(/{{id}})?", "person"),
    (f"GET {V1}/auth/(refused|sessions)|DELETE {V1}/auth/(sessions/{{id}}|people/{{name}})", "admin"),
    (f"GET {V1}/(status|stats|usage|pipelines|cache/stats|cluster/(status|partitions|rates))", "monitor"),
    (f"(PUT|POST|DELETE|GET) {V1}/(snapshots|segments)/({{id}}(/(renew|object|repair|parts/{{part}}))?|verify)",
     "admin"),
    (f"POST {V1}/(restore/finish|pipelines/test|retention/skip-grace|indexes/{{name}}/(undrop|skip-grace))", "admin"),
    (f"(PUT|DELETE) {V1}/indexes/{{name}}|DELETE {V1}/(cache|cluster/nodes/{{node}})", "admin"),
    (f"POST {V1}/cluster/(flush|share-store|rebalance|replication|salvage/restore|nodes/{{node}}/drain)", "admin"),
    (f"POST {V1}/cluster/partitions/{{partition}}/recover|(GET|DELETE) {V1}/cluster/salvage", "admin"),
    (f"(POST|PATCH|DELETE) {V1}/views(/{{name}}(/backfill|/undrop|/skip-grace)?)?", "admin"),
    (f"GET {V1}/views(/{{name}}(/backfill)?)?", "read"),
    (f"GET {V1}/receivers", "read"),
    (f"(GET|POST) {V1}/deletes(/{{id}}(/undo|/erase)?)?", "delete"),
    (f"POST {V1}/(silences|receivers/{{name}}/test)|DELETE {V1}/silences/{{id}}", "alert"),
    (f"POST {V1}/queries/{{id}}/trigger", "alert"),
    (f"(PUT|DELETE) {V1}/((dashboards|lookups|definitions/{{kind}})/{{name}}|queries/{{id}})|POST {V1}/queries",
     "edit"),
    (f"(POST|DELETE) {V1}/(definitions/{{kind}}/{{name}}/(adopt|share|undo|versions)|queries/{{id}}/share)", "edit"),
    (f"GET {V1}/definitions/{{kind}}/{{name}}/versions", "read"),
    ("(POST|DELETE) /(loki/api/v1|api/prom)/rules/.*", "alert"),
    ("GET (/(loki/api/v1|api/prom)/rules.*|/prometheus/api/v1/(rules|alerts))", "read"),
    (f"PUT {V1}/definitions", {"edit", "alert"}),
    (f"GET {V1}/((dashboards|lookups)(/{{name}})?|definitions(/{{kind}}(/{{name}})?)?|queries(/{{id}})?)", "read"),
    (f"GET {V1}/(alerts(/history|/groups/{{name}})?|silences)|POST {V1}/alerts/test", "read"),
    (f"GET {V1}/(query|query/explain|histogram|tail|events/{{id}}|fields(/{{name}}/values)?|sources|indexes)", "read"),
    ("GET /loki/api/v1/tail", "read"),
    (f"POST (/mcp|{V1}/(query|query/stream|query/batch|queries/{{id}}/run))", "read"),
    (f"(GET|DELETE) {V1}/query/((jobs|running)(/{{id}}(/stream)?)?|slow)", "read"),
    (f"(GET|POST) {ES}((/{{index}})?/_(m?search|count|field_caps|mapping)|/_query|/_resolve/index/{{index}})", "read"),
    (f"(GET|POST) {LOKI}/(query(_range)?|format_query|labels?|(label|detected_field)/{{name}}/values|series)", "read"),
    (f"(GET|POST) {LOKI}/(index/(stats|volume(_range)?)|detected_(labels|fields)|patterns)", "read"),
    (f"(GET|POST) {LOKI}/(status/buildinfo|drilldown-limits)", "read"),
    (f"POST ({V1}/ingest(/raw|/bulk)?|/loki/api/v1/push|/upload|(/api/v1)?(/otlp)?/v1/logs|/api/v2/logs|/v1/input)",
     "ingest"),
    (f"POST {V1}/ingest/firehose", "ingest"),
    (r"(GET|POST) .*/(collector|hec)(/(event|raw|ack))?(/1\.0)?|GET /api/v1/validate", "ingest"),
    (f"(PUT|POST) {ES}((/{{index}})?/_(bulk|refresh)|/{{index}}(/_(doc|create)(/{{id}})?)?)", "ingest"),
    (f"PUT {ES}/_((index_|component_)?template|ilm/policy|ingest/pipeline|data_stream)/{{name}}", "ingest"),
    # What Elasticsearch clients ask before they begin. _cat/indices lists only what the caller may read.
    (f"(GET|HEAD) {ES}(/|/{{index}}|(/{{index}})?/_refresh|/_cat/(indices(/{{index}})?|health|{{name}}))?", "nothing"),
    (f"GET {ES}/_(cluster/(health(/{{index}})?|settings)|nodes((/{{node}})?/{{kind}})?|license|xpack(/license)?)",
     "nothing"),
    (f"GET {ES}/_((index_|component_)?template|ilm/policy|ingest/pipeline|data_stream|alias)/{{name}}", "nothing"),
    (f"GET {ES}/_security/(_authenticate|{{kind}}/{{name}})", "nothing"),
]


def methods_in(text, indent):
    return re.findall(f"^ {{{indent}}}(get|head|post|put|patch|delete|options):", text, re.MULTILINE)


def documented_routes():
    """Read by indentation, as Python has no YAML parser. server_api_test compares the file with the router."""
    text = (Path(__file__).resolve().parents[2] / "docs/openapi.yaml").read_text()
    paths, components = text.split("\npaths:\n")[1].split("\ncomponents:\n")
    path_items = components.split("\n  pathItems:\n")[1]
    shared = dict(re.findall(r"^    (\w+):\n((?:     .*\n|\n)*)", path_items, re.MULTILINE))
    for path, item in re.findall(r"^  \"?(/[^\s\"]*)\"?:(.*\n(?:   .*\n|\n)*)", paths + "\n", re.MULTILINE):
        reference = re.search(r"pathItems/(\w+)", item)
        methods = methods_in(shared[reference[1]], 6) if reference else methods_in(item, 4)
        assert methods, path
        for base in re.findall(r"{url: (\S+)}", item) or ["/"]:
            for method in methods:
                yield method.upper(), (base.rstrip("/") + path).rstrip("/") or "/"


def needs_of(method, path):
    for pattern, needs in RULES:
        if re.fullmatch(pattern, f"{method} {path}"):
            return needs if isinstance(needs, set) else {needs}
    raise AssertionError(f"which roles may use {method} {path}? Add it to RULES.")


def visit(db, method, path, headers):
    """A request that reads web-1 if it reads anything, and changes nothing."""
    target = re.sub(r"{\w+}", "word", path.replace("{index}", "web-1").replace("{kind}", "dashboard"))
    body = None
    if needs_of(method, path) == {"admin"}:
        target += "?no_such_parameter=1"  # Refused with 400, but only after the key is accepted.
    elif path.startswith(LOKI) and needs_of(method, path) == {"read"} and "/rules" not in path:
        target += "?query=" + quote('{index=~".+"}')
    elif method == "GET" and re.search("/(query|query/explain|histogram)$", path):
        target += "?q=FROM+web-1"
    elif path.endswith("/tail"):
        target += "?q=FROM+web-1|head+1"
    elif re.search("/query(/stream)?$", path):
        body = {"q": "FROM web-1"}
    elif path.endswith("/query/batch"):
        body = {"queries": [{"q": "FROM web-1"}]}
    elif method == "PUT" and path.endswith("/definitions"):
        body = {"files": {}}
    return db.request(method, target, body, {**headers, "X-Index": "web-1"})


def send_events(db):
    db.post("/api/v1/ingest?index=web-1", '{"app":"pay","card":"cardsecret"}\n{"app":"rowsecret"}')
    db.post("/api/v1/ingest?index=staff", '{"app":"indexsecret"}')


def hidden_from(name, may):
    return b"indexsecret" if "read" in may and name != "filtered" else b"(card|row|index)secret"


def check_route_table(db, callers):
    """`callers` maps a name to its headers and what it may do."""
    routes = list(documented_routes())
    assert len(routes) > 250
    wrong = []
    for method, path in routes:
        needs = needs_of(method, path)
        for name, (headers, may) in callers.items():
            status, answer = visit(db, method, path, headers)
            is_allowed = bool(needs & (may | {"nothing"}))
            if status == 401 or status == 500 or (status == 403) == is_allowed:
                wrong.append(f"{name}: {method} {path} gave {status} {answer[:160]}")
            if "monitor" not in may and re.search(hidden_from(name, may), answer):
                wrong.append(f"{name}: {method} {path} shows {answer[:400]}")
    assert not wrong, "\n".join(wrong[:40])


def check_every_route(db):
    send_events(db)
    callers = {}
    for name, (members, may) in ROLES.items():
        assert define_role(db, name, **members) == 200
        callers[name] = key_with(db, name), may
    callers["sum"] = key_with(db, "shipper", "editor", "alerter"), {"ingest", "read", "edit", "alert"}
    assert db.request("DELETE", "/api/v1/definitions/role/deleted")[0] == 200
    for node in db.nodes:
        assert node.request("GET", "/api/v1/indexes", None, callers["deleted"][0])[0] == 403
    check_route_table(db, callers)


def check_rights_keep_their_indexes(db):
    send_events(db)
    assert define_role(db, "all-reader", can=["read"]) == 200
    assert define_role(db, "lead", can=["admin"], team="web", groups=["web-leads"], **WEB) == 200
    lead = key_with(db, "lead", "all-reader")
    for index, status in ("web-1", 200), ("staff", 403):
        assert db.request("POST", f"/api/v1/ingest?index={index}", "line", lead)[0] == status
        preview = {"index": index, "filter": "app=none", "dry_run": True}
        assert db.request("POST", "/api/v1/deletes", preview, lead)[0] == status

    assert define_role(db, "web.viewer", lead, can=["read"], team="web", indexes=["web-1"]) == 200
    assert define_role(db, "web.viewer", lead, can=["read"], team="web", indexes=["staff"]) == 403
    for group, status in ("*", 403), ("payments", 403), ("web-leads", 200):
        role = {"role": "web.guest", "can": ["read"], "team": "web", "groups": [group], **WEB}
        assert db.request("PUT", "/api/v1/definitions/role/web.guest?dry_run=true", json.dumps(role), lead)[0] == status
    assert define_role(db, "all-reader", lead, can=["read"], team="web", **WEB) == 403
    assert db.request("DELETE", "/api/v1/definitions/role/all-reader", None, lead)[0] == 403
    listed = json.loads(db.request("GET", "/api/v1/definitions/role", None, lead)[1])["data"]["definitions"]
    assert [each["name"] for each in listed] == ["web.viewer"], listed
    assert define_role(db, "web.other", key_with(db, "web.viewer"), can=["read"], team="web", **WEB) == 403
    for wanted in {"roles": ["nowhere"]}, {"roles": []}, {"roles": ["lead"], "scope": "admin"}:
        assert db.request("POST", "/api/v1/auth/keys", {"name": "k", **wanted})[0] == 400, wanted
    changes = 'FROM _audit | search action=definition target="*web.viewer*" roles="*lead*"'
    await_true("the audit record", lambda: db.count(changes) == 1)


def check_people_and_explain(db):
    send_events(db)
    pay = {"can": ["read"], "team": "pay", "where": "app=pay", "hide": ["card"], **WEB}
    assert define_role(db, "pay", groups=["pay-*"], **pay) == 200
    ana = {"Authorization": "", "Remote-User": "ana", "Remote-Groups": "pay-eu"}
    status, answer = db.request("POST", "/api/v1/query", {"q": "FROM *"}, ana)
    assert status == 200 and b"pay" in answer and b"secret" not in answer, answer

    environment = {**os.environ, "LYNXDB_SERVER": "http://%s:%d" % db.address(), "HOME": db.directory,
                   "LYNXDB_TOKEN": db.headers["Authorization"].split()[1]}
    printed = subprocess.run([db.binary, "keys", "explain", "ana", "--group", "pay-eu", "--format", "ndjson"],
                             env=environment, capture_output=True, check=True, timeout=30).stdout
    grant = json.loads(printed)
    assert (grant["through"], grant["team"], grant["where"]) == ("role pay", "pay", "app=pay"), grant
    assert b"role pay" in db.request("GET", "/api/v1/auth/explain", None, ana)[1]
    assert db.request("GET", "/api/v1/auth/explain?name=root", None, ana)[0] == 403

    assert define_role(db, "pay", groups=["others"], **pay) == 200
    assert db.request("POST", "/api/v1/query", {"q": "FROM *"}, ana)[0] == 403


def check_rules_follow_their_roles(db):
    for event in {"app": "pay", "card": "cardsecret"}, {"app": "rowsecret"}:
        db.post("/api/v1/ingest?index=paged", {**event, "timestamp": int(time.time()) - 60})
    pager = {"indexes": ["paged"], "where": "app=pay", "hide": ["card"]}
    assert define_role(db, "pager", can=["read", "alert"], **pager) == 200
    headers = key_with(db, "pager")
    rule = {"alerts": "paging", "interval": "1s", "rules": [
        {"alert": "Seen", "window": "10m",
         "expr": 'FROM paged | fillnull value="none" card | stats count by app, card'}]}
    status, answer = db.request("PUT", "/api/v1/definitions/alerts/paging", json.dumps(rule), headers)
    assert status == 200, answer

    def rules():
        answer = db.request("GET", "/api/v1/alerts", None, headers)[1]
        assert b"secret" not in answer, answer
        return answer

    await_true("the alert", lambda: b'"app":"pay"' in rules())
    assert define_role(db, "pager", can=["read"], **pager) == 200
    await_true("the rule to fail", lambda: b"none of its roles" in rules())
    assert b'"app":"pay"' not in rules()


def check_misspelled_fields_get_a_warning(db):
    db.post("/api/v1/ingest?index=typos", {"card": "c", "namespace": "n"})
    role = {"role": "typos", "can": ["read"], "indexes": ["typos"], "where": "NOT namspace=x", "hide": ["Card"]}
    status, answer = db.request("PUT", "/api/v1/definitions/role/typos", json.dumps(role))
    holder = key_with(db, "typos")
    for text in answer, db.request("GET", "/api/v1/auth/explain?name=typos")[1]:
        assert status == 200 and b"did you mean 'card'" in text and b"did you mean 'namespace'" in text, text
    assert json.loads(db.request("GET", "/api/v1/auth/explain", None, holder)[1])["data"]["grants"][0]["problem"] == ""


def check_sign_in_that_admits_nobody_shows_in_status(db):
    """It must run before any role has groups."""
    assert b"nobody can sign in" in db.request("GET", "/api/v1/status")[1]
    assert define_role(db, "guests", can=["read"], groups=["guests"], **WEB) == 200
    assert b"nobody can sign in" not in db.request("GET", "/api/v1/status")[1]


if __name__ == "__main__":
    run([check_sign_in_that_admits_nobody_shows_in_status, check_every_route, check_rights_keep_their_indexes,
         check_people_and_explain, check_rules_follow_their_roles, check_misspelled_fields_get_a_warning],
        keys=True, settings={"auth.proxy.user_header": "Remote-User", "auth.proxy.groups_header": "Remote-Groups",
                             "auth.proxy.networks": ["127.0.0.1/32"], "auth.enabled": True})
