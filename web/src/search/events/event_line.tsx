import { computed } from "@preact/signals";
import { now } from "../../api/http";
import { cell, cutFields, type Row, textOf } from "../../api/values";
import { LEVELS, SERVER_ERRORS } from "../../chart/series";
import { day, isSameDay, stamp } from "../../format/time";
import { soughtTexts } from "../../spl/logql";
import { searchedWords } from "../../spl/pipeline";
import { utc } from "../../state/settings";
import { columns, isLogql, text } from "../question";
import { ColumnCell, chosenWidth } from "./columns";
import { hasErrorLevel, isError, levelOf, lineOf, messageField, splitAtWords } from "./message";

// In two steps, so that lines are drawn again only when the words change.
const wordsJson = computed(() =>
  JSON.stringify((isLogql.value ? soughtTexts : searchedWords)(text.value)),
);
export const words = computed(() => JSON.parse(wordsJson.value) as string[]);

export function Marked({ text }: { text: string }) {
  return (
    <>
      {splitAtWords(text, words.value).map((piece, i) =>
        i % 2 ? <mark key={i}>{piece}</mark> : piece,
      )}
    </>
  );
}

export function Level({ row }: { row: Row }) {
  const level = levelOf(row);
  if (isError(row) && !hasErrorLevel(row))
    return (
      <span class="level error" title={level}>
        {SERVER_ERRORS}
      </span>
    );
  return <span class={`level ${LEVELS.includes(level) ? level : "clip"}`}>{level}</span>;
}

export const timeOf = (row: Row | undefined) => Date.parse(textOf(cell(row ?? {}, "_time")));

export interface LineLayout {
  /** How much of it stands before the time of day. */
  date: "none" | "day" | "year";
  /** For `--columns`. */
  widths: string;
}

/** Column widths that fit the first rows. */
export function layoutOf(rows: Row[], last: Row | undefined): LineLayout {
  const times = [rows[0], last].map(timeOf).filter(Boolean);
  const isOtherYear = times.some(
    (ms) => stamp(ms, utc.value).slice(0, 4) !== stamp(now(), utc.value).slice(0, 4),
  );
  const date = isOtherYear
    ? "year"
    : times.some((ms) => !isSameDay(ms, now(), utc.value))
      ? "day"
      : "none";
  const widths = columns.value.map((name) => {
    const chosen = chosenWidth(name);
    if (chosen) return `minmax(4ch, ${chosen}px)`;
    const longest = Math.max(
      Math.min(name.length + 2, 10),
      ...rows.map((row) => textOf(cell(row, name)).length),
    );
    return `minmax(4ch, min(${Math.min(longest, 36)}ch, 18cqw))`;
  });
  return {
    date,
    widths: `${{ none: 12, day: 19, year: 23 }[date]}ch 5ch ${widths.join(" ")} minmax(34cqw, 1fr)`,
  };
}

interface EventLineProps {
  row: Row;
  date: LineLayout["date"];
  wraps: boolean;
}

export function EventLine({ row, date, wraps }: EventLineProps) {
  const ms = timeOf(row);
  const { message, others } = lineOf(row, columns.value, wraps ? 1100 : 320);
  const cells = columns.value.map((name) => [name, textOf(cell(row, name)).slice(0, 200)] as const);
  return (
    <>
      <time title={stamp(ms, utc.value)}>
        {date === "day" && ms ? `${day(ms, utc.value).padEnd(6)} ` : ""}
        {stamp(ms, utc.value).slice(date === "year" ? 0 : 11)}
      </time>
      <Level row={row} />
      {cells.map(([name, value]) => (
        <ColumnCell key={name} name={name} value={value} />
      ))}
      <span class="message">
        <Marked text={message} />
        {wraps && cutFields(row).includes(messageField(row)) && (
          <span class="faint"> … open the event for more</span>
        )}
        {wraps && (
          // In a narrow list, in place of the columns.
          <span class="faint folded">
            {cells.map(([name, value]) => value && ` ${name}=${value}`)}
          </span>
        )}
        <span class="faint">
          <Marked text={others} />
        </span>
      </span>
    </>
  );
}
