import assert from "node:assert/strict";
import { test } from "node:test";
import { formatAddress, type Place, parseAddress } from "./address";

test("an address holds everything, whatever is in the texts", () => {
  const event = { id: "a&b", time: "2026-01-15T10:30:00.000000001Z", index: "main", source: "" };
  const place: Place = {
    ...parseAddress(""),
    q: 'a="#1" | x&y+%3A\n',
    columns: ["a,b", "é"],
    filters: ['host="a=b&c"', "status=500"],
    variables: ["route=#1"],
    tab: "patterns",
    event,
    around: true,
  };
  assert.deepEqual(parseAddress(formatAddress(place)), place);
  assert.deepEqual(parseAddress(formatAddress({ ...place, columns: [] })).columns, []);
});

test("what is left out or unknown is the default", () => {
  assert.equal(formatAddress(parseAddress("#tab=none&other=1&from=")), "#");
});
