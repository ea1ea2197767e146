import assert from "node:assert/strict";
import { test } from "node:test";
import { diffTexts } from "./diff";

function longestCommon(a: string, b: string): number {
  if (!a || !b) return 0;
  if (a[0] === b[0]) return 1 + longestCommon(a.slice(1), b.slice(1));
  return Math.max(longestCommon(a.slice(1), b), longestCommon(a, b.slice(1)));
}

test("a difference has both texts, and keeps as many lines as possible", () => {
  const words = Array.from({ length: 64 }, (_, n) => n.toString(2).slice(1));
  for (const a of words)
    for (const b of words) {
      const lines = diffTexts([...a].join("\n"), [...b].join("\n"));
      const only = (signs: string) =>
        lines.map(([sign, text]) => (signs.includes(sign) ? text : "")).join("");
      assert.deepEqual([only(" -"), only(" +"), only(" ").length], [a, b, longestCommon(a, b)]);
    }
});

test("very long texts are shown as replaced", () => {
  assert.equal(diffTexts("a\n".repeat(30_000), "a\n".repeat(30_001)).length, 60_001);
});
