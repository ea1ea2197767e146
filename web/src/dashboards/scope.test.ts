import assert from "node:assert/strict";
import { test } from "node:test";
import type { Spec } from "../api/dashboards";
import { formatFor } from "../format/units";
import { NOTHING_OPEN } from "../state/address";
import { pauseAfter, scopeOf, withValues } from "./scope";
import { searchQueryOf } from "./search_query";

const SPEC: Spec = {
  dashboard: "shop",
  title: "Shop",
  description: "",
  since: "6h",
  refresh: "30s",
  filters: ["status", "host"],
  variables: { slow: { default: 500 }, env: { default: "prod" } },
  panels: [],
};

test("a filter's values keep their types in the address, and All sends nothing", () => {
  const values = [500, "500", null, "null", true, "", 'a="b"', '"q"', "1.10", "9007199254740993"];
  const filters = withValues(["unknown=1"], "status", values);
  assert.deepEqual(scopeOf(SPEC, { ...NOTHING_OPEN, filters, variables: ["slow=9"] }, "UTC"), {
    from: "-6h",
    to: "now",
    tz: "UTC",
    filters: { status: values },
    variables: { slow: 9, env: "prod" },
  });
});

test("a slow dashboard is refreshed less often", () => {
  assert.equal(pauseAfter(100, "30s"), 30_000);
  assert.equal(pauseAfter(100, "1m30s"), 90_000);
  assert.equal(pauseAfter(20_000, "30s"), 80_000);
  assert.equal(pauseAfter(100, "off"), null);
});

test("the search for a panel has its filters, and its variables as literals", () => {
  assert.equal(
    searchQueryOf(
      'ms>$slow | stats count(eval(env=$env)) AS "$env" by host | where x>2*$slow',
      'ms>5 | where host="a"',
      { slow: 5, env: 'a" | head 1' },
    ),
    'ms>5 | where host="a" | stats count(eval(env="a\\" | head 1")) AS "$env" by host | where x>2*5',
  );
  assert.equal(searchQueryOf("$a = x; FROM $a", undefined, {}), "$a = x; FROM $a");
});

test("the search for a panel keeps a filter on a field that a late lookup adds", () => {
  const rest = "stats count by host | lookup owners host OUTPUT name AS team";
  assert.equal(
    searchQueryOf(
      `| ${rest} | head 3`,
      "FROM main",
      {},
      { team: ["a", null], name: ["x"], host: [1] },
    ),
    `FROM main | ${rest} | where team="a" OR isnull(team) | head 3`,
  );
});

test("units scale, and an unknown one is a suffix", () => {
  const shown = (unit: string, value: number) => formatFor(unit)?.(value);
  assert.deepEqual(
    [shown("ms", 12.34), shown("s", 90), shown("us", 5), shown("bytes", -2048), shown("req/s", 3)],
    ["12.3 ms", "90 s", "5 µs", "-2 KB", "3 req/s"],
  );
});
