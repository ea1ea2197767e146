// Made-up logs of a shop, in the mix of formats that a real one has: JSON, logfmt, Java, nginx and OTLP.
import assert from "node:assert/strict";
import { END_MS } from "./ferries";
import type { Server } from "./server";

/** One request every two seconds for half an hour, well before the ferries' logs. */
export const START_MS = END_MS - 6 * 3_600_000;
export const at = (seconds: number) => new Date(START_MS + seconds * 1000).toISOString();
export const THE_SHOP = `#from=${at(0)}&to=${at(1800)}`;
export const ROOT_CAUSE =
  "Caused by: javax.net.ssl.SSLHandshakeException: PKIX path building failed";

export const REQUESTS = Array.from({ length: 900 }, (_, n) => ({
  seconds: 2 * n,
  trace: (0x1000_0000 + n * 7919).toString(16).repeat(4),
  tenant: ["acorn", "birch", "cedar"][n % 3] ?? "",
  fails: n >= 450 && n % 5 === 0,
  ms: 20 + (n % 70),
}));
export type ShopRequest = (typeof REQUESTS)[number];
export const requests = (test: (request: ShopRequest) => boolean) => REQUESTS.filter(test).length;

const FRAMES = Array.from(
  { length: 60 },
  (_, i) => `\n\tat com.example.pay.Stage${i}.doFilter(Stage${i}.java:${40 + i})`,
).join("");

function linesOf({ seconds, trace, tenant, fails, ms }: ShopRequest) {
  const time = at(seconds);
  const status = fails ? 504 : 200;
  const [, day, month, year, clock] = new Date(time).toUTCString().split(" ");
  const java = `${time.replace("T", " ").slice(0, -1)} ${fails ? "ERROR" : " INFO"} [exec-1] ChargeService - charge`;
  return {
    checkout: JSON.stringify({
      time,
      level: fails ? "error" : "info",
      msg: "request done",
      trace_id: trace,
      tenant,
      http: { status },
      ms,
    }),
    inventory: `time=${time} level=info msg="stock looked up" traceID=${trace}`,
    payments: `${java} ${fails ? `failed trace_id=${trace}\ncom.example.ChargeException: no result${FRAMES}\n${ROOT_CAUSE}` : `accepted trace_id=${trace}`}`,
    nginx: `198.51.100.7 - - [${day}/${month}/${year}:${clock} +0000] "POST /cart/${trace} HTTP/1.1" ${status} 9 "-" "App"`,
  };
}

export const PODS = ["cart-0", "cart-1", "stock-0", "stock-1"];
export const OTLP_TRACE = "5b8efff798038103d269b633813fc60c";

async function sendOtlp(server: Server) {
  const text = (key: string, stringValue: string) => ({ key, value: { stringValue } });
  const resourceLogs = PODS.map((pod, i) => ({
    resource: { attributes: [text("service.name", pod.slice(0, -2)), text("k8s.pod.name", pod)] },
    scopeLogs: [
      {
        logRecords: [0, 1, 2].map((n) => ({
          timeUnixNano: `${START_MS + 10_000 * n + 1000 * i}000000`,
          severityText: "ERROR",
          body: { stringValue: "call failed" },
          ...(n === 1 && { traceId: OTLP_TRACE }),
        })),
      },
    ],
  }));
  const { status } = await fetch(`${server.url}/v1/logs`, {
    method: "POST",
    headers: { "Content-Type": "application/json", "X-Index": "otel" },
    body: JSON.stringify({ resourceLogs }),
  });
  assert.equal(status, 200);
}

/** nginx writes to the index `edge`, OTLP to `otel`, and the rest to `shop`. */
export async function sendShopLogs(server: Server) {
  const all = REQUESTS.map(linesOf);
  for (const source of ["checkout", "inventory", "payments", "nginx"] as const) {
    const { accepted } = await server.call(
      "ingest/raw",
      all.map((lines) => lines[source]).join("\n"),
      {
        "X-Source": source,
        "X-Index": source === "nginx" ? "edge" : "shop",
      },
    );
    assert.equal(accepted, all.length);
  }
  await sendOtlp(server);
}
