// The time range and refresh interval of a dashboard.
import { useState } from "preact/hooks";
import type { Spec } from "../api/dashboards";
import { now } from "../api/http";
import { Button, Fault, Field } from "../editing/controls";
import { parsePastedTime, relativeTime } from "../format/pasted_time";
import { iso, type Range, rangeName, spanMs, spanName, stamp, zoneName } from "../format/time";
import { go, place } from "../state/place";
import { utc } from "../state/settings";
import { Icon, IconButton } from "../ui/icon";
import { Menu } from "../ui/menu";
import { rangeOf, refreshOf } from "./scope";

const PRESETS = ["-5m", "-15m", "-1h", "-6h", "-24h", "-7d", "-30d", "all"];
const REFRESHES = ["off", "5s", "30s", "1m", "5m"].map(
  (span) => [span, span === "off" ? "Never" : spanName(span)] as const,
);

export const zoomTo = ({ from, to }: Range) => go({ since: iso(from), until: iso(to) });

function instants(range: { from: string; to: string }): Range | null {
  const [from, to] = [range.from, range.to].map((time) => parsePastedTime(time, now(), utc.value));
  return from == null || to == null ? null : { from, to };
}

export function nameOfRange({ from, to }: { from: string; to: string }): string {
  if (to === "now" && from === "all") return "All time";
  if (to === "now" && from[0] === "-" && spanMs(from.slice(1)))
    return `Last ${spanName(from.slice(1))}`;
  const range = instants({ from, to });
  return range ? rangeName(range, now(), utc.value) : `${from} – ${to}`;
}

function OwnRange({ spec, close }: { spec: Spec; close: () => void }) {
  const isRelative = (time: string) => /^(now|-|@|all$)/.test(time);
  const written = (time: string) =>
    isRelative(time) ? time : stamp(Date.parse(time), utc.value).slice(0, 19);
  const current = rangeOf(spec, place.value);
  const [typed, setTyped] = useState({ from: written(current.from), to: written(current.to) });
  const [fault, setFault] = useState("");
  const onSubmit = (event: Event) => {
    event.preventDefault();
    const range = instants(typed);
    if (!range) return setFault("Enter a time such as 2026-01-15 10:30, -90m or now.");
    if (range.from >= range.to) return setFault("The start must be before the end.");
    const kept = (end: "from" | "to") => relativeTime(typed[end]) ?? iso(range[end]);
    go({ since: kept("from"), until: kept("to") });
    close();
  };
  return (
    <form class="form own-range" onSubmit={onSubmit}>
      <Field
        label="From"
        isCode
        value={typed.from}
        onChange={(from) => setTyped({ ...typed, from })}
      />
      <Field label="To" isCode value={typed.to} onChange={(to) => setTyped({ ...typed, to })} />
      <Fault>{fault}</Fault>
      <Button>Apply</Button>
      <Field
        label="Refresh every"
        value={refreshOf(spec, place.value)}
        options={REFRESHES}
        onChange={(refresh) => go({ refresh: refresh === spec.refresh ? "" : refresh })}
      />
      <p class="faint">Times are in {zoneName(utc.value)}.</p>
    </form>
  );
}

export function RangeMenu({ spec }: { spec: Spec }) {
  const range = rangeOf(spec, place.value);
  const refresh = refreshOf(spec, place.value);
  const zoomOut = () => {
    const shown = instants(range);
    if (!shown) return;
    const length = shown.to - shown.from;
    if (range.to === "now") return go({ since: `-${doubled(range.from, length)}` });
    const to = Math.max(shown.to, Math.min(now(), shown.to + length / 2));
    zoomTo({ from: to - 2 * length, to });
  };
  const label = (
    <>
      {nameOfRange(range)}
      {refresh !== "off" && <span class="faint">↻ {refresh}</span>}
      <Icon name="down" />
    </>
  );
  return (
    <>
      {(place.value.since || place.value.until) && (
        <button type="button" class="quiet" onClick={() => go({ since: "", until: "" })}>
          Reset time
        </button>
      )}
      <Menu class="button" name="Time range" label={label}>
        {(close) => (
          <div class="time-picker">
            <div class="choices">
              {PRESETS.map((from) => (
                <button
                  key={from}
                  type="button"
                  aria-current={range.to === "now" && range.from === from}
                  onClick={() => {
                    go({ since: from === `-${spec.since}` ? "" : from, until: "" });
                    close();
                  }}
                >
                  {nameOfRange({ from, to: "now" })}
                </button>
              ))}
            </div>
            <OwnRange spec={spec} close={close} />
          </div>
        )}
      </Menu>
      <IconButton class="button" icon="zoomOut" label="Zoom out" onClick={zoomOut} />
    </>
  );
}

/** `-6h` gives `12h`, so that the range keeps following the present. */
function doubled(from: string, lengthMs: number): string {
  const [, count, unit] = /^-(\d+)([smhdw])$/.exec(from) ?? [];
  return unit ? `${2 * Number(count)}${unit}` : `${Math.ceil(lengthMs / 30_000)}m`;
}
