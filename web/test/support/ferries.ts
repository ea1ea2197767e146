// Made-up logs of a ferry company's booking site. For a quarter of an hour, one release fails.
import { startServer } from "./server";

export interface Logged {
  time: string;
  level: string;
  service: string;
  host: string;
  release: string;
  message: string;
  trace_id: string;
  route: string;
  status?: number;
  ms?: number;
}

const ROUTES = ["kiel-oslo", "dover-calais", "turku-stockholm", "genoa-palermo", "cork-roscoff"];
const SERVICES = ["web", "web", "booking", "timetable"];

/** `count` events, oldest first, in the hour before `endMs`. */
export function* ferryLogs(count: number, endMs: number): Generator<Logged> {
  let seed = 20_260_115;
  const random = () => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed / 2_147_483_647;
  };
  const upTo = (limit: number) => Math.floor(random() * limit);
  let tideMinute = -1;
  let tide = 0;
  for (let i = 0; i < count; i += 1) {
    const share = i / count;
    if (Math.floor(share * 90) !== tideMinute)
      [tideMinute, tide] = [Math.floor(share * 90), 0.3 * random()];
    const offset =
      share + Math.sin(share * 6 * Math.PI) / 110 + Math.sin(share * 42 * Math.PI) / 1500;
    const isOutage = offset > 0.5 && offset < 0.75;
    const fails = isOutage && random() < 0.2 + tide;
    const service = fails ? "booking" : (SERVICES[upTo(SERVICES.length)] ?? "");
    const host = `${service}-${fails ? 3 : 1 + upTo(3)}`;
    const route = ROUTES[upTo(ROUTES.length)] ?? "";
    const ms = Math.round(fails ? 30_000 + upTo(900) : 80 + upTo(40) ** 2) / 10;
    const status = random() < 0.06 ? 404 : 200;
    const [level = "", message = ""] = fails
      ? [
          "error",
          `cabin hold timed out after ${Math.round(ms)} ms, booking BK-${40_000 + upTo(9000)} released`,
        ]
      : service === "web"
        ? [
            status === 200 ? "info" : "warn",
            `GET /sailings answered ${status} in ${Math.round(ms)} ms`,
          ]
        : service === "booking"
          ? ["info", `held ${2 + upTo(5)} cabins for booking BK-${40_000 + upTo(9000)}`]
          : ["debug", `timetable cache has ${100 + upTo(800)} sailings`];
    yield {
      time: new Date(endMs - 3_600_000 + Math.floor(offset * 3_600_000)).toISOString(),
      level,
      service,
      host,
      release: isOutage && host === "booking-3" ? "5.2.0" : "5.1.4",
      message,
      trace_id: (0x1000_0000 + (i >> 2) * 7919).toString(16),
      route,
      ...(service === "web" && { status }),
      ...(service !== "timetable" && { ms }),
    };
  }
}

/** On the hour, so that the buckets of a histogram are known. */
export const END_MS = Math.floor(Date.now() / 3_600_000 - 1) * 3_600_000;
export const THE_HOUR = `#from=${new Date(END_MS - 3_600_000).toISOString()}&to=${new Date(END_MS).toISOString()}`;
export const LOGS = [...ferryLogs(2400, END_MS)];

export const countOf = (test: (event: Logged) => boolean) => LOGS.filter(test).length;
export const newest = (test: (event: Logged) => boolean = () => true) =>
  LOGS.filter(test).reverse();
export const clockOf = (event: Logged | undefined) => event?.time.slice(11, 23) ?? "none";

export async function startFerryServer(settings: object = {}) {
  const server = await startServer(settings);
  await server.ingest(LOGS, { "X-Source": "ferries" });
  return server;
}
