import assert from "node:assert/strict";
import { test } from "node:test";
import type { Caller, Grant } from "./api/access";
import { type Need, obstacle } from "./rights";

const NEEDS: Need[] = ["monitor", "admin", "delete", "roles", "backup", "audit", "keys"];
const READER: Grant = {
  through: "role r",
  team: "",
  can: ["read"],
  indexes: ["*"],
  sources: [],
  where: "",
  hide: [],
  problem: "",
};

const allowed = (caller: Caller, seesStatus = true) =>
  NEEDS.filter((need) => !obstacle(caller, need, seesStatus)).join(" ");
const holding = (...grants: Partial<Grant>[]): Caller => ({
  mode: "enforce",
  key: { id: "k", root: false },
  grants: grants.map((grant) => ({ ...READER, ...grant })),
});

test("any restriction takes away what concerns the whole server", () => {
  assert.equal(allowed(holding({})), "monitor");
  assert.equal(allowed(holding({}), false), "");
  for (const limit of [{ indexes: ["web"] }, { sources: ["a"] }, { where: "a=1" }, { hide: ["a"] }])
    assert.equal(allowed(holding(limit)), "");
});

test("an ability has the reach of its own role", () => {
  assert.equal(allowed(holding({ can: ["admin"] })), "monitor admin delete roles backup audit");
  assert.equal(allowed(holding({}, { can: ["admin"], indexes: ["web"] })), "monitor delete");
  assert.equal(allowed(holding({ can: ["admin"], indexes: ["web"], team: "t" })), "delete roles");
});

test("an auditor gets only the audit log", () => {
  assert.equal(allowed(holding({ can: ["audit"] }), false), "audit");
});

test("without a key, the mode decides", () => {
  const modes = ["off", "observe", "enforce"] as const;
  assert.deepEqual(
    modes.map((mode) => allowed({ mode, key: null, grants: [] })),
    ["monitor admin delete roles backup", "monitor admin delete", ""],
  );
});
