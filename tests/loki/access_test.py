"""No endpoint of Loki's query API shows what the key's role or the request's tenant may not see."""

import base64
import json

from loki_client import (CATEGORIZE, END, NS, START, ask, before_and_after_flush, define_role, entry, get, key_with,
                         lines, push, run)

ANY = '{service_name=~".+"}'
PROBED = ["app", "service_name", "tenant", "card", "secretlabel", "secretmeta", "owner"]


def everything(db, headers):
    """The answers of all endpoints, as one text."""
    requests = [(path, {"query": ANY}) for path in ("labels", "detected_labels", "detected_fields", "patterns",
                                                    "index/volume", "index/volume_range", "query_range")]
    requests += [("series", {}), ("index/volume", {"query": ANY, "aggregateBy": "labels"})]
    for stages in "| json", "| logfmt", "| unpack", '| line_format "{{.card}} {{.secretlabel}} {{__line__}}"':
        logs = f"{ANY} {stages} | drop __error__, __error_details__"
        requests += [("query_range", {"query": logs}), ("query", {"query": f"rate({logs} [2h])", "time": END})]
    for name in PROBED:
        requests += [(f"label/{name}/values", {}), (f"detected_field/{name}/values", {"query": ANY}),
                     ("index/volume", {"query": ANY, "targetLabels": name})]
    return "\n".join(json.dumps(get(db, path, {**headers, **flags}, **parameters))
                     for path, parameters in requests for flags in ([{}, CATEGORIZE] if "query" in path else [{}]))


def texts(db, headers, query=ANY):
    return [line for _, line, _ in lines(db, query, headers)]


def check_roles(db):
    at = START + NS
    push(db, [entry(at, '{"user":"ana","card":"secret-1","req":{"id":"7"}}', metadata={"secretmeta": "secret-2"},
                    app="pay", secretlabel="secret-3"),
              entry(at + 1, "user=bo card=secret-4", app="pay"),
              entry(at + 2, "secret line", app="secret-app", secretname="x", owner="secret-5")])
    assert define_role(db, "pay", can=["read"], where="app=pay", hide=["card", "secretlabel", "secretmeta"]) == 200
    reader = key_with(db, "pay")
    for _ in before_and_after_flush(db):
        unrestricted = everything(db, {})
        assert all(f"secret-{i}" in unrestricted for i in range(1, 6))
        shown = everything(db, reader)
        assert '"pay"' in shown and "secret" not in shown, [line for line in shown.split("\n") if "secret" in line]
        assert get(db, "index/stats", reader, query=ANY)["entries"] == 2
        for stages in 'json | user="bo"', 'json | req_id="7"', 'json n=`["req.id"]` | n="7"':
            assert len(texts(db, reader, f"{ANY} | {stages}")) == 1, stages
        for guess in ('{secretlabel="secret-3"}', ANY + ' |= "secret-1"', ANY + ' | secretmeta="secret-2"',
                      ANY + ' | logfmt | card="secret-4"', '{app="secret-app"}'):
            assert texts(db, reader, guess) == [] and texts(db, {}, guess) != [], guess


def check_keys_as_clients_send_them(db):
    token = db.create_key(name="grafana", scope="query")
    basic = "Basic " + base64.b64encode(f"grafana:{token}".encode()).decode()
    shipper = "Bearer " + db.create_key(name="alloy", scope="ingest")
    for authorization, expected in (basic, 200), (f"Bearer {token}", 200), (shipper, 403), ("", 401):
        status, body = ask(db, "labels", {"Authorization": authorization})
        assert status == expected and body.startswith(b"{") == (status == 200), (status, body)
    form = {"Authorization": basic, "Content-Type": "application/x-www-form-urlencoded"}
    assert db.post("/loki/api/v1/query", "query=1%2B1", form)["data"]["result"][1] == "2"


