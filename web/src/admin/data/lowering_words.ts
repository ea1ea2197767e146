// A lowered limit in plain words.
import { counted } from "../../format/number";
import type { Lowering } from "../api/data";

const UNITS = { day: 86_400, hour: 3600, minute: 60, second: 1 };

/** The server writes a period in days, hours or seconds. */
export function limitOf(setting: Lowering["setting"], text: string): string {
  if (/^0s?$/.test(text)) return "no limit";
  const [, count, letter = ""] = /^(\d+)([dhs])$/.exec(text) ?? [];
  if (setting === "max_size" || !count) return text;
  const units = Object.entries(UNITS);
  const seconds = Number(count) * (units.find(([name]) => name.startsWith(letter))?.[1] ?? 1);
  const [unit, size] = units.find(([, each]) => seconds % each === 0) ?? ["second", 1];
  return counted(seconds / size, unit);
}

/** The key of a limit that only the configuration file can change; otherwise empty. */
export function settingInFile({ index, setting }: Lowering): string {
  if (!index) return setting === "retention" ? "retention" : "storage.max_size";
  return index === "_audit" ? `indexes._audit.${setting}` : "";
}

export function storyOf(lowering: Lowering, when: string): string {
  const { index, setting, before, after, events, exact } = lowering;
  const isAge = setting === "retention";
  const name = isAge ? "retention" : "size limit";
  const subject = index ? `The ${name} of ${index}` : `The server's ${name}`;
  const limit = limitOf(setting, after);
  const victims = isAge ? `events older than ${limit}` : "the earliest events beyond that size";
  const stored = events
    ? `This affects ${exact ? "" : "up to "}${counted(events, "event")} stored now.`
    : "None of the events stored now will be affected.";
  return `${subject} was lowered from ${limitOf(setting, before)} to ${limit}. From ${when} on, ${victims} will be deleted for good. ${stored}`;
}
