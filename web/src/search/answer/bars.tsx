// Keys with their measures as horizontal bars.

import { useMemo } from "preact/hooks";
import { cell, numberOf, type Row, textOf } from "../../api/values";
import { colourOf, type Mark, namesFailure } from "../../chart/series";
import { Swatch } from "../../chart/time_chart";
import { rounded } from "../../format/number";
import { VirtualList } from "../../ui/virtual_list";
import { isFailure } from "../failure";
import { Cell } from "./cell";
import type { BarShape, Table } from "./shape";
import "./answer.css";

interface BarsProps {
  table: Table;
  shape: BarShape;
  onPick?: (row: Row, column: string) => void;
  /** Writes a measure with its unit. */
  format?: (value: number) => string;
  /** Says that a value has reached a threshold. */
  markOf?: (value: number) => Mark | undefined;
}

const sizeOf = (row: Row, name: string) => numberOf(cell(row, name)) ?? 0;
const totalOf = (row: Row, names: string[]) =>
  names.reduce((sum, name) => sum + sizeOf(row, name), 0);

export function Bars({ table: { rows }, shape, onPick, format, markOf }: BarsProps) {
  const { keys, measures, isStacked, others = [] } = shape;
  // Each measure has its own scale, unless they are parts of one bar.
  const lanes = isStacked ? [[...measures, ...others]] : measures.map((name) => [name]);
  const { largest, widths, tints } = useMemo(() => {
    const lengthOf = (name: string) =>
      Math.max(name.length, ...rows.slice(0, 200).map((row) => textOf(cell(row, name)).length));
    const lastKey = keys.length > 1 ? (keys.at(-1) ?? "") : "";
    return {
      largest: lanes.map(
        (lane) => Math.max(...rows.map((row) => Math.abs(totalOf(row, lane)))) || 1,
      ),
      widths: keys.map((name) => `min(${lengthOf(name) + 3}ch, ${45 / keys.length}%)`).join(" "),
      tints: lastKey ? [...new Set(rows.map((row) => textOf(cell(row, lastKey))))] : [],
    };
  }, [rows, keys, measures]);
  const paint = (row: Row, name: string) => {
    if (sizeOf(row, name) < 0) return "--chart-2";
    if (measures.length > 1) return colourOf(name, measures.indexOf(name));
    const tint = textOf(cell(row, keys.at(-1) ?? ""));
    if (keys.length > 1) return colourOf(tint || "NULL", tints.indexOf(tint));
    return isFailure(shape.key, tint) || namesFailure(name) ? "--chart-error" : "--chart-0";
  };
  return (
    <div
      class="bar-chart"
      style={{ "--columns": `${widths} repeat(${lanes.length}, minmax(0, 1fr))` }}
    >
      <div class="bar bar-head faint">
        {keys.map((name) => (
          <span key={name} class="clip">
            {name}
          </span>
        ))}
        {isStacked ? (
          <span class="legend" tabIndex={0}>
            {measures.map((name, i) => (
              <span key={name}>
                <Swatch colour={colourOf(name, i)} /> {name.slice(0, 40)}
              </span>
            ))}
          </span>
        ) : (
          measures.map((name) => (
            <span key={name} class="lane">
              <span class="number" title={name}>
                {name}
              </span>
            </span>
          ))
        )}
      </div>
      {others.length > 0 && (
        <p class="faint omitted">
          Showing the {measures.length} largest of {rounded(measures.length + others.length)} parts.
          The rest are grey.
        </p>
      )}
      <VirtualList
        count={rows.length}
        rowHeight={28}
        attributes={{ class: "scroll", role: "region", "aria-label": "Bars" }}
      >
        {(index) => {
          const row = rows[index] ?? {};
          const pick = ({ target }: MouseEvent) => {
            const part = (target as HTMLElement).closest<HTMLElement>("[data-column]");
            const only = measures.length === 1 ? measures[0] : keys[0];
            onPick?.(row, part?.dataset.column ?? only ?? "");
          };
          return (
            <button type="button" class="bar" aria-disabled={!onPick} onClick={pick}>
              {keys.map((name) => (
                <Cell key={name} name={name} value={cell(row, name)} isLabel />
              ))}
              {lanes.map((lane, at) => {
                const [first = ""] = lane;
                const mark = markOf?.(totalOf(row, lane));
                const share = (size: number) => `${(100 * Math.abs(size)) / (largest[at] ?? 1)}%`;
                return (
                  <span key={first} class="lane" data-column={isStacked ? undefined : first}>
                    <span class={`number ${mark?.name ?? ""}`}>
                      {mark && <span class="unseen">{mark.name}: </span>}
                      <Cell
                        name={first}
                        value={isStacked ? totalOf(row, lane) : cell(row, first)}
                        isMeasure
                        format={format}
                      />
                    </span>
                    <span class="parts">
                      {(isStacked ? measures : lane)
                        .filter((name) => sizeOf(row, name) !== 0)
                        .map((name) => (
                          <i
                            key={name}
                            data-column={name}
                            title={`${name}: ${rounded(sizeOf(row, name))}`}
                            style={{
                              width: share(sizeOf(row, name)),
                              background: `var(${mark && !isStacked ? mark.colour : paint(row, name)})`,
                            }}
                          />
                        ))}
                      {totalOf(row, others) !== 0 && (
                        <i
                          title={`The rest: ${rounded(totalOf(row, others))}`}
                          style={{
                            width: share(totalOf(row, others)),
                            background: "var(--chart-debug)",
                          }}
                        />
                      )}
                    </span>
                  </span>
                );
              })}
            </button>
          );
        }}
      </VirtualList>
    </div>
  );
}