def check_tenants(db):
    def tenant(name):
        return {"X-Scope-OrgID": name}
    push(db, [entry(START + 2 * NS, "of a", app="shop")], tenant("a"))
    push(db, [entry(START + 3 * NS, "of b secret", app="secret-b", secretname="y")], tenant("b"))
    push(db, [entry(START + 4 * NS, "of A secret", app="shop")], tenant("A"))
    push(db, [entry(START + 5 * NS, "tenant=a secret", app="shop")], tenant("c"))
    push(db, [entry(START + 6 * NS, "secret without a tenant", app="shop")])
    assert define_role(db, "shop", can=["read"], where="app=shop") == 200
    reader = key_with(db, "shop")
    push(db, [entry(START + 7 * NS, "tenant=a secret without a header", app="other")])
    assert define_role(db, "a", can=["read"], where="tenant=a") == 200
    of_a = key_with(db, "a")
    assert {"of a", "of b secret", "secret without a tenant"} <= set(texts(db, {}))
    for _ in before_and_after_flush(db):
        shown = everything(db, tenant("a"))
        assert "of a" in shown and "secret" not in shown, shown
        assert get(db, "index/stats", tenant("a"), query=ANY)["entries"] == 1
        assert texts(db, tenant("a|b")) == ["of a", "of b secret"]
        assert texts(db, {**reader, **tenant("a|b")}) == ["of a"]
        assert texts(db, of_a) == ["of a"]
        assert db.post("/api/v1/query", {"q": "| stats count"}, of_a)["data"]["rows"] == [[1]]
        events = db.post("/api/v1/query", {"q": "*"}, of_a)["data"]["events"]
        assert [event["_raw"] for event in events] == ["of a"] and "#" not in str(events)
        assert texts(db, tenant("fake"), '{app="shop"}') == ["secret without a tenant"]
        for name in "*", 'a" OR tenant="b', "nobody":
            assert texts(db, tenant(name)) == [], name
        assert ask(db, "labels", tenant("|"))[0] == 401
    db.reload({"loki.scope_by_tenant": True})
    assert ask(db, "labels", {})[0] == 401
    db.reload({"loki.scope_by_tenant": False})


def check_content_does_not_choose_the_tenant(db):
    def tenant(name):
        return {"X-Scope-OrgID": name}
    at = START + 10 * NS
    strays = [entry(at, "tenant=acme", app="stray"), entry(at + 1, '{"tenant":"acme"}', app="stray"),
              entry(at + 2, "metadata", metadata={"tenant": "acme"}, app="stray"),
              entry(at + 3, "label", app="stray", tenant="acme")]
    owned = [entry(at + 4, "tenant=acme too", app="stray"), entry(at + 5, "labelled", app="stray", tenant="other")]
    push(db, strays)
    push(db, owned, tenant("acme"))
    numbers = ["7", "07", "7.0", "1.10", "1e3", "true", "null", "12345678901234567890", 'a"b\\']
    for i, name in enumerate(numbers):
        push(db, [entry(at + 10 + i, f"line {i}", app="stray")], tenant(name))
    raw = json.dumps({"_time": (at + NS) // NS, "pod": "stray", "tenant": "acme"}, separators=(",", ":"))
    db.post("/api/v1/ingest", raw + "\n")
    envelope = {"time": (at + NS) // NS, "fields": {"pod": "stray"}, "event": {"tenant": "acme"}}
    db.post("/api/v1/ingest", json.dumps(envelope) + "\n")
    for _ in before_and_after_flush(db):
        for name, expected in ("acme", owned), ("fake", strays), ("other", []):
            assert texts(db, tenant(name), '{app="stray"}') == [each.line for each in expected], name
            counted = get(db, "query", tenant(name), query='sum(count_over_time({app="stray"}[2h]))', time=END)
            assert sum(int(series["value"][1]) for series in counted["data"]["result"]) == len(expected), name
        for i, name in enumerate(numbers):
            assert texts(db, tenant(name), '{app="stray"}') == [f"line {i}"], name
        assert [texts(db, tenant(name), '{pod="stray"}') for name in ("acme", "fake")] == [[raw], ['{"tenant":"acme"}']]


if __name__ == "__main__":
    run([check_roles, check_keys_as_clients_send_them, check_tenants, check_content_does_not_choose_the_tenant],
        keys=True)
