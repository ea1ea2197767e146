// The order that a click on a column's heading gives to a table, and to its download.
import { cell, numberOf, type Row, textOf, type Value } from "../../api/values";

export interface Order {
  name: string;
  sign: number;
}

let collator: Intl.Collator | undefined;

function compare(a: Value, b: Value): number {
  const [x, y] = [numberOf(a), numberOf(b)];
  collator ??= new Intl.Collator("en", { numeric: true });
  return x !== null && y !== null ? x - y : collator.compare(textOf(a), textOf(b));
}

/** Rows without a value come last in both directions. */
export const inOrder =
  ({ name, sign }: Order) =>
  (first: Row, second: Row) => {
    const [a, b] = [cell(first, name), cell(second, name)];
    return Number(a === null) - Number(b === null) || sign * compare(a, b);
  };
