// Builds the page into one flat folder, which CMake embeds: node build.mjs OUTDIR
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { brotliCompressSync, gzipSync } from "node:zlib";
import { build } from "esbuild";
import { buildManual } from "./manual.mjs";

const here = import.meta.dirname;

/**
 * esbuild makes a chunk for each combination of dynamic imports that share a module, and many small
 * files compress badly. If each also imports the whole search page, that page stays one chunk.
 */
const oneSharedChunk = {
  name: "one-shared-chunk",
  setup(plugin) {
    plugin.onResolve({ filter: /^\./ }, ({ kind, path, resolveDir }) =>
      kind === "dynamic-import"
        ? { namespace: "late", path: relative(here, join(resolveDir, path)) }
        : undefined,
    );
    plugin.onLoad({ filter: /./, namespace: "late" }, ({ path }) => ({
      contents: `import "./src/main"; export * from "./${path}";`,
      resolveDir: here,
    }));
  },
};

/** The page needs the commands' traits at once. Completion gets their help from the server. */
const commandTraitsOnly = {
  name: "command-traits-only",
  setup(plugin) {
    plugin.onLoad({ filter: /spl[\\/]commands\.json$/ }, ({ path }) => ({
      contents: JSON.stringify(JSON.parse(readFileSync(path, "utf8")), (_, value) =>
        value.traits ? { traits: value.traits } : value,
      ),
      loader: "json",
    }));
  },
};

/** CodeMirror's key map and completion import a parser framework that the page never calls. */
const NO_SYNTAX_TREE = "./src/search/editor/no_syntax_tree.ts";

/** The search page needs these at once, and only starts them late (state/deferred.ts). */
const PRELOADED = /\/(editor|plot)$/;

/** The scripts that a browser should fetch together with `entry`. */
function preloadsOf(outputs, entry) {
  const paths = new Set([entry]);
  for (const each of paths)
    for (const { path, kind } of outputs[each].imports)
      if (kind !== "dynamic-import" || PRELOADED.test(outputs[path].entryPoint)) paths.add(path);
  return [...paths].slice(1).map((path) => basename(path));
}

/** The files of the page by their names. All but index.html have a hash in their name. */
export async function buildPage({ minify }) {
  const { outputFiles, metafile } = await build({
    absWorkingDir: here,
    entryPoints: { app: "src/main.tsx", icon: "src/icon.svg" },
    entryNames: "[name]-[hash]",
    chunkNames: "[name]-[hash]",
    splitting: true,
    metafile: true,
    plugins: [commandTraitsOnly, oneSharedChunk],
    alias: { "@codemirror/language": NO_SYNTAX_TREE, "@lezer/common": NO_SYNTAX_TREE },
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
  // The first style sheet has the rules of all chunks.
  for (const name of files.keys()) if (/^(?!app-).*\.css$/.test(name)) files.delete(name);
  const named = (ending) =>
    [...files.keys()].find((name) => /^(app|icon)-/.test(name) && name.endsWith(ending));
  const preloads = preloadsOf(metafile.outputs, `out/${named(".js")}`)
    .map((name) => `<link rel="modulepreload" href="${name}">`)
    .join("\n    ");
  const html = readFileSync(join(here, "src/index.html"), "utf8")
    .replace("{{preloads}}", preloads)
    .replace(/\{\{(\.\w+)\}\}/g, (_, ending) => named(ending));
  files.set("index.html", Buffer.from(html));
  return files;
}

/** The memory level sets the length of the blocks, and the best one differs from file to file. */
const smallestGzip = (bytes) =>
  [6, 7, 8, 9]
    .map((memLevel) => gzipSync(bytes, { level: 9, memLevel }))
    .reduce((best, each) => (each.length < best.length ? each : best));

if (import.meta.main) {
  const folder = process.argv[2];
  if (!folder) throw new Error("usage: node build.mjs OUTDIR");
  const files = await buildPage({ minify: true });
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  for (const [name, bytes] of files) {
    writeFileSync(join(folder, name), bytes);
    writeFileSync(join(folder, `${name}.gz`), smallestGzip(bytes));
    writeFileSync(join(folder, `${name}.br`), brotliCompressSync(bytes));
  }
  // Without Brotli, which would add seconds to each build.
  for (const [name, bytes] of buildManual()) {
    writeFileSync(join(folder, name), bytes);
    writeFileSync(join(folder, `${name}.gz`), gzipSync(bytes));
  }
}
