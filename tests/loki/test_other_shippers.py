"""What LogQL sees of OpenTelemetry's records, Fluent Bit's documents and lines that name no level field."""

import json

from loki_client import END, NS, START, before_and_after_flush, entry, get, lines, points, push

AT = START + NS


def test_otlp_records_have_lokis_labels(db):
    body = {"level": "ERROR", "host": "shop.example.com", "source": "stripe", "namespace": "b", "k8s_pod_name": "x"}
    promoted = {"service.name": "shop", "deployment.environment": "prod", "k8s.namespace.name": "web",
                "k8s.pod.name": "shop-1"}
    attributes = [{"key": name, "value": {"stringValue": text}}
                  for name, text in {**promoted, "k8s.node.name": "node-1"}.items()]
    record = {"timeUnixNano": str(AT), "severityText": "ERROR", "body": {"stringValue": json.dumps(body)}}
    db.post("/otlp/v1/logs", {"resourceLogs": [{"resource": {"attributes": attributes},
                                               "scopeLogs": [{"scope": {"name": "cart"}, "logRecords": [record]}]}]})
    expected = {**body, "k8s_pod_name": "shop-1", "k8s_pod_name_extracted": "x", "scope_name": "cart"}
    for _ in before_and_after_flush(db):
        for name, text in expected.items():
            query = f'{{namespace="web"}} | json | {name}="{text}"'
            assert [labels[name] for _, _, labels in lines(db, query)] == [text]
            counts = points(db, "query", f"sum by ({name}) (count_over_time({query} [1h]))", time=END)
            assert counts == {END: {((name, text),): 1}}
        for name, text in promoted.items():
            assert name.replace(".", "_") in get(db, "labels")["data"]
            assert get(db, f"label/{name.replace('.', '_')}/values")["data"] == [text]
        assert "k8s_node_name" not in get(db, "labels")["data"]


def test_a_line_cannot_choose_its_namespace_with_another_shippers_name(server):
    resource = {"attributes": [{"key": "k8s.namespace.name", "value": {"stringValue": "hr"}}]}
    record = {"timeUnixNano": str(AT), "body": {"stringValue": "failed kubernetes.namespace_name=shop"}}
    server.post("/otlp/v1/logs", {"resourceLogs": [{"resource": resource, "scopeLogs": [{"logRecords": [record]}]}]})
    for _ in before_and_after_flush(server):
        assert [len(lines(server, f'{{namespace="{name}"}}')) for name in ("hr", "shop")] == [1, 0]


def test_a_line_filter_finds_what_the_shipper_escaped(server):
    line = "level=error it's 1+1"
    document = json.dumps({"@timestamp": AT // NS, "log": line, "kubernetes": {"container_name": "api"}})
    escaped = document.replace("=", r"\u003d").replace("'", r"\u0027").replace("+", r"\u002B")
    server.post("/_bulk", '{"create":{"_index":"fluent-bit"}}\n' + escaped + "\n")
    for _ in before_and_after_flush(server):
        for word in line.split():
            assert [text for _, text, _ in lines(server, f'{{service_name="api"}} |= "{word}"')] == [line]


def test_a_line_filter_finds_escaped_text_that_the_field_log_lacks(server):
    coloured, nested = "\x1b[31mÉchec\x1b[0m", json.dumps({"log": "other", "city": "Zürich"}, ensure_ascii=False)
    for line in coloured, nested:
        document = {"@timestamp": AT // NS, "log": line, "stream": "stdout", "kubernetes": {"container_name": "api"}}
        server.post("/_bulk", '{"create":{"_index":"fluent-bit"}}\n' + json.dumps(document) + "\n")
    for _ in before_and_after_flush(server):
        for word, line in {"[31mÉchec": coloured, "Zürich": nested}.items():
            assert [text for _, text, _ in lines(server, f'{{service_name="api"}} |= "{word}"')] == [line]


def test_a_container_document_shows_its_line(db):
    pairs, document = 'level=error msg="no café" path=/a', '{"level":"warn","n":1}'
    for line in pairs, document:
        wrapped = {"@timestamp": AT // NS, "log": line + "\n", "kubernetes": {"container_name": "api", "pod_id": "7"}}
        db.post("/_bulk", '{"create":{"_index":"fluent-bit"}}\n' + json.dumps(wrapped) + "\n")
    for _ in before_and_after_flush(db):
        for stages, expected in {
                '| logfmt | level="error"': [pairs], '|= `msg="no`': [pairs], '|= "café"': [pairs], '|= "pod_id"': [],
                "| json | n=1": [document], '| json x="n", id="kubernetes.pod_id" | x="1", id="7"': [document],
                '| json | kubernetes_pod_id="7", __error__=""': [pairs, document],
                '| line_format "{}" | json | kubernetes_pod_id="7"': [],
                '| json | line_format "{{.log}}" | logfmt | level="error"': [pairs + "\n"]}.items():
            assert [line for _, line, _ in lines(db, '{service_name="api"} ' + stages)] == expected, stages


def test_services_are_named_by_their_fields(server):
    documents = [{"service": "a", "container": "x"}, {"service": {"name": "b"}}, {"program": "c"},
                 {"event": "paid", "fields": {"job": "d"}}, {"event": "service=x", "fields": {"job": "e"}},
                 {"kubernetes": {"container": {"name": "f"}}}, {"CONTAINER_NAME": "g", "SYSLOG_IDENTIFIER": "x"}]
    server.post("/api/v1/ingest", [{"time": AT // NS, **each} for each in documents])
    for _ in before_and_after_flush(server):
        assert get(server, "label/service_name/values")["data"] == list("abcdefg")
        assert [len(lines(server, f'{{service_name="{name}"}}')) for name in "abcdefgx"] == [1] * 7 + [0]


def test_a_level_word_is_the_last_resort(server):
    levels = {"10:00:00  WARN 1 --- pool is full": "warn", "http: TLS handshake error from a client": "error",
              "msg=error level=info": "info", "a Warning, then an error": "warn", "no errors in /error": "unknown"}
    push(server, [entry(AT, line, app="shop") for line in levels])
    for _ in before_and_after_flush(server):
        assert {line: labels["detected_level"] for _, line, labels in lines(server, '{app="shop"}')} == levels


def test_a_long_url_is_accepted_but_not_a_long_header(server):
    push(server, [entry(AT, "found", app="shop-7d9f8c6b5-3999")])
    selector = '{app=~"' + "|".join(f"shop-7d9f8c6b5-{i:04}" for i in range(4000)) + '"}'
    assert len(selector) > 80_000
    assert len(lines(server, selector)) == 1
    assert points(server, "query", f"sum(count_over_time({selector}[1h]))", time=END) == {END: {(): 1}}
    assert server.request("GET", "/ready", None, {"X-Long": "x" * 70_000})[0] == 431
