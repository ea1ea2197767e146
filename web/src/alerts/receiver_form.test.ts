import assert from "node:assert/strict";
import { test } from "node:test";
import { parse } from "yaml";
import { formOf, textOf } from "./receiver_form";

const STORED = `receiver: am
type: alertmanager
url: https://am.example.com/<secret>
headers: {X-Key: <secret>}
external_labels: {site: eu}
teams: [pay]
`;

test("a form keeps placeholders, and the settings that it lacks", () => {
  assert.deepEqual(parse(textOf(formOf(STORED), STORED)), parse(STORED));
});

test("another type keeps only its own settings and the teams", () => {
  const form = { ...formOf(STORED), type: "email", to: "a@example.com " };
  assert.deepEqual(parse(textOf(form, STORED)), {
    receiver: "am",
    type: "email",
    teams: ["pay"],
    to: "a@example.com",
  });
});

test("typed text stays one value", () => {
  const form = { receiver: "null", type: "webhook", token: "a: #b", headers: "A: b:c\n" };
  assert.deepEqual(parse(textOf({ ...form, content_type: "text/plain" }, "")), {
    ...form,
    headers: { A: "b:c" },
  });
});
