// The page reads Lynx Flow as the server does.
import assert from "node:assert/strict";
import { test } from "node:test";
import { expectedAt } from "./cursor";
import { withIndexChosen } from "./index_scope";
import { tokenize } from "./lexer";
import { eventsQuery, madeFields, optionOf, withoutTimeOptions } from "./pipeline";

const textsOf = (query: string, wanted: string) =>
  tokenize(query).flatMap(({ kind, text }) => (kind === wanted ? [text] : []));

test("Flow's clauses are keywords only where they have a meaning", () => {
  assert.deepEqual(textsOf("| group by a compute count() | order by n desc", "keyword"), [
    "by",
    "compute",
    "by",
    "desc",
  ]);
  assert.deepEqual(textsOf("compute xor | table desc, every, top", "keyword"), []);
  assert.deepEqual(textsOf('| let m = f"{a}"', "string"), ["f", '"{a}"']);
});

test("a comparison after a pipe is a where", () => {
  assert.deepEqual(textsOf("a | rate > 5 | rate per 5m | search <b>", "command"), [
    "rate",
    "search",
  ]);
  assert.equal(eventsQuery("a | status >= 500 | stats count"), "a | status >= 500");
  assert.equal(expectedAt("| status = ").kind, "value");
});

test("let makes fields", () => assert.deepEqual(madeFields("| let a = 1, b = 2"), ["a", "b"]));

test("a range after from is the query's own time range", () => {
  const query = "from a, b[-7d..-1d] | take 1";
  assert.deepEqual([optionOf(query, "earliest"), optionOf(query, "latest")], ["-7d", "-1d"]);
  assert.equal(optionOf("from a[-1h]", "latest"), undefined);
  assert.equal(optionOf(query, "index"), undefined);
  assert.equal(withoutTimeOptions(query), "from a, b | take 1");
  assert.equal(
    withIndexChosen({ q: query, in: "", dialect: "" }, "c"),
    "from c[-7d..-1d] | take 1",
  );
  assert.equal(withoutTimeOptions("from a where x IN [b]"), "from a where x IN [b]");
});
