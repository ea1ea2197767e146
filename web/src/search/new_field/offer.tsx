// The button that appears at text selected in an event.
import { useEffect, useMemo, useState } from "preact/hooks";
import { cell, type Row, textOf } from "../../api/values";
import { addStyles } from "../../ui/on_demand";
import { entries } from "../events/entries";
import { MESSAGE_FIELDS, messageField, messageOf } from "../events/message";
import { FieldDialog } from "./field_dialog";
import css from "./new_field.css" with { type: "text" };
import type { Selected } from "./pattern";
import { selectedIn, selectedRange } from "./selection";
import { openedRow, sourceRow } from "./start";

addStyles(css);

const BUTTON = { width: 120, height: 44 };

/** Of JSON in a message, the list shows an inner message, which is usually a field too. */
function shownField(row: Row): string {
  const message = messageOf(row);
  return MESSAGE_FIELDS.find((name) => message && cell(row, name) === message) ?? messageField(row);
}

/** In a value of the opened event, or in a message of the list. */
function currentSelection(): { row: Row; field: string; selected: Selected; box: DOMRect } | null {
  const range = selectedRange();
  const start = range?.startContainer.parentElement;
  const element = start?.closest<HTMLElement>(".panes :is([data-field], .line .message)");
  if (!range || !element || element.closest("dialog")) return null;
  const index = element.closest<HTMLElement>("[data-index]")?.dataset.index;
  const row = element.dataset.field ? openedRow.current : entries.peek()[Number(index)]?.row;
  // In the list, the faint text behind the message is other fields.
  if (!row || (!element.dataset.field && start?.closest(".faint"))) return null;
  const field = element.dataset.field ?? shownField(row);
  const text = textOf(cell(row, field));
  // The tree shows a member of JSON alone, so only its name says where it is.
  const member = JSON.stringify(
    element.dataset.field && element.previousElementSibling?.textContent,
  );
  const at = text.startsWith("{") && member ? text.indexOf(member) : -1;
  const selected = selectedIn(element, range, text, at < 0 ? 0 : at + member.length);
  return selected && { row, field, selected, box: range.getBoundingClientRect() };
}

function Offer() {
  const [found, setFound] = useState(currentSelection);
  useEffect(() => {
    const update = () => setFound(currentSelection());
    const names = ["selectionchange", "scroll", "click", "keyup"];
    for (const name of names) document.addEventListener(name, update, true);
    update();
    return () => {
      for (const name of names) document.removeEventListener(name, update, true);
    };
  }, []);
  if (!found) return null;
  const left = Math.max(0, Math.min(found.box.left, innerWidth - BUTTON.width));
  const isLow = found.box.bottom + BUTTON.height > innerHeight;
  const top = isLow ? found.box.top - BUTTON.height : found.box.bottom + 8;
  return (
    <button
      type="button"
      class="button primary field-offer"
      style={{ left: `${left}px`, top: `${top}px` }}
      onMouseDown={(event) => event.preventDefault()}
      onClick={() => {
        sourceRow.value = found.row;
      }}
    >
      Make a field
    </button>
  );
}

export function FieldMaker() {
  const row = sourceRow.value;
  const found = useMemo(currentSelection, [row]);
  if (!row) return <Offer />;
  const own = found?.row === row ? found : undefined;
  return <FieldDialog row={row} field={own?.field ?? shownField(row)} initial={own?.selected} />;
}
