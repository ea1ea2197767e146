// The answer on screen, with the picture that fits it.
import { computed } from "@preact/signals";
import { formatFor } from "../../format/units";
import { unitOf } from "../../spl/grouping";
import { givesEvents } from "../../spl/pipeline";
import { answer } from "../loads";
import { coveredRange, isLogql, readsView, text } from "../question";
import { type Shape, shapeOf, tableOf } from "./shape";

export const drawing = computed(() => {
  const result = answer.data.value;
  if (!result) return null;
  // Peeked: a newer query is not the one that this answers.
  const query = isLogql.peek() ? "" : text.peek();
  const table = tableOf(result);
  // A LogQL point is no bucket: it stands at the end of its window.
  const covered = isLogql.peek() ? undefined : coveredRange();
  // Nothing in the query tells a view's keys from its measures.
  const isPlain = readsView.peek() && givesEvents(query);
  const shape: Shape = isPlain ? { kind: "table" } : shapeOf(result, table, query);
  const unit = unitOf(query);
  const format = formatFor(unit);
  if (shape.kind === "time") shape.data = { ...shape.data, format, isBinary: unit === "bytes" };
  return { query, table, shape, covered, format };
});
