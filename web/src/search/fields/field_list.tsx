// The fields at the side.

import { useCallback, useMemo, useState } from "preact/hooks";
import { counted, percent, rounded } from "../../format/number";
import { onDemand } from "../../ui/on_demand";
import { VirtualList } from "../../ui/virtual_list";
import { isLogql } from "../question";
import { FIELD_SAMPLE, fields, rankedFields } from "./field_data";
import "./fields.css";

const FieldValues = onDemand(async () => (await import("./field_values")).FieldValues);
const LabelValues = onDemand(async () => (await import("./label_values")).LabelValues);

export function FieldList() {
  const [wanted, setWanted] = useState("");
  const [opened, setOpened] = useState<string[]>([]);
  const all = rankedFields.value;
  const shown = useMemo(() => {
    const found = all.filter(({ name }) => name.toLowerCase().includes(wanted.toLowerCase()));
    // Older events may have a field that the newest lack.
    return found.length === 0 && wanted
      ? [{ name: wanted, type: "string", coverage: 0, distinct: 0 }]
      : found;
  }, [all, wanted]);
  const keyOf = useCallback((index: number) => shown[index]?.name ?? "", [shown]);
  const toggle = (name: string) =>
    setOpened(opened.includes(name) ? opened.filter((each) => each !== name) : [...opened, name]);
  return (
    <aside class="fields" aria-label="Fields">
      <div class="fields-head">
        <input
          type="search"
          aria-label="Find a field"
          placeholder={`Search ${all.length > 0 ? counted(all.length, "field") : "fields"}`}
          onInput={({ currentTarget }) => setWanted(currentTarget.value)}
        />
      </div>
      <VirtualList
        count={shown.length}
        rowHeight={26}
        measure
        keyOf={keyOf}
        attributes={{ class: "scroll" }}
      >
        {(index) => {
          const field = shown[index];
          if (!field) return null;
          const isOpen = opened.includes(field.name);
          return (
            <>
              <button
                type="button"
                class="field"
                aria-expanded={isOpen}
                title={field.name}
                onClick={() => toggle(field.name)}
              >
                <span class="clip">{field.name}</span>
                <span class="faint number">
                  {field.coverage ? percent(100 * field.coverage) : "search all"}
                </span>
              </button>
              {isOpen &&
                (isLogql.value ? <LabelValues name={field.name} /> : <FieldValues field={field} />)}
            </>
          );
        }}
      </VirtualList>
      {(fields.data.value?.sampled_events ?? 0) >= FIELD_SAMPLE && (
        <p class="faint footnote">
          Fields from the newest {rounded(FIELD_SAMPLE)} events.
          {!isLogql.value && " Counts cover all matches."}
        </p>
      )}
    </aside>
  );
}
