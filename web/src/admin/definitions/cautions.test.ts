import assert from "node:assert/strict";
import { test } from "node:test";
import { cautionsOf } from "./cautions";

const NARROW = "can: [read]\nindexes: [web-*]\nwhere: team=a\nhide: [card, user.*]";

test("each widening of a role is named, and no narrowing", () => {
  const wide = "can: [read, edit]\nhide: [user.*]";
  assert.deepEqual(
    cautionsOf("role", NARROW, wide).map((text) => text.replace(/.* will /, "")),
    [
      "see all events of its indexes, instead of only those that match `team=a`",
      "have access to all indexes",
      "see what was hidden: card",
      "gain these abilities: edit",
    ],
  );
  assert.deepEqual(cautionsOf("role", wide, NARROW), []);
  assert.deepEqual(cautionsOf("role", NARROW, NARROW.replace("web-*", "web-1")), []);
  assert.deepEqual(cautionsOf("role", NARROW, ""), []);
});

test("a name that matches no index is pointed out", () => {
  const of = (name: string) => cautionsOf("index", "", `index: ${name}`, ["web", "a-b"]).join();
  assert.match(of("We*"), /Did you mean `web`/);
  assert.match(of("a.b"), /No index matches `a.b` yet/);
  assert.equal(of("w*"), "");
});
