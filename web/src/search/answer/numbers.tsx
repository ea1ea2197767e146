// One row of measures, large.
import { cell, type Row } from "../../api/values";
import { Cell } from "./cell";
import type { Table } from "./shape";
import "./answer.css";

interface NumbersProps {
  table: Table;
  format?: (value: number) => string;
  onPick?: (row: Row, column: string) => void;
}

export function Numbers({ table: { columns, rows }, format, onPick }: NumbersProps) {
  const [row = {}] = rows;
  return (
    <dl class="numbers">
      {columns.map((name) => {
        const number = <Cell name={name} value={cell(row, name)} format={format} isMeasure />;
        return (
          <div key={name}>
            <dt>{name}</dt>
            <dd>
              {onPick ? (
                <button type="button" onClick={() => onPick(row, name)}>
                  {number}
                </button>
              ) : (
                number
              )}
            </dd>
          </div>
        );
      })}
    </dl>
  );
}
