// Small pieces that the views of alerts share.
import type { ComponentChildren } from "preact";
import type { Labels, Rule } from "../api/alerts";
import { now } from "../api/http";
import { moment, stamp } from "../format/time";
import { utc } from "../state/settings";

const STATES: Record<string, [name: string, mood: string]> = {
  ok: ["OK", "good"],
  pending: ["Pending", "wary"],
  firing: ["Firing", "bad"],
  error: ["Error", "broken"],
  resolved: ["Resolved", "good"],
  matched: ["Matched", "bad"],
  late: ["Fired late", "bad"],
  silenced: ["Silenced", ""],
  recovered: ["Recovered", "good"],
  gap: ["Not checked", "wary"],
  unused: ["Unused", ""],
  failing: ["Failing", "broken"],
  delivered: ["Delivered", ""],
  delivery_failed: ["Not delivered", "broken"],
};

export const stateName = (state: string) => STATES[state]?.[0] ?? state;

/** Of a rule, an alert or an entry of the history. */
export function State({ state }: { state: string }) {
  const mood = STATES[state]?.[1] ?? "";
  return (
    <span class={`state ${mood}`}>
      <i class={`dot ${mood}`} />
      {stateName(state)}
    </span>
  );
}

/** Without the rule's name, which every alert carries. */
export const ownLabels = (labels: Labels) =>
  Object.entries(labels).filter(([name]) => name !== "alertname");

export const LabelList = ({ labels = {} }: { labels?: Labels }) => (
  <span class="labels">
    {ownLabels(labels).map(([name, value]) => (
      <span key={name} class="clip" title={`${name}=${value}`}>
        <span class="faint">{name}=</span>
        {value}
      </span>
    ))}
  </span>
);

export function When({ time }: { time: string | null }) {
  if (!time) return <span class="faint">Never</span>;
  const ms = Date.parse(time);
  return (
    <time dateTime={time} title={stamp(ms, utc.value)}>
      {moment(ms, now(), utc.value)}
    </time>
  );
}

export const scheduleOf = (rule: Rule) =>
  rule.type === "event"
    ? `Every event, checked every ${rule.interval}`
    : `Last ${rule.window}, checked every ${rule.interval}`;

/** On a narrow screen its rows become blocks, and `class` picks their layout. */
export const Rows = (props: { class: string; head: string[]; children: ComponentChildren }) => (
  <table class={`rows ${props.class}`}>
    <thead>
      <tr>
        {props.head.map((name) => (
          <th key={name} scope="col">
            {name === "Actions" ? <span class="unseen">{name}</span> : name}
          </th>
        ))}
      </tr>
    </thead>
    <tbody>{props.children}</tbody>
  </table>
);
