// The page from its sources, in front of a running server: node dev.mjs [SERVER_URL] [PORT]
// The browser reloads when a source changes.
import { watch } from "node:fs";
import { createServer, request } from "node:http";
import { extname, join } from "node:path";
import { buildPage } from "./build.mjs";

const [server = "http://127.0.0.1:3100", port = "5173"] = process.argv.slice(2);
const TYPES = {
  ".html": "text/html",
  ".js": "text/javascript",
  ".css": "text/css",
  ".svg": "image/svg+xml",
};
const RELOAD = '<script>new EventSource("/reload").onmessage = () => location.reload()</script>';
const browsers = new Set();
let files = new Map();
let building = rebuild();
let pause;

async function rebuild() {
  // esbuild has printed what is wrong.
  files = await buildPage({ minify: false }).catch(() => files);
  for (const browser of browsers) browser.write("data: reload\n\n");
}

// Saving a file gives several events. Builds run in turn, so that an older one never ends last.
function rebuildSoon() {
  clearTimeout(pause);
  pause = setTimeout(() => {
    building = building.then(rebuild);
  }, 50);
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

watch(join(import.meta.dirname, "src"), { recursive: true }, rebuildSoon);
await building;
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
