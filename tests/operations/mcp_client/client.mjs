// Connects one of the official MCP clients and prints its tools. Then each line of standard input is a tool call, whose
// result is printed as one line.
//
//   LYNXDB_TOKEN=... node client.mjs MODULES handshake|stateless stdio|http LYNXDB URL
import { createRequire } from "node:module";
import { createInterface } from "node:readline";

const [modules, era, transport, lynxdb, url] = process.argv.slice(2);
const load = createRequire(`${modules}/`);
const entries =
  era === "stateless"
    ? ["client", "client/stdio"]
    : ["sdk/client/index.js", "sdk/client/stdio.js", "sdk/client/streamableHttp.js"];
const sdk = Object.assign({}, ...entries.map((entry) => load(`@modelcontextprotocol/${entry}`)));

const options = era === "stateless" ? { versionNegotiation: { mode: { pin: "2026-07-28" } } } : {};
const client = new sdk.Client({ name: "test", version: "1" }, options);
client.onerror = (error) => {
  console.error(error);
  process.exitCode = 1;
};
await client.connect(
  transport === "stdio"
    ? new sdk.StdioClientTransport({ command: lynxdb, args: ["mcp", "--stdio", "--server", url], env: process.env })
    : new sdk.StreamableHTTPClientTransport(new URL(`${url}/mcp`), {
        requestInit: { headers: { Authorization: `Bearer ${process.env.LYNXDB_TOKEN}` } },
      }),
);
console.log(JSON.stringify((await client.listTools()).tools));
for await (const line of createInterface({ input: process.stdin })) {
  const result = await client.callTool(JSON.parse(line)).catch(({ code, message }) => ({ code, message }));
  console.log(JSON.stringify(result));
}
client.onerror = undefined;
await client.close();
