import assert from "node:assert/strict";
import { test } from "node:test";
import type { Lowering } from "../api/data";
import { limitOf, settingInFile, storyOf } from "./lowering_words";

test("periods are spelled out in their largest whole unit", () => {
  assert.deepEqual(
    ["360s", "90d", "36h", "1d", "61s", "0"].map((text) => limitOf("retention", text)),
    ["6 minutes", "90 days", "36 hours", "1 day", "61 seconds", "no limit"],
  );
});

test("a limit of the whole server is changed in the file, and an estimate says so", () => {
  const lowering: Lowering = {
    setting: "max_size",
    before: "0",
    after: "1gb",
    events: 1200,
    exact: false,
    delete_at: "",
  };
  assert.equal(settingInFile(lowering), "storage.max_size");
  assert.equal(settingInFile({ ...lowering, index: "web-*" }), "");
  assert.match(
    storyOf(lowering, "noon"),
    /from no limit to 1gb\. From noon on.*up to 1,200 events/,
  );
});
