// Times as the page shows and reads them: local or in UTC.

export interface Range {
  from: number;
  to: number;
}

export const DAY_MS = 86_400_000;
const UNIT_MS = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: DAY_MS, w: 7 * DAY_MS };
const UNIT_NAMES = { ms: "millisecond", s: "second", m: "minute", h: "hour", d: "day", w: "week" };
const SPAN = /^(\d+)(ms|[smhdw])$/;
export const MONTHS = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(" ");
/** The server's times end in 2262. */
const LAST_MS = Date.UTC(2262, 0);

export function spanMs(text: string): number | null {
  const [, count, unit] = SPAN.exec(text) ?? [];
  return unit ? Number(count) * UNIT_MS[unit as keyof typeof UNIT_MS] : null;
}

/** "15m" is "15 minutes", "1h" is "hour". */
export function spanName(text: string): string {
  const [, count, unit] = SPAN.exec(text) ?? [];
  const name = UNIT_NAMES[unit as keyof typeof UNIT_NAMES];
  return count === "1" ? name : `${count} ${name}s`;
}

export const iso = (ms: number) =>
  new Date(Math.min(LAST_MS, Math.max(0, ms))).toISOString().replace(".000Z", "Z");

/** The instant right after an event's time, which has nanoseconds. */
export function nanosecondAfter(time: string): string {
  const [, seconds = time, fraction = ""] = /^(.*?)(?:\.(\d+))?Z$/.exec(time) ?? [];
  const ns = Number(fraction.padEnd(9, "0")) + 1;
  if (ns === 1e9) return iso(Date.parse(`${seconds}Z`) + 1000);
  return `${seconds}.${String(ns).padStart(9, "0")}Z`;
}

/** Reads `now`, `-15m`, `-1d@d`, `10:30` and `2026-01-15 10:30`, with or without seconds and zone. */
export function parseTime(text: string, now: number, utc: boolean): number | null {
  const relative = /^(?:now)?(?:-(\w+))?(?:@([dhm]))?$/.exec(text.trim());
  if (relative && text.trim()) {
    const [, span, unit] = relative;
    const back = span ? spanMs(span) : 0;
    if (back === null) return null;
    const ms = Math.max(0, now - back);
    if (!unit) return ms;
    const start = stamp(ms, utc).slice(0, unit === "d" ? 10 : unit === "h" ? 13 : 16);
    return parseTime(unit === "h" ? `${start}:00` : start, now, utc);
  }
  if (/^\d\d:\d\d(:\d\d)?$/.test(text.trim()))
    return parseTime(`${stamp(now, utc).slice(0, 10)} ${text.trim()}`, now, utc);
  const absolute = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?))?(Z|[+-]\d\d:\d\d)?$/;
  const [, date, time = "00:00", zone = utc ? "Z" : ""] = absolute.exec(text.trim()) ?? [];
  const ms = Date.parse(`${date}T${time}${zone}`);
  if (!date || Number.isNaN(ms)) return null;
  // Date.parse takes 31 February for a day in March.
  return new Date(`${date}T00:00Z`).toISOString().startsWith(date) ? ms : null;
}

/** 2026-01-15 10:30:00.123 */
export function stamp(ms: number, utc: boolean): string {
  const shifted = new Date(ms - (utc ? 0 : new Date(ms).getTimezoneOffset() * 60_000));
  return Number.isNaN(ms) ? "" : shifted.toISOString().slice(0, 23).replace("T", " ");
}

/** Jan 15 */
export function day(ms: number, utc: boolean): string {
  const text = stamp(ms, utc);
  return `${MONTHS[Number(text.slice(5, 7)) - 1]} ${Number(text.slice(8, 10))}`;
}

export const isSameDay = (a: number, b: number, utc: boolean) =>
  stamp(a, utc).slice(0, 10) === stamp(b, utc).slice(0, 10);

/** The time of day, behind as much of its date as differs from that of `beside`. */
export function moment(ms: number, beside: number, utc: boolean, seconds = true): string {
  const text = stamp(ms, utc);
  const clock = text.slice(11, seconds ? 19 : 16);
  if (isSameDay(ms, beside, utc)) return clock;
  const year = text.slice(0, 4);
  return `${day(ms, utc)}${stamp(beside, utc).startsWith(year) ? "" : `, ${year}`} ${clock}`;
}

export function rangeName({ from, to }: Range, now: number, utc: boolean): string {
  const seconds = to - from < 3_600_000 && (from % 60_000 !== 0 || to % 60_000 !== 0);
  return `${moment(from, now, utc, seconds)} – ${moment(to, from, utc, seconds)}`;
}

/** The offset at that time, which daylight saving changes. */
export function zoneName(utc: boolean, ms = Date.now()): string {
  const minutes = utc ? 0 : -new Date(ms).getTimezoneOffset();
  if (minutes === 0) return "UTC";
  const rest = Math.abs(minutes) % 60;
  return `UTC${minutes < 0 ? "−" : "+"}${Math.floor(Math.abs(minutes) / 60)}${rest ? `:${rest}` : ""}`;
}
