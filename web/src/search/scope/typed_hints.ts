import { explainQuery } from "../../api/search";
import { useLoad } from "../../state/load";
import { histogram } from "../loads";
import { dialect, scoped, text } from "../question";

/**
 * The server notices a missing `|`, as in `error stats count`, only at the very start of a query,
 * where the scope now stands. So it gets to see the typed text when nothing was found.
 */
export function useTypedHints(): string[] {
  const foundNothing = histogram.data.value?.total === 0 && !histogram.isBehind.value;
  const q = foundNothing && scoped(text.value) !== text.value ? text.value.trim() : "";
  const load = useLoad<string>(
    async ({ signal }) => {
      const meta = q ? (await explainQuery(q, dialect.peek() || undefined, signal)).meta : {};
      return { data: q, meta, bytes: 0 };
    },
    [q, dialect.value],
  );
  const hints = load.data.value === q ? load.meta.value.hints : [];
  return hints?.filter((hint) => hint.includes("| ")) ?? [];
}
