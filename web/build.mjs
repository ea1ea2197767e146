// Builds the page into one flat folder, which CMake embeds: node build.mjs OUTDIR
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { brotliCompressSync, gzipSync } from "node:zlib";
import { build } from "esbuild";

const here = dirname(fileURLToPath(import.meta.url));

/** The files of the page by their names. All but index.html have a hash in their name. */
export async function buildPage({ minify }) {
  const { outputFiles } = await build({
    absWorkingDir: here,
    entryPoints: { app: "src/main.tsx", icon: "src/icon.svg" },
    entryNames: "[name]-[hash]",
    loader: { ".svg": "copy" },
    outdir: "out",
    write: false,
    bundle: true,
    format: "esm",
    target: ["chrome111", "firefox113", "safari16.4"],
    minify,
    sourcemap: minify ? false : "inline",
    legalComments: "none",
  });
  const files = new Map(outputFiles.map((file) => [basename(file.path), file.contents]));
  const named = (ending) => [...files.keys()].find((name) => name.endsWith(ending));
  const html = readFileSync(join(here, "src/index.html"), "utf8");
  files.set("index.html", Buffer.from(html.replace(/\{\{(\.\w+)\}\}/g, (_, end) => named(end))));
  return files;
}

if (resolve(process.argv[1]) === fileURLToPath(import.meta.url)) {
  const folder = process.argv[2];
  if (!folder) throw new Error("usage: node build.mjs OUTDIR");
  const files = await buildPage({ minify: true });
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  for (const [name, bytes] of files) {
    writeFileSync(join(folder, name), bytes);
    writeFileSync(join(folder, `${name}.gz`), gzipSync(bytes, { level: 9 }));
    writeFileSync(join(folder, `${name}.br`), brotliCompressSync(bytes));
  }
}
