import assert from "node:assert/strict";
import { test } from "node:test";
import { splitAtUrls } from "./urls";

test("an address ends before the punctuation around it", () => {
  for (const url of ["https://a.example/x?y=1&z#w", "http://[::1]:80/a_(b)"])
    for (const [before, after] of [
      ["see ", "."],
      ["(", "), then"],
      ['{"u":"', '"}'],
      ["", "\u202egpj"],
    ])
      assert.deepEqual(splitAtUrls(`${before}${url}${after}`), [before, url, after]);
});

test("other schemes, disguised hosts and cut addresses stay text", () => {
  for (const text of [
    "javascript:alert(1)",
    "data:text/html,x",
    "//a.example",
    "http://...",
    "https://a.example@b.example",
    "https://\u0430.example",
  ])
    assert.deepEqual(splitAtUrls(text), [text]);
  assert.equal(splitAtUrls("https://a.example/lo", true).length, 1);
});
