// One month, in which a click or two choose whole days. Days are texts such as 2026-01-15.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { DAY_MS, iso } from "../../format/time";
import { IconButton } from "../../ui/icon";

export const dayAfter = (day: string, count = 1) =>
  iso(Date.parse(day) + count * DAY_MS).slice(0, 10);

const nameOf = (day: string, options: Intl.DateTimeFormatOptions) =>
  new Date(day).toLocaleDateString("en", { ...options, timeZone: "UTC" });

const STEPS: Record<string, number> = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -7, ArrowDown: 7 };

interface CalendarProps {
  first: string;
  last: string;
  today: string;
  onDays: (first: string, last: string) => void;
}

export function Calendar({ first, last, today, onDays }: CalendarProps) {
  const [cursor, setCursor] = useState(last);
  const [anchor, setAnchor] = useState<string | null>(null);
  const grid = useRef<HTMLDivElement>(null);
  const isKeyed = useRef(false);
  useLayoutEffect(
    () => setCursor((day) => (day < first || day > last ? last : day)),
    [first, last],
  );
  useLayoutEffect(() => {
    if (isKeyed.current) grid.current?.querySelector<HTMLElement>('[tabindex="0"]')?.focus();
    isKeyed.current = false;
  }, [cursor]);
  const month = `${cursor.slice(0, 8)}01`;
  // Weeks start on Monday, as in timechart.
  const start = dayAfter(month, -((new Date(month).getUTCDay() + 6) % 7));
  const pick = (day: string) => {
    const [from = day, to = day] = [anchor ?? day, day].sort();
    onDays(from, to);
    setAnchor(anchor ? null : day);
    setCursor(day);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const step = STEPS[event.key];
    if (!step) return;
    event.preventDefault();
    isKeyed.current = true;
    setCursor(dayAfter(cursor, step));
  };
  return (
    <div class="calendar">
      <div class="month">
        <IconButton
          icon="left"
          label="Previous month"
          onClick={() => setCursor(dayAfter(month, -1))}
        />
        <b aria-live="polite">{nameOf(month, { month: "long", year: "numeric" })}</b>
        <IconButton
          icon="right"
          label="Next month"
          onClick={() => setCursor(`${dayAfter(month, 31).slice(0, 8)}01`)}
        />
      </div>
      <div ref={grid} class="days">
        {"Mo Tu We Th Fr Sa Su".split(" ").map((name) => (
          <span key={name} class="faint">
            {name}
          </span>
        ))}
        {Array.from({ length: 42 }, (_, i) => dayAfter(start, i)).map((day) => (
          <button
            key={day}
            type="button"
            class={day.startsWith(month.slice(0, 8)) ? "" : "faint"}
            tabIndex={day === cursor ? 0 : -1}
            aria-label={nameOf(day, { dateStyle: "long" })}
            aria-pressed={day >= first && day <= last}
            aria-current={day === today && "date"}
            onClick={() => pick(day)}
            onKeyDown={onKeyDown}
          >
            {Number(day.slice(8))}
          </button>
        ))}
      </div>
    </div>
  );
}
