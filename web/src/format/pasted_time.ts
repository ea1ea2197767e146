// Times as people type them, or paste them from logs, alerts and other tools.
import { iso, MONTHS, parseTime, stamp } from "./time";

/** Hours east of UTC. IST, CST and BST each stand for several zones, and are refused. */
const ZONES: Record<string, number> = {
  Z: 0,
  UT: 0,
  UTC: 0,
  GMT: 0,
  WET: 0,
  WEST: 1,
  CET: 1,
  CEST: 2,
  EET: 2,
  EEST: 3,
  MSK: 3,
  SGT: 8,
  HKT: 8,
  JST: 9,
  KST: 9,
  AEST: 10,
  AEDT: 11,
  NZST: 12,
  NZDT: 13,
  EST: -5,
  EDT: -4,
  CDT: -5,
  MST: -7,
  MDT: -6,
  PST: -8,
  PDT: -7,
};
const AGO =
  /^(?:last )?(\d+) ?(?:(s)(?:ec(?:ond)?s?)?|(m)(?:in(?:ute)?s?)?|(h)(?:(?:ou)?rs?)?|(d)(?:ays?)?|(w)(?:eeks?)?)(?: ago)?$/i;
const CLOCK = /(?:^|[T :_])(\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d+))?)?(?: ?([ap])m\b)?(?![\d:])(.*)$/i;
const two = (number: number | string) => String(number).padStart(2, "0");

/** `2 hours ago` as `-2h`. Null if the text names a fixed time. */
export function relativeTime(text: string): string | null {
  const [, count, ...units] = AGO.exec(text.trim()) ?? [];
  if (count) return `-${count}${units.find(Boolean)?.toLowerCase()}`;
  return /^(now|-|@)/i.test(text.trim()) ? text.trim().toLowerCase() : null;
}

/** Seconds, milliseconds, microseconds or nanoseconds, told apart by their digits. */
function epochOf(text: string): number | null {
  const [, whole = "", fraction = ""] = /^(\d{9,19})(?:\.(\d+))?$/.exec(text) ?? [];
  if (!whole) return null;
  const extra = 3 * Math.ceil((whole.length - 10) / 3);
  return Number(`${whole}${fraction}000`.slice(0, whole.length - extra + 3));
}

/** The date as 2026-01-15. A day without a year is the last one with that date. */
function dateOf(text: string, today: string): string | null {
  if (/^(today)?$/i.test(text)) return today;
  if (/^yesterday$/i.test(text)) return iso(Date.parse(today) - 1).slice(0, 10);
  const name = /\b([a-z]{3})[a-z]*/i.exec(text);
  const numbers = text.replace(name?.[0] ?? "", " ").replace(/(?<=\d)(st|nd|rd|th)\b/, "");
  if (/[^\d\s,./-]/.test(numbers)) return null;
  const [a = "", b = "", c = "", more] = numbers.match(/\d+/g) ?? [];
  if (name) {
    const month = MONTHS.findIndex((each) => each.toLowerCase() === name[1]?.toLowerCase()) + 1;
    const [day, year] = a.length === 4 ? [b, a] : [a, b];
    const rest = `-${two(month)}-${two(day)}`;
    const thisYear = Number(today.slice(0, 4));
    return c ? null : (year || thisYear - Number(thisYear + rest > today)) + rest;
  }
  if (more) return null;
  if (a.length === 4) return `${a}-${two(b)}-${two(c)}`;
  if (text.includes(".") || Number(a) > 12 || a === b) return `${c}-${two(b)}-${two(a)}`;
  // 3/4/2026 is in March or in April, depending on the country.
  return Number(b) > 12 ? `${c}-${two(a)}-${two(b)}` : null;
}

/** Milliseconds east of UTC, for a time of day that has been read as if it were in UTC. */
function offsetOf(zone: string, asUtc: number): number | null {
  const [, sign, hours, minutes = 0] =
    /^(?:UTC|GMT)?([+-])(\d\d?):?(\d\d)?(?: \(?[a-z ]+\)?)?$/i.exec(zone) ?? [];
  if (sign) return Number(`${sign}1`) * (60 * Number(hours) + Number(minutes)) * 60_000;
  if (Object.hasOwn(ZONES, zone.toUpperCase())) return (ZONES[zone.toUpperCase()] ?? 0) * 3_600_000;
  if (!zone.includes("/")) return null;
  try {
    const offsetAt = (ms: number) =>
      Date.parse(`${new Date(ms).toLocaleString("sv", { timeZone: zone }).replace(" ", "T")}Z`) -
      (ms - (ms % 1000));
    return offsetAt(asUtc - offsetAt(asUtc));
  } catch {
    return null;
  }
}

export function parsePastedTime(pasted: string, now: number, utc: boolean): number | null {
  const text = pasted
    .replace(/^[\s"'[]+|[\s"'\],]+$/g, "")
    .replaceAll("−", "-")
    .replace(/\s+(@ |at )?/g, " ")
    .replace(/^(mon|tue|wed|thu|fri|sat|sun)[a-z]*,? /i, "");
  const relative = relativeTime(text);
  if (relative !== null || text === "") return parseTime(relative ?? "", now, utc);
  if (/^[\d.]+$/.test(text) && epochOf(text) !== null) return epochOf(text);
  const clock = CLOCK.exec(text);
  const [, hour = "0", minute = "00", second = "00", fraction = "", half, behind = ""] =
    clock ?? [];
  // The command `date` writes the year last.
  const [, zone = "", year = ""] = /^(.*?)( \d{4})?$/.exec(behind) ?? [];
  const date = dateOf(text.slice(0, clock?.index).trim() + year, stamp(now, utc).slice(0, 10));
  if (half && Number(hour) > 12) return null;
  const hours = half ? (Number(hour) % 12) + (/p/i.test(half) ? 12 : 0) : hour;
  const written = `${date}T${two(hours)}:${minute}:${second}.${fraction.padEnd(3, "0").slice(0, 3)}`;
  if (zone.trim() === "") return parseTime(written, now, utc);
  const asUtc = parseTime(written, now, true);
  const offset = asUtc === null ? null : offsetOf(zone.trim(), asUtc);
  return asUtc === null || offset === null ? null : asUtc - offset;
}
