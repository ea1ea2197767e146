// Runs TypeScript on Node.js 18, which cannot read it, by bundling it first.
//
//   node test/run.mjs unit                  the tests beside the sources
//   node test/run.mjs browser BINARY [NAME] test/*.test.ts, or those with NAME in theirs
//   node test/run.mjs budgets BINARY ...    test/budgets.ts; picture: test/picture.ts
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";

const web = fileURLToPath(new URL("..", import.meta.url));
const [what, binary = "", ...rest] = process.argv.slice(2);

function testsIn(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    return entry.isDirectory() ? testsIn(path) : path.endsWith(".test.ts") ? [path] : [];
  });
}

const sources = {
  unit: () => testsIn(join(web, "src")),
  browser: () =>
    testsIn(join(web, "test")).filter((path) => path.includes(`${rest[0] ?? ""}.test`)),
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

/** Suites run side by side, as they mostly wait; each prints what it said when it is done. */
async function passes(source, number) {
  const outfile = join(folder, `bundle-${number}.mjs`);
  buildSync({
    entryPoints: [source],
    outfile,
    bundle: true,
    platform: "node",
    format: "esm",
    packages: "external",
    sourcemap: "inline",
  });
  const words = ["--enable-source-maps", "--test-reporter=spec", outfile, ...rest];
  const child = spawn(process.execPath, words, {
    stdio: sources.length > 1 ? "pipe" : "inherit",
    env,
  });
  const said = [];
  for (const stream of [child.stdout, child.stderr]) stream?.on("data", (text) => said.push(text));
  const [status] = await once(child, "close");
  process.stdout.write(Buffer.concat(said));
  return status === 0;
}

const passed = await Promise.all(sources.map(passes));
const failed = sources.filter((_, number) => !passed[number]);
rmSync(folder, { recursive: true });
for (const source of failed) console.error(`failed: ${source}`);
process.exitCode = failed.length > 0 ? 1 : 0;
