// What the open view shows, as the queries that download it.
import { computed, signal } from "@preact/signals";
import type { Query } from "../../api/search";
import { piped } from "../../spl/pipeline";
import { quoteField } from "../../spl/quote";
import { drawing } from "../answer/drawing";
import type { Order } from "../answer/order";
import { answerQueryOf } from "../answer_query";
import { answer } from "../loads";
import { asksForEvents, columns, inListOrder, isLogql, listedText, tab, text } from "../question";
import type { FileFormat } from "./download";

export interface Offer {
  name: string;
  format: FileFormat;
  q: string;
  /** Those that are known to come first. */
  columns: string[];
  /** Makes the request, where `queryOf(q)` is not the one on screen. */
  prepare?: (signal: AbortSignal) => Promise<Query>;
  order?: Order;
}

/** Set by a click on a heading of the result's table. */
export const clickedOrder = signal<Order | undefined>(undefined);
/** The same, unless it is part of the query, or its column went with an earlier query. */
export const localOrder = computed(() => {
  const order = clickedOrder.value;
  if (answer.data.value?.has_more && !isLogql.value) return undefined;
  return order && drawing.value?.table.columns.includes(order.name) ? order : undefined;
});

/** Set by a tab that shows a table of its own. */
export const tabTable = signal<Omit<Offer, "format"> | null>(null);

const inBothFormats = (table: Omit<Offer, "format">): Offer[] => [
  { ...table, format: "ndjson" },
  { ...table, format: "csv" },
];

export function offers(): Offer[] {
  if (tabTable.value) return inBothFormats(tabTable.value);
  if (!asksForEvents.value && (tab.value === "" || tab.value === "table"))
    return inBothFormats({
      name: "Full result",
      q: text.value,
      prepare: answerQueryOf(text.value),
      order: localOrder.value,
      columns: drawing.value?.table.columns ?? [],
    });
  const q = inListOrder(listedText.value);
  const shown = [...new Set(["_time", "_level", ...columns.value, "message"])];
  const table = `eval message=_message | table ${shown.map(quoteField).join(", ")}`;
  return [
    { name: "Events", format: "ndjson", q, columns: [] },
    ...(isLogql.value
      ? []
      : [{ name: "Shown columns", format: "csv" as const, q: piped(q, table), columns: shown }]),
    { name: "All fields", format: "csv", q, columns: [] },
  ];
}
