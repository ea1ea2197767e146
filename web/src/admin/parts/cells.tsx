// What the cells of tables and the lines of previews are made of.
import type { ComponentChildren } from "preact";
import { now } from "../../api/http";
import { isSameDay, moment } from "../../format/time";
import { utc } from "../../state/settings";

export type Mood = "" | "good" | "wary" | "bad";

const SHOWN_CHARACTERS = 1000;

/** An event can have megabytes. */
export const shortened = (text: string) =>
  text.length > SHOWN_CHARACTERS ? `${text.slice(0, SHOWN_CHARACTERS)}…` : text;

export const When = ({
  time,
  otherwise = "–",
  seconds = false,
}: {
  time?: string | null;
  otherwise?: string;
  seconds?: boolean;
}) =>
  time ? (
    <time dateTime={time} title={time}>
      {isSameDay(Date.parse(time), now(), utc.value) && "today "}
      {moment(Date.parse(time), now(), utc.value, seconds)}
    </time>
  ) : (
    <span class="faint">{otherwise}</span>
  );

export const Period = ({ from, to }: { from?: string; to?: string }) =>
  from || to ? (
    <>
      <When time={from} otherwise="the first event" /> to{" "}
      <When time={to} otherwise="the last event" />
    </>
  ) : (
    "All time"
  );

export const State = ({ mood, children }: { mood: Mood; children: string }) => (
  <span class="admin-state">
    <i class={`dot ${mood}`} />
    {children}
  </span>
);

export const Tags = ({ names, otherwise = "–" }: { names: string[]; otherwise?: string }) =>
  names.length > 0 ? (
    <span class="admin-tags">
      {names.map((name) => (
        <code key={name}>{name}</code>
      ))}
    </span>
  ) : (
    <span class="faint">{otherwise}</span>
  );

export const Meter = ({ percent, mood = "" }: { percent: number; mood?: Mood }) => (
  <span class="meter">
    <i class={mood} style={{ width: `${Math.min(100, percent)}%` }} />
  </span>
);

/** A value with a remark below it. */
export const Noted = ({
  note,
  children,
}: {
  note: ComponentChildren;
  children: ComponentChildren;
}) => (
  <>
    {children}
    {note && <small>{note}</small>}
  </>
);

export const Action = (props: {
  verb: string;
  of: string;
  isDangerous?: boolean;
  onClick: () => void;
}) => (
  <button
    type="button"
    class={props.isDangerous ? "link dangerous" : "link"}
    aria-label={`${props.verb} ${props.of}`}
    onClick={props.onClick}
  >
    {props.verb}
  </button>
);

/** Empty values are left out. */
export const Facts = ({
  of,
  large,
}: {
  of: Record<string, ComponentChildren>;
  large?: boolean;
}) => (
  <dl class={large ? "admin-figures" : "admin-facts"}>
    {Object.entries(of).map(
      ([name, value]) =>
        value && (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ),
    )}
  </dl>
);
