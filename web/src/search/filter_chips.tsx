// The filters in the query, each with buttons that invert and remove it.
import { filtersOf, withoutTerm, withTermInverted } from "../spl/filters";
import { IconButton } from "../ui/icon";
import { isLogql, narrow, text } from "./question";

const CHIPS_MAX = 30;

export function FilterChips() {
  const query = text.value;
  const terms = isLogql.value ? [] : filtersOf(query).slice(0, CHIPS_MAX);
  if (terms.length === 0) return null;
  return (
    <ul class="chips" aria-label="Filters">
      {terms.map((term) => {
        const label = term.text
          .replace(/^haspattern\(.*, ("(?:[^"\\]|\\.)*")\)$/s, "pattern $1")
          .slice(0, 200);
        return (
          <li key={term.from} class={term.isNegated ? "negated" : ""}>
            <span class="clip mono" title={label}>
              {term.isNegated && <b>NOT </b>}
              {label}
            </span>
            <IconButton
              icon={term.isNegated ? "plus" : "minus"}
              label={`Invert filter ${label}`}
              onClick={() => narrow(withTermInverted(query, term))}
            />
            <IconButton
              icon="close"
              label={`Remove filter ${label}`}
              onClick={() => narrow(withoutTerm(query, term))}
            />
          </li>
        );
      })}
    </ul>
  );
}
