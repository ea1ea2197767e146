// A time range of one's own: typed, pasted or picked from a calendar.
import { useState } from "preact/hooks";
import { now } from "../../api/http";
import { parsePastedTime, relativeTime } from "../../format/pasted_time";
import { iso, spanName, stamp, zoneName } from "../../format/time";
import { place } from "../../state/place";
import { refreshEvery, utc, zone } from "../../state/settings";
import { addStyles } from "../../ui/on_demand";
import { askFor, range } from "../question";
import { Calendar, dayAfter } from "./calendar";
import css from "./range_form.css" with { type: "text" };

addStyles(css);

const REFRESHES = ["5s", "30s", "1m", "5m"];
const EXAMPLES = "such as 2026-01-15 10:30 UTC, yesterday 14:00, -90m or epoch seconds";

export function RangeForm({ close }: { close: () => void }) {
  const written = (ms: number) => stamp(ms, utc.value).slice(0, 19);
  const [texts, setTexts] = useState({
    From: written(range.peek().from),
    To: place.peek().to === "now" ? "now" : written(range.peek().to),
  });
  const [fault, setFault] = useState("");
  const [from, to] = [texts.From, texts.To].map((each) => parsePastedTime(each, now(), utc.value));
  const dayOf = (ms: number) => written(Math.max(0, ms)).slice(0, 10);
  const onSubmit = (event: SubmitEvent) => {
    event.preventDefault();
    if (from == null || to == null)
      return setFault(`Invalid ${from == null ? "start" : "end"}. Enter a time ${EXAMPLES}.`);
    if (from >= to) return setFault("The start must be before the end.");
    askFor({
      from: relativeTime(texts.From) ?? iso(from),
      to: relativeTime(texts.To) ?? iso(to),
      live: false,
    });
    close();
  };
  return (
    <div class="range-form">
      <Calendar
        first={dayOf(from ?? now())}
        last={dayOf((to ?? now()) - 1)}
        today={dayOf(now())}
        onDays={(first, last) =>
          setTexts({ From: `${first} 00:00:00`, To: `${dayAfter(last)} 00:00:00` })
        }
      />
      <form class="form" onSubmit={onSubmit}>
        {(["From", "To"] as const).map((name) => (
          <label key={name}>
            {name}{" "}
            <input
              class="mono"
              value={texts[name]}
              autocomplete="off"
              onInput={({ currentTarget }) => setTexts({ ...texts, [name]: currentTarget.value })}
            />
          </label>
        ))}
        {fault && (
          <p role="alert" class="error">
            {fault}
          </p>
        )}
        <button type="submit" class="button">
          Apply
        </button>
        <label>
          Refresh every
          <select
            value={refreshEvery.value}
            onChange={({ currentTarget }) => {
              refreshEvery.value = currentTarget.value;
            }}
          >
            <option value="">Never</option>
            {REFRESHES.map((span) => (
              <option key={span} value={span}>
                {spanName(span)}
              </option>
            ))}
          </select>
        </label>
        <p class="faint">
          Times are in {zone.value}
          {zone.value !== "UTC" && ` (${zoneName(false, from ?? now())})`}.
        </p>
      </form>
    </div>
  );
}
