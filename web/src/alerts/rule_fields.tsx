// The form of a rule.

import { useEffect } from "preact/hooks";
import { sleep } from "../api/http";
import { type Result, runQuery } from "../api/search";
import { Field } from "../editing/controls";
import { useLoad } from "../state/load";
import { type Condition, isEventRule, isNumber, isRowWise } from "./condition";
import { IndexNote } from "./index_note";
import type { RuleForm } from "./rule_text";
import { SearchNote } from "./search_note";
import { alertReceivers } from "./state";

interface FieldsProps {
  form: RuleForm;
  change: (changes: Partial<RuleForm>) => void;
}

export const TYPING_PAUSE_MS = 500;

const EVENT_TESTS = [
  ["any", "Any event matches"],
  [">", "The number of events is above"],
  ["<", "The number of events is below"],
] as const;
const ROW_TESTS = [
  ["any", "The query returns a row"],
  [">", "A value is above"],
  ["<", "A value is below"],
] as const;
const SEVERITIES = [
  ["", "None"],
  ["critical", "Critical"],
  ["warning", "Warning"],
  ["info", "Info"],
] as const;

/** Offers the columns of the query, and starts with its last aggregate. */
function ColumnField({ form, change }: FieldsProps) {
  const load = useLoad<Result>(
    async (watcher) => {
      await sleep(form.column ? TYPING_PAUSE_MS : 0, watcher.signal);
      const { query: q, dialect } = form;
      return runQuery("columns", { q, dialect, from: "-5m", tz: "UTC", limit: 1 }, watcher);
    },
    [form.query],
  );
  const result = load.data.value;
  const columns = result && result.type !== "events" ? result.columns : [];
  useEffect(() => {
    const column = columns.findLast((name) => name !== "percent");
    if (column && !columns.includes(form.column)) change({ column });
  }, [columns.join()]);
  const common = { label: "Value", value: form.column, required: true, isCode: true };
  const options = columns.length ? columns.map((name) => [name, name] as const) : undefined;
  return <Field {...common} options={options} onChange={(column) => change({ column })} />;
}

function Receivers({ form: { notify }, change }: FieldsProps) {
  const known = alertReceivers();
  const names = [...new Set([...known.map(({ name }) => name), ...notify])];
  const toggle = (name: string) =>
    change({
      notify: notify.includes(name) ? notify.filter((each) => each !== name) : [...notify, name],
    });
  return (
    <fieldset class="form-field">
      <legend>Notify</legend>
      <div class="segments">
        {names.map((name) => (
          <label key={name} class="check-row">
            <input type="checkbox" checked={notify.includes(name)} onChange={() => toggle(name)} />
            {name}{" "}
            <span class="faint">
              {known.find((each) => each.name === name)?.type ?? "not among yours"}
            </span>
          </label>
        ))}
      </div>
      {notify.length === 0 && (
        <small>
          Alerts will only appear on this page.
          {known.length === 0 && " To send them, add one under Alerts, Receivers."}
        </small>
      )}
    </fieldset>
  );
}

export function RuleFields({ form, change, groupSize }: FieldsProps & { groupSize: number }) {
  const bind = (key: Exclude<keyof RuleForm, "notify" | "test" | "dialect">) => ({
    value: form[key],
    onChange: (value: string) => change({ [key]: value }),
  });
  const countsEvents = isRowWise(form.query);
  const isEvent = isEventRule(form);
  const chooseTest = (test: string) =>
    change({
      test: test as Condition["test"],
      threshold: form.threshold || (test === "<" ? "1" : "10"),
    });
  return (
    <>
      <Field label="Name" required placeholder="PaymentErrors" {...bind("name")} />
      <Field
        label="Query"
        required
        isCode
        rows={3}
        placeholder="FROM * | search status>=500"
        {...bind("query")}
      />
      <SearchNote query={form.query} />
      <IndexNote
        query={form.query}
        dialect={form.dialect}
        onChange={(query) => change({ query })}
      />
      <Field
        label="Alert when"
        value={form.test}
        options={countsEvents ? EVENT_TESTS : ROW_TESTS}
        onChange={chooseTest}
        hint={
          isEvent
            ? "The first match is sent at the next check. Further matches are reported together."
            : countsEvents
              ? undefined
              : "Each row becomes an alert, which resolves when the row is gone."
        }
      />
      {(countsEvents || form.test !== "any") && (
        <div class="form-row">
          {!countsEvents && <ColumnField form={form} change={change} />}
          {form.test !== "any" && (
            <Field
              label="Threshold"
              required
              isCode
              fault={isNumber(form.threshold) ? "" : "Enter a number, such as 10 or 0.5."}
              {...bind("threshold")}
            />
          )}
          {countsEvents && form.test !== "<" && (
            <Field label="One alert for each" isCode placeholder="host, service" {...bind("by")} />
          )}
        </div>
      )}
      <div class="form-row">
        {!isEvent && (
          <Field label="Over the last" placeholder={form.interval || "1m"} {...bind("window")} />
        )}
        <Field
          label="Check every"
          placeholder="1m"
          hint={groupSize > 1 ? `For all ${groupSize} rules of the group.` : undefined}
          {...bind("interval")}
        />
        {!isEvent && <Field label="Fire after" placeholder="0s" {...bind("for")} />}
      </div>
      <hr />
      <Field
        label="Summary"
        hint="It can use {{ $value }} and {{ $labels.host }}."
        {...bind("summary")}
      />
      <div class="form-row">
        <Field label="Severity" options={SEVERITIES} {...bind("severity")} />
        <Field label="Repeat every" placeholder={isEvent ? "5m" : "4h"} {...bind("repeat")} />
      </div>
      <Receivers form={form} change={change} />
    </>
  );
}
