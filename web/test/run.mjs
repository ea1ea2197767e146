// Runs TypeScript on Node.js 18, which cannot read it, by bundling it first.
//
//   node test/run.mjs unit                  the tests beside the sources
//   node test/run.mjs browser BINARY [NAME] test/*.test.ts, or those with NAME in theirs
//   node test/run.mjs budgets BINARY ...    test/budgets.ts; picture: test/picture.ts
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";

const web = fileURLToPath(new URL("..", import.meta.url));
const [what, binary = "", ...rest] = process.argv.slice(2);
const name = rest.find((word) => !word.startsWith("--")) ?? "";

function testsIn(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    return entry.isDirectory() ? testsIn(path) : path.endsWith(".test.ts") ? [path] : [];
  });
}

const sources = {
  unit: () => testsIn(join(web, "src")),
  browser: () => testsIn(join(web, "test")).filter((path) => path.includes(`${name}.test`)),
  budgets: () => [join(web, "test/budgets.ts")],
  picture: () => [join(web, "test/picture.ts")],
}[what]?.();
if (!sources?.length || (what !== "unit" && !binary)) {
  console.error(
    "usage: node test/run.mjs unit | browser BINARY [NAME] | budgets BINARY | picture BINARY",
  );
  process.exit(2);
}

// Here, so that the bundles find the packages.
const folder = mkdtempSync(join(web, "node_modules/.run-"));
const env = {
  ...process.env,
  PAGE_TEST_BINARY: resolve(binary),
  PAGE_TEST_ROOT: resolve(web, ".."),
};

// One process for all: starting Playwright and Chromium takes longer than several tests.
const lines = sources.map((source) => `import ${JSON.stringify(source)};`);
if (what === "browser") lines.push('import { runSuites } from "./support/suite"; runSuites();');
const outfile = join(folder, "bundle.mjs");
buildSync({
  stdin: { contents: lines.join("\n"), resolveDir: join(web, "test") },
  outfile,
  bundle: true,
  platform: "node",
  format: "esm",
  packages: "external",
  sourcemap: "inline",
});
const words = ["--enable-source-maps", "--test-reporter=spec", outfile, ...rest];
const { status } = spawnSync(process.execPath, words, { stdio: "inherit", env });
rmSync(folder, { recursive: true });
process.exitCode = status ?? 1;
