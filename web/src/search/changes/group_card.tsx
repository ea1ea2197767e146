// One group of differences: values of a field, or values that describe the same events.
import { useState } from "preact/hooks";
import { textOf } from "../../api/values";
import { percent } from "../../format/number";
import { type Filter, withCommand, withFilter, withTerm } from "../../spl/pipeline";
import { quoteString } from "../../spl/quote";
import { FilterButtons } from "../fields/filter_buttons";
import { patternFilter } from "../patterns/pattern_query";
import { Template } from "../patterns/patterns";
import { narrow } from "../question";
import { CardHeading } from "./card_heading";
import { comparison } from "./comparison";
import { type Difference, type Group, messagesOf } from "./ranking";

const ROWS_FOLDED = 3;
const ROOT_EXCEPTION = "root_exception";

const nameOf = (field: string) =>
  messagesOf(field) ? "message" : field === ROOT_EXCEPTION ? "root exception" : field;

function applyFilter(by: Filter) {
  const { base } = comparison.peek();
  const { field, exclude = false } = by;
  const text = textOf(by.value);
  const messages = messagesOf(field);
  const showsEvents = exclude ? {} : { tab: "" as const };
  if (messages)
    narrow(withCommand(base, patternFilter({ text, fields: [messages] }, exclude)), showsEvents);
  else if (field === ROOT_EXCEPTION)
    narrow(withTerm(base, `${exclude ? "NOT " : ""}${quoteString(text)}`), showsEvents);
  else narrow(withFilter(base, by));
}

function DifferenceRow(props: Difference & { largest: number; namesField: boolean }) {
  const { field, value, isCut, isGone, selected, others, largest, namesField } = props;
  return (
    <div class={`has-tools ${selected < others && !isGone ? "faint" : ""}`}>
      <span class="clip mono" title={textOf(value)}>
        {namesField && <span class="faint">{nameOf(field)} </span>}
        {others === 0 && <span class="badge new">only here</span>}
        {isGone && <span class="badge new">gone</span>} <Template text={textOf(value)} />
      </span>
      <span class="shares" aria-hidden="true">
        <i style={{ width: `${(100 * selected) / largest}%` }} />
        <i style={{ width: `${(100 * others) / largest}%` }} />
      </span>
      <span class="number">{percent(selected)}</span>
      <span class="number faint">{percent(others)}</span>
      <span class="tools">
        <FilterButtons by={{ field, value, isCut }} apply={applyFilter} />
      </span>
    </div>
  );
}

/** `largest`: the share that fills a bar, the same in all cards. */
export function GroupCard({ fields, values, largest }: Group & { largest: number }) {
  const [isOpen, setIsOpen] = useState(false);
  const title = [...new Set(fields.map(nameOf))].join(", ");
  const isFolded = !isOpen && values.length > ROWS_FOLDED + 1;
  return (
    <section class="difference" aria-label={title}>
      <CardHeading title={title} note={fields.length > 1 ? "Same events:" : ""} />
      {(isFolded ? values.slice(0, ROWS_FOLDED) : values).map((each) => (
        <DifferenceRow
          key={`${each.field} ${textOf(each.value)}`}
          {...each}
          largest={largest}
          namesField={fields.length > 1}
        />
      ))}
      {(isFolded || isOpen) && (
        <button
          type="button"
          class="link"
          aria-expanded={isOpen}
          onClick={() => setIsOpen(!isOpen)}
        >
          {isOpen ? "Show fewer" : `Show ${values.length - ROWS_FOLDED} more`}
        </button>
      )}
    </section>
  );
}
