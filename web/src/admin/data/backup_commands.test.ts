import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { shellWord } from "./backup_commands";

test("a shell reads a location as one word", () => {
  const words = ["s3://b/logs", "/my backups", "it's", "$HOME", "a;b", "*", "http://[::1]:3100"];
  const printed = execFileSync("/bin/sh", [
    "-c",
    `printf '%s\\n' ${words.map(shellWord).join(" ")}`,
  ]);
  assert.deepEqual(String(printed).trimEnd().split("\n"), words);
});
