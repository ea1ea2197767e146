// Answers that are not events draw themselves.
import { computed } from "@preact/signals";
import { cell, cutFields, numberOf, textOf } from "../../api/values";
import { withFilter } from "../../spl/pipeline";
import { VirtualList } from "../../ui/virtual_list";
import { rankedFields } from "../fields/field_data";
import { answer } from "../loads";
import { NothingFound } from "../nothing_found";
import { eventsText, narrow, tab } from "../question";
import { Cell } from "./cell";
import { DataTable } from "./data_table";
import { SeriesChart } from "./series_chart";
import { shapeOf, type Table, tableOf } from "./shape";
import "./answer.css";

export const drawing = computed(() => {
  const result = answer.data.value;
  if (!result) return null;
  const table = tableOf(result);
  return { table, shape: shapeOf(result, table) };
});

function Numbers({ table: { columns, rows } }: { table: Table }) {
  return (
    <dl class="numbers">
      {columns.map((name) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>
            <Cell name={name} value={cell(rows[0] ?? {}, name)} isMeasure />
          </dd>
        </div>
      ))}
    </dl>
  );
}

function Bars({ table: { rows }, name, measure }: { table: Table; name: string; measure: string }) {
  const sizes = rows.map((row) => Math.abs(numberOf(cell(row, measure)) ?? 0));
  const largest = Math.max(...sizes) || 1;
  // A key that the query computed or renamed is no field of the events.
  const isField = rankedFields.value.some((field) => field.name === name);
  const keyLength = Math.max(
    name.length,
    ...rows.slice(0, 200).map((row) => textOf(cell(row, name)).length),
  );
  return (
    <div class="bar-chart" style={{ "--key-width": `${keyLength + 3}ch` }}>
      <div class="bar bar-head faint">
        <span class="clip">{name}</span>
        <span class="clip number">{measure}</span>
      </div>
      <VirtualList
        count={rows.length}
        rowHeight={28}
        attributes={{ class: "scroll", role: "region", "aria-label": "Bars" }}
      >
        {(index) => {
          const row = rows[index] ?? {};
          const by = { field: name, value: cell(row, name), isCut: cutFields(row).includes(name) };
          const show = () =>
            narrow(
              withFilter(eventsText.peek(), { ...by, among: rows.map((each) => cell(each, name)) }),
              { tab: "" },
            );
          return (
            <button
              type="button"
              class="bar"
              aria-disabled={!isField}
              onClick={isField ? show : undefined}
            >
              <Cell name={name} value={by.value} />
              <span class="number">
                <Cell name={measure} value={cell(row, measure)} isMeasure />
              </span>
              <i
                class={(numberOf(cell(row, measure)) ?? 0) < 0 ? "negative" : ""}
                style={{ width: `${(100 * (sizes[index] ?? 0)) / largest}%` }}
              />
            </button>
          );
        }}
      </VirtualList>
    </div>
  );
}

export function Answer() {
  if (!drawing.value) return null;
  const { table, shape } = drawing.value;
  if (table.rows.length === 0) return answer.busy.value ? null : <NothingFound />;
  if (tab.value === "table" || shape.kind === "table") return <DataTable table={table} />;
  if (shape.kind === "time") return <SeriesChart data={shape.data} />;
  if (shape.kind === "bars") return <Bars table={table} name={shape.key} measure={shape.measure} />;
  return <Numbers table={table} />;
}
