import assert from "node:assert/strict";
import { test } from "node:test";
import { adviceForPage } from "./advice";

test("advice loses options, routes and listing commands, and keeps the rest", () => {
  for (const [given, shown] of [
    ["retry later; if it never comes back, use --force", "retry later"],
    ["change the file, save a copy, or add ?force=true", "change the file, save a copy"],
    ["start it with --auth, or set auth.enabled", "set auth.enabled"],
    ["name the team, as in --team shop", "name the team"],
    ["`lynxdb dashboards` lists them", ""],
    ["use `| head N`, or POST /api/v1/query", "use `| head N`"],
    ["run `lynxdb restore --finish` first", "run `lynxdb restore --finish` first"],
  ] as const)
    assert.equal(adviceForPage(given), shown);
});
