// Real `lynxdb server` processes on loopback.
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "./eventually";

export const BINARY = process.env.PAGE_TEST_BINARY ?? "";
export const ROOT = process.env.PAGE_TEST_ROOT ?? "";

export const scratch = mkdtempSync(join(tmpdir(), "lynxdb-page-"));
const children = new Set<ChildProcess>();
process.on("exit", () => {
  for (const child of children) child.kill("SIGKILL");
  rmSync(scratch, { recursive: true, force: true, maxRetries: 5 });
});

let nextPort = process.pid * 97;

/** Above the ports of the other tests, and below those of outgoing connections. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = 30_000 + (nextPort++ % 2_700);
    const probe = createServer().listen(port, "127.0.0.1");
    if (await once(probe, "listening").catch(() => false)) {
      await once(probe.close(), "close");
      return port;
    }
  }
}

export function launch(program: string, words: string[]): ChildProcess {
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !name.startsWith("LYNXDB_")),
  );
  env.LYNXDB_CHECK_INVARIANTS = "1";
  const child = spawn(program, words, { env, stdio: "ignore" });
  children.add(child);
  child.unref();
  child.on("exit", () => children.delete(child));
  return child;
}

export async function end(child: ChildProcess | undefined, signal: NodeJS.Signals = "SIGKILL") {
  child?.ref();
  if (child && children.has(child) && child.kill(signal)) await once(child, "exit");
}

export class Server {
  readonly port: number;
  readonly url: string;
  readonly folder: string;
  key = "";
  process: ChildProcess | undefined;

  constructor(port: number, settings: object = {}) {
    this.port = port;
    this.url = `http://127.0.0.1:${port}`;
    this.folder = join(scratch, String(port));
    mkdirSync(this.folder);
    const config = {
      listen: `127.0.0.1:${port}`,
      data_dir: join(this.folder, "data"),
      ...settings,
    };
    writeFileSync(join(this.folder, "config.yaml"), JSON.stringify(config));
  }

  async start(): Promise<this> {
    this.process = launch(BINARY, ["server", "--config", join(this.folder, "config.yaml")]);
    await eventually(async () => assert.equal((await fetch(`${this.url}/health`)).status, 200));
    return this;
  }

  kill = () => end(this.process);

  async call(path: string, body?: string | object, headers: Record<string, string> = {}) {
    const response = await fetch(`${this.url}/api/v1/${path}`, {
      method: body === undefined ? "GET" : "POST",
      body: typeof body === "object" ? JSON.stringify(body) : body,
      headers: {
        ...headers,
        Connection: "close",
        ...(this.key && { Authorization: `Bearer ${this.key}` }),
      },
    });
    const text = await response.text();
    assert.ok(response.status >= 200 && response.status <= 202, `${path}: ${text}`);
    return JSON.parse(text).data;
  }

  async ingest(events: (object | string)[], headers: Record<string, string> = {}) {
    const lines = events.map((event) =>
      typeof event === "string" ? event : JSON.stringify(event),
    );
    const { accepted } = await this.call("ingest", lines.join("\n"), {
      "Content-Type": "application/x-ndjson",
      ...headers,
    });
    assert.equal(accepted, events.length);
  }
}

export const startServer = async (settings: object = {}) =>
  new Server(await freePort(), settings).start();

export async function startCluster(count: number, cluster: object = {}): Promise<Server[]> {
  const objects = mkdtempSync(join(scratch, "objects-"));
  const seeds: string[] = [];
  while (seeds.length < count) seeds.push(`127.0.0.1:${await freePort()}`);
  const nodes: Server[] = [];
  for (const [i, listen] of seeds.entries())
    nodes.push(
      new Server(await freePort(), {
        cluster: {
          node_id: `node-${i + 1}`,
          roles: ["meta", "ingest", "query"],
          listen,
          seeds,
          partition_count: 12,
          ...cluster,
        },
        storage: { object_store: `file://${objects}` },
      }),
    );
  await Promise.all(nodes.map((node) => node.start()));
  await eventually(async () => {
    const status = await nodes[0]?.call("cluster/status");
    assert.deepEqual(
      [status.status, status.node_count, status.feature_level_newest],
      ["healthy", count, undefined],
    );
  });
  return nodes;
}
