// The part of a panel's form that sets thresholds, the sparkline and the comparison.
import { useId } from "preact/hooks";
import type { PanelSpec, Thresholds } from "../api/dashboards";
import { Field } from "../editing/controls";
import { mayBeStat, takesThresholds } from "./signals";

const DIRECTIONS = Object.entries({ above: "Higher", below: "Lower" });
const LIMITS = [
  ["warn", "Warning at"],
  ["critical", "Critical at"],
] as const;
const SWITCHES = [
  ["sparkline", "Sparkline"],
  ["compare", "Change against the previous period"],
] as const;

export function SignalFields({
  panel,
  onChange,
}: {
  panel: PanelSpec;
  onChange: (panel: PanelSpec) => void;
}) {
  const id = useId();
  if (!takesThresholds(panel)) return null;
  const set = (changes: Thresholds) =>
    onChange({ ...panel, thresholds: { ...panel.thresholds, ...changes } });
  return (
    <>
      <div class="form-row">
        {LIMITS.map(([key, label]) => (
          <div key={key} class="form-field">
            <label for={id + key}>{label}</label>
            <input
              id={id + key}
              type="number"
              step="any"
              defaultValue={panel.thresholds?.[key]}
              onInput={({ currentTarget: { value } }) =>
                set({ [key]: value ? Number(value) : undefined })
              }
            />
          </div>
        ))}
        <Field
          label="Worse when"
          value={panel.thresholds?.below ? "below" : "above"}
          options={DIRECTIONS}
          onChange={(side) => set({ below: side === "below" })}
        />
      </div>
      {mayBeStat(panel) && (
        <div class="segments">
          {SWITCHES.map(([key, label]) => (
            <label key={key} class="check-row">
              <input
                type="checkbox"
                checked={panel[key] ?? false}
                onChange={() => onChange({ ...panel, [key]: !panel[key] })}
              />
              {label}
            </label>
          ))}
        </div>
      )}
    </>
  );
}
