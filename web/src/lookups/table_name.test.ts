import assert from "node:assert/strict";
import { test } from "node:test";
import { nameForFile } from "./table_name";

test("a file gives its table a name only if its letters can be kept", () => {
  const names = {
    "My users.csv": "My_users",
    "équipes.tsv.gz": "equipes",
    ".hidden.txt": "_hidden",
    "Клиенты.csv": "",
    "Клиенты 2026.csv": "",
    "顧客.csv": "",
    "★.csv": "",
  };
  for (const [file, name] of Object.entries(names)) assert.equal(nameForFile(file), name, file);
});
