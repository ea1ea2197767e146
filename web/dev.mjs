// The page from its sources, in front of a running server: node dev.mjs [SERVER_URL] [PORT]
// The browser reloads when a source changes.
import { readdirSync, statSync } from "node:fs";
import { createServer, request } from "node:http";
import { extname } from "node:path";
import { fileURLToPath } from "node:url";
import { buildPage } from "./build.mjs";

const [server = "http://127.0.0.1:3100", port = "5173"] = process.argv.slice(2);
const TYPES = {
  ".html": "text/html",
  ".js": "text/javascript",
  ".css": "text/css",
  ".svg": "image/svg+xml",
};
const RELOAD = '<script>new EventSource("/reload").onmessage = () => location.reload()</script>';
const sources = fileURLToPath(new URL("src", import.meta.url));
const browsers = new Set();
let files = new Map();
let builtAt = 0;

function changedAt(path) {
  const stat = statSync(path, { throwIfNoEntry: false });
  const inside = stat?.isDirectory()
    ? readdirSync(path).map((name) => changedAt(`${path}/${name}`))
    : [];
  return Math.max(stat?.mtimeMs ?? 0, ...inside);
}

// Node.js 18 cannot watch a tree on Linux.
async function rebuild() {
  if (changedAt(sources) > builtAt) {
    builtAt = Date.now();
    // esbuild has printed what is wrong.
    files = await buildPage({ minify: false }).catch(() => files);
    for (const browser of browsers) browser.write("data: reload\n\n");
  }
  setTimeout(rebuild, 300);
}

function forward(incoming, response) {
  const { method, headers, url } = incoming;
  const outgoing = request(server + url, { method, headers }, (answer) => {
    response.writeHead(answer.statusCode, answer.headers).flushHeaders();
    answer.on("error", () => response.destroy()).pipe(response);
  });
  outgoing.on("error", () => response.destroy());
  response.on("close", () => outgoing.destroy());
  incoming.pipe(outgoing);
}

await rebuild();
createServer((incoming, response) => {
  if (incoming.url === "/reload") {
    browsers.add(response.writeHead(200, { "Content-Type": "text/event-stream" }));
    return response.on("close", () => browsers.delete(response));
  }
  const name = incoming.url.replace(/^\/ui\//, "") || "index.html";
  if (!files.has(name)) return forward(incoming, response);
  response.writeHead(200, { "Content-Type": `${TYPES[extname(name)]}; charset=utf-8` });
  response.end(name === "index.html" ? files.get(name) + RELOAD : files.get(name));
}).listen(Number(port), "127.0.0.1", () => console.log(`http://127.0.0.1:${port}/ui/`));
