"""The templates of SPL2 rules format what the rule's roles may see, and nothing else."""

import json
import time

import pytest
from role_support import define_role, key_with
from testbed import await_true

SUMMARY = '{{ $value | printf "%.1f" }} {{ toUpper $row.k8s.pod }} {{ or $row.card "no card" }} {{ print $row.note }}'
EVERYTHING = "{{ . }} {{ range $ }}{{ . }}{{ end }} {{ range $labels }}{{ . }}{{ end }} {{ $row._raw }}"


@pytest.mark.deployment(keys=True)
def test_hidden_fields_stay_hidden(server):
    def put(**annotations):
        window = "| stats count, first(card) AS card, first(note) AS note, first(_raw) AS _raw by k8s.pod"
        rules = [{"alert": "Events", "expr": "FROM main", "by": ["card"], "annotations": annotations},
                 {"alert": "Window", "expr": window, "window": "1h", "annotations": annotations}]
        group = {"alerts": "g", "interval": "1s", "query_offset": "0s", "rules": rules}
        return server.request("PUT", "/api/v1/definitions/alerts/g", json.dumps(group), key)

    def alerts():
        rules = json.loads(server.request("GET", "/api/v1/alerts", None, key)[1])["data"]["rules"]
        found = [alert for rule in rules for alert in rule["alerts"]]
        return found if len(found) == 2 else None

    assert define_role(server, "pager", can=["read", "alert"], hide=["card"]) == 200
    key = key_with(server, "pager")
    status, answer = put(summary="{{ range $row }}{{ . }}{{ end }}")
    assert status == 400 and b"$row needs the name of a column" in answer, answer
    status, answer = put(summary=SUMMARY, everything=EVERYTHING)
    assert status == 200, answer
    event = {"k8s": {"pod": "web"}, "card": "SECRET", "note": "{{ $row.card }}", "timestamp": int(time.time()) - 60}
    server.post("/api/v1/ingest", event)
    for alert in await_true("both alerts", alerts):
        assert alert["annotations"]["summary"] == "1.0 WEB no card {{ $row.card }}"
        assert '"k8s.pod":"web"' in alert["annotations"]["everything"].replace(" ", "")
        assert "SECRET" not in json.dumps(alert)
