// The ways into the view of one request. The view itself loads on demand.
import { cell, type Row, textOf } from "../../api/values";
import type { Place } from "../../state/address";
import { go, linkTo, pinned, place } from "../../state/place";
import { say } from "../../ui/toast";
import { isIdField, splitAtIds, traceOf, unwrapped } from "../event/trace";
import { Marked } from "../events/event_line";

const viewOf = (id: string, row: Row, field = ""): Partial<Place> => ({
  request: id,
  request_at: textOf(cell(row, "_time")),
  request_field: field,
  request_event: "",
});

/** Without an event, the id is sought in the time range of the search. */
export const follow = (id: string, row: Row = {}, field = "") => go(viewOf(id, row, field));

export function followEvent(row: Row | undefined) {
  const trace = row && traceOf(row);
  if (trace) follow(trace.id, row, trace.field);
  else say(row ? "This event has no trace or request id." : "Select an event with j or k first.");
}

/** A value of an event, whose ids are links. Unlike a button, a link can be selected as text. */
export function WithIds({ text, row, field }: { text: string; row: Row; field: string }) {
  const pieces = splitAtIds(text, field).map((piece, i) => {
    if (i % 2 === 0) return <Marked key={i} text={piece} />;
    const view = viewOf(unwrapped(piece), row, isIdField(field) ? field : "");
    const open = (event: MouseEvent) => {
      if (event.ctrlKey || event.metaKey || event.shiftKey) return;
      event.preventDefault();
      if (event.detail === 0 || getSelection()?.isCollapsed) go(view);
    };
    const href = linkTo(pinned({ ...place.peek(), ...view, live: false }));
    return (
      <a key={i} class="link" href={href} title="Follow this id" draggable={false} onClick={open}>
        <Marked text={piece} />
      </a>
    );
  });
  return <>{pieces}</>;
}
