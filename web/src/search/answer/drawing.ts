// The answer on screen, with the picture that fits it.
import { computed } from "@preact/signals";
import { answer } from "../loads";
import { coveredRange, isLogql, text } from "../question";
import { shapeOf, tableOf } from "./shape";

export const drawing = computed(() => {
  const result = answer.data.value;
  if (!result) return null;
  // Peeked: a newer query is not the one that this answers.
  const query = isLogql.peek() ? "" : text.peek();
  const table = tableOf(result);
  // A LogQL point is no bucket: it stands at the end of its window.
  const covered = isLogql.peek() ? undefined : coveredRange();
  return { query, table, shape: shapeOf(result, table, query), covered };
});
