// A real nginx, configured as the guide says.
import { join } from "node:path";
import { eventually } from "./eventually";
import { end, freePort, launch, ROOT, type Server, scratch } from "./server";

export async function behindNginx(servers: Server[], test: (url: string) => Promise<void>) {
  const listen = `127.0.0.1:${await freePort()}`;
  const nodes = servers.map(({ port }) => `127.0.0.1:${port}`);
  const nginx = launch("python3", [
    join(ROOT, "tests/testbed/balancer.py"),
    "nginx",
    join(scratch, listen),
    listen,
    ...nodes,
  ]);
  try {
    await eventually(() => fetch(`http://${listen}/health`));
    await test(`http://${listen}/logs`);
  } finally {
    await end(nginx, "SIGTERM");
  }
}
