import { ALL_INDEXES, scopedQuery } from "../spl/index_scope";
import { indexes } from "../state/session";
import { indexWarning } from "./index_warning";

interface IndexNoteProps {
  query: string;
  dialect?: string;
  onChange?: (query: string) => void;
}

export function IndexNote({ query, dialect = "", onChange }: IndexNoteProps) {
  const known = indexes.data.value?.indexes;
  const warning = known && indexWarning(query, dialect, known);
  if (!warning) return null;
  const widened = scopedQuery({ q: query, dialect, in: ALL_INDEXES });
  return (
    <div class="banner wary" role="status">
      <p>
        {warning}{" "}
        {onChange && widened !== query && (
          <button type="button" class="link" onClick={() => onChange(widened)}>
            Read all indexes
          </button>
        )}
      </p>
    </div>
  );
}
