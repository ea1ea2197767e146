// The Administration area of a server with keys.
import { mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Visitor } from "./browser";
import { comesToMatch, eventually } from "./eventually";
import { type Server, scratch, startServer } from "./server";
import type { Suite } from "./suite";

export async function startWithKeys() {
  const file = join(mkdtempSync(join(scratch, "admin-")), "root.key");
  const server = await startServer({ auth: { enabled: true, root_key_file: file } });
  await eventually(async () => {
    server.key = readFileSync(file, "utf8").trim();
    await server.call("indexes");
  });
  return server;
}

export async function define(server: Pick<Server, "url" | "key">, text: string) {
  const response = await fetch(`${server.url}/api/v1/definitions`, {
    method: "PUT",
    body: JSON.stringify({ files: { "test.yaml": text } }),
    headers: { Authorization: `Bearer ${server.key}`, Connection: "close" },
  });
  const answer = await response.text();
  if (!response.ok) throw new Error(answer);
}

export class Admin {
  readonly me: Visitor;

  constructor(me: Visitor) {
    this.me = me;
  }

  get dialog() {
    return this.me.page.getByRole("dialog");
  }

  field = (label: string) => this.me.page.getByLabel(label, { exact: true });
  link = (name: string) => this.me.page.locator("main").getByRole("link", { name }).first();
  table = (name: string) => this.me.page.getByRole("region", { name, exact: true });

  /** These three see each run of white space as one space. */
  reads = (wanted: RegExp, where = this.me.page.locator("main")) =>
    comesToMatch(async () => (await where.innerText()).replace(/\s+/g, " "), wanted);
  lists = (table: string, wanted: RegExp) => this.reads(wanted, this.table(table));
  isTold = (wanted: RegExp) => this.reads(wanted, this.dialog);

  async signIn(key: string) {
    await this.field("API key").fill(key);
    await this.me.press("Enter");
    await this.me.button("Refresh").waitFor();
  }

  async fill(values: Record<string, string>) {
    for (const [label, value] of Object.entries(values)) await this.field(label).fill(value);
  }

  /** Presses a button that closes the dialog. */
  async answer(name: string) {
    await this.dialog.getByRole("button", { name, exact: true }).click();
    await this.dialog.waitFor({ state: "detached" });
  }
}

/** A test of one section with the root key. `prepare` runs before the section loads. */
export function section(
  self: Suite,
  view: string,
  title: string,
  prepare: () => Promise<unknown>,
  test: (admin: Admin, me: Visitor) => Promise<void>,
) {
  self.visit(
    title,
    async (me) => {
      const admin = new Admin(me);
      await prepare();
      await admin.signIn(self.server.key);
      await test(admin, me);
    },
    { address: `#page=admin&view=${view}` },
  );
}
