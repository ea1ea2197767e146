// biome-ignore-all lint/a11y: the rows of a virtual list cannot be a <table>, so they have its roles
import { useMemo, useState } from "preact/hooks";
import { cell, numberOf, type Row, textOf } from "../../api/values";
import { rounded } from "../../format/number";
import { VirtualList } from "../../ui/virtual_list";
import { Cell } from "./cell";
import { inOrder, type Order } from "./order";
import { isNumeric, type Table } from "./shape";
import "./answer.css";

const COLUMNS_MAX = 50;
const ROW_HEIGHT = 26;

/** Tab goes from row to row, and the arrow keys along one. */
function moveAlongRow(event: KeyboardEvent) {
  const from = (event.currentTarget as HTMLElement).parentElement;
  const to = { ArrowLeft: from?.previousElementSibling, ArrowRight: from?.nextElementSibling }[
    event.key
  ];
  if (!to) return;
  event.preventDefault();
  to.querySelector("button")?.focus();
}

interface DataTableProps {
  table: Table;
  onPick?: (row: Row, column: string) => void;
  /** Given by an owner that keeps the order. With `isDone`, the rows come in it. */
  sorting?: { order?: Order; isDone: boolean; onSort: (order: Order) => void };
}

export function DataTable({ table, onPick, sorting }: DataTableProps) {
  const [ownOrder, setOwnOrder] = useState<Order>();
  const { order, isDone, onSort } = sorting ?? { order: ownOrder, onSort: setOwnOrder };
  const columns = useMemo(
    () =>
      table.columns.slice(0, COLUMNS_MAX).map((name) => {
        const isNumber = isNumeric(table, name);
        const lengths = table.rows.slice(0, 200).map((row) => {
          const value = cell(row, name);
          return (typeof value === "number" && value % 1 ? rounded(value) : textOf(value)).length;
        });
        const width = Math.max(
          Math.min(name.length + 2, 40),
          Math.min(isNumber ? 20 : 90, Math.max(...lengths) + 3),
        );
        const isMeasure =
          isNumber && table.rows.some((row) => (numberOf(cell(row, name)) ?? 0) % 1);
        return { name, width, class: isNumber ? "cell number" : "cell", isNumber, isMeasure };
      }),
    [table],
  );
  const rows = useMemo(
    () => (order && !isDone ? [...table.rows].sort(inOrder(order)) : table.rows),
    [table, order, isDone],
  );
  const header = (
    <div role="row" class="table-row table-head" aria-rowindex={1}>
      {columns.map(({ name, isNumber, ...column }) => {
        const sign = order?.name === name ? order.sign : 0;
        return (
          <div
            key={name}
            role="columnheader"
            class={column.class}
            aria-sort={sign > 0 ? "ascending" : sign < 0 ? "descending" : "none"}
          >
            <button
              type="button"
              class="clip"
              title={name}
              onClick={() => onSort({ name, sign: -sign || (isNumber ? -1 : 1) })}
            >
              {name}
            </button>
          </div>
        );
      })}
    </div>
  );
  const widths = columns.map(({ width }) => `${width + 3}ch`);
  return (
    <>
      <VirtualList
        count={rows.length}
        rowHeight={ROW_HEIGHT}
        header={header}
        headerHeight={32}
        attributes={{
          class: "scroll sideways data-table",
          role: "table",
          tabIndex: 0,
          "aria-label": "Result",
          "aria-rowcount": rows.length + 1,
          style: { "--columns": widths.join(" "), "--width": `calc(${widths.join(" + ")})` },
        }}
        rowAttributes={(index) => ({ role: "row", class: "table-row", "aria-rowindex": index + 2 })}
      >
        {(index) =>
          columns.map(({ name, ...column }, at) => {
            const row = rows[index] ?? {};
            const value = <Cell name={name} value={cell(row, name)} isMeasure={column.isMeasure} />;
            return (
              <div key={name} role="cell" class={column.class}>
                {onPick ? (
                  <button
                    type="button"
                    class="pick"
                    tabIndex={at === 0 ? 0 : -1}
                    onKeyDown={moveAlongRow}
                    onClick={({ currentTarget }) => {
                      const selection = getSelection();
                      const isSelecting =
                        !selection?.isCollapsed &&
                        currentTarget.contains(selection?.anchorNode ?? null);
                      if (!isSelecting) onPick(row, name);
                    }}
                  >
                    {value}
                  </button>
                ) : (
                  value
                )}
              </div>
            );
          })
        }
      </VirtualList>
      {table.columns.length > COLUMNS_MAX && (
        <p class="list-foot">
          Showing the first {COLUMNS_MAX} of {rounded(table.columns.length)} columns. Download the
          result to get them all.
        </p>
      )}
    </>
  );
}
