import assert from "node:assert/strict";
import { test } from "node:test";
import { parse } from "yaml";
import { ANY, conditionForSearch, conditionOf, exprOf, isEventRule } from "./condition";
import { firingPerBucket } from "./firing";
import { outlineOf, readRule, withRules, writeRule } from "./rule_text";
import { BLANK_RULE } from "./templates";

const GROUP = `# Checkout
groups:
  - name: shop
    interval: 30s
    notify: [ops]
    rules:
      # The one that matters
      - alert: ManyErrors
        expr: status>=500 | stats count by service | where count > 50
        window: 5m # not shorter
        keep_firing_for: 10m
        labels: {severity: critical, release: 1.10}
      - alert: OutOfMemory
        expr: '"out of memory"'
        by: [host]
`;

test("a search becomes a rule without its time range, its sorting or its time buckets", () => {
  const expr = (search: string) => exprOf({ ...conditionForSearch(search), column: "p95(ms)" });
  assert.equal(expr(""), "*");
  assert.equal(expr("status>=500 earliest=-1h | sort -ms | head 20"), "status>=500");
  assert.equal(
    expr("| timechart span=5m limit=3 p95(ms) by service"),
    "| stats p95(ms) by service | where `p95(ms)` > 0",
  );
  assert.equal(expr("| stats count | where count=0"), "| stats count | where count=0");
  assert.ok(isEventRule(conditionForSearch("timeout | table host, message")));
  assert.ok(!isEventRule(conditionForSearch("timeout | stats count")));
});

test("opening a rule in the form never changes its query", () => {
  for (const expr of [
    "a | stats count by host, zone | where count > 5",
    "a | stats count | where count < 1",
    "a | stats count by host | where count < 1",
    "a | stats count by `x, y` | where count > 1",
    "| stats p95(ms) by host | where `p95(ms)` > 0.5",
    "a | where ms > 5",
    '"| stats count | where count > 5"',
    "a | dedup host | stats count | where count > 5",
  ])
    assert.equal(exprOf(conditionOf(expr, "")), expr);
  assert.deepEqual(conditionOf("a | stats count by host | where count > 5", ""), {
    query: "a",
    test: ">",
    column: "count",
    threshold: "5",
    by: "host",
  });
});

test("an edit keeps comments, other rules and what the form does not show", () => {
  const form = readRule(GROUP, 0);
  assert.deepEqual([form.interval, form.notify, form.severity], ["30s", ["ops"], "critical"]);
  assert.equal(writeRule(GROUP, 0, form), GROUP);
  assert.equal(writeRule(GROUP, 1, readRule(GROUP, 1)), GROUP);
  assert.equal(writeRule(GROUP, 0, { ...form, threshold: "80" }), GROUP.replace("> 50", "> 80"));
  assert.equal(writeRule(GROUP, 0, { ...form, window: "9m" }), GROUP.replace("5m #", "9m #"));
  assert.deepEqual(outlineOf(withRules(GROUP, (i) => i === 1)).rules, ["OutOfMemory"]);
});

test("a rule that becomes an event rule loses its window, and can opt out of its group's receivers", () => {
  const text = writeRule(GROUP, 0, {
    ...readRule(GROUP, 0),
    test: "any",
    notify: [],
    severity: "",
  });
  assert.deepEqual(parse(text).groups[0].rules[0], {
    alert: "ManyErrors",
    expr: "status>=500",
    by: ["service"],
    notify: [],
    labels: { release: 1.1 },
  });
  assert.match(text, /release: 1\.10/);
});

test("whatever is typed stays text", () => {
  const [name, query, summary] = [
    "null",
    '| search "a: #b" \n| where x="\'"',
    "{{ $value }}: - 💥",
  ];
  const form = { ...BLANK_RULE, ...ANY, name, query, summary, interval: "10s" };
  assert.deepEqual(parse(writeRule("", 0, form, "true")), {
    alerts: "true",
    interval: "10s",
    rules: [{ alert: name, expr: query, annotations: { summary } }],
  });
});

test("an alert counts once in each bucket that it touches", () => {
  const at = (ms: number) => new Date(ms).toISOString();
  const periods = [
    { labels: { host: "a" }, from: at(5), to: at(20) },
    { labels: { host: "b" }, from: at(10), to: at(10) },
    { labels: { host: "b" }, from: at(12), to: at(12) },
    { labels: { host: "c" }, from: at(35), to: null },
  ];
  assert.deepEqual(firingPerBucket(periods, [0, 10, 20, 30, 40], 10), [1, 2, 0, 1, 1]);
});

test("a Loki file's rules have its dialect, and the names that the server gives them", () => {
  const rules = "[{alert: A, expr: x}, {record: r, expr: y}, {alert: A, expr: z}]";
  const text = `groups:\n- {name: g, rules: ${rules}}\ndialect: logql\n`;
  assert.deepEqual(outlineOf(text).rules, ["A", "r", "A (2)"]);
  assert.deepEqual(outlineOf(text).isRecording, [false, true, false]);
  assert.equal(readRule(text, 2).dialect, "logql");
});
