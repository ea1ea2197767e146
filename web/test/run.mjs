// Runs the tests in one process: starting Playwright and Chromium takes longer than several tests.
//
//   node test/run.mjs unit                  the tests beside the sources
//   node test/run.mjs browser BINARY [NAME] test/*.test.ts, or those with NAME in theirs
//   node test/run.mjs budgets BINARY ...    test/budgets.ts; picture: test/picture.ts
import { globSync } from "node:fs";
import { registerHooks } from "node:module";
import { extname, resolve } from "node:path";
import { pathToFileURL } from "node:url";

const web = resolve(import.meta.dirname, "..");
// What is left of the arguments is for budgets.ts.
const [what, binary = ""] = process.argv.splice(2, 2);
const name = process.argv.slice(2).find((word) => !word.startsWith("--")) ?? "";

const testsIn = (folder) => globSync(`${folder}/**/*.test.ts`, { cwd: web }).sort();

const sources = {
  unit: () => testsIn("src"),
  browser: () => testsIn("test").filter((path) => path.includes(`${name}.test`)),
  budgets: () => ["test/budgets.ts"],
  picture: () => ["test/picture.ts"],
}[what]?.();
if (!sources?.length || (what !== "unit" && !binary)) {
  console.error(
    "usage: node test/run.mjs unit | browser BINARY [NAME] | budgets BINARY | picture BINARY",
  );
  process.exit(2);
}

process.env.PAGE_TEST_BINARY = resolve(binary);
process.env.PAGE_TEST_ROOT = resolve(web, "..");

// The sources are written for a bundler, so their imports have no endings.
registerHooks({
  resolve(path, context, next) {
    const isBare = context.parentURL?.endsWith(".ts") && path.startsWith(".") && !extname(path);
    return next(isBare ? `${path}.ts` : path, context);
  },
});

for (const source of sources) await import(pathToFileURL(resolve(web, source)));
if (what === "browser") (await import("./support/suite.ts")).runSuites();
