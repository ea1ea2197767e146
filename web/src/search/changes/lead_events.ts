// The search for the events that a lead speaks of.
import { textOf } from "../../api/values";
import { iso } from "../../format/time";
import { withCommand, withFilter, withTerm } from "../../spl/pipeline";
import { quoteField } from "../../spl/quote";
import { patternFilter } from "../patterns/pattern_query";
import { isOfErrors, type Lead, MESSAGE_DURATION } from "./leads";
import { messagesOf } from "./ranking";

/** The engine keeps 300 bytes of a value, less a split character. */
const CUT_BYTES_MIN = 297;

/** Of a number that moved. */
export const halfwayOf = ({ before, after }: Lead) => Number(((before + after) / 2).toPrecision(4));

function withSubject(lead: Lead, base: string): string {
  const { kind, field, value } = lead;
  const messages = messagesOf(field);
  const text = textOf(value);
  if (messages) return withCommand(base, patternFilter({ text, fields: [messages] }, false));
  if (field === MESSAGE_DURATION)
    return withCommand(base, 'where like(template(_raw), "%<duration>%")');
  if (value !== null)
    return withFilter(base, { field, value, isCut: new Blob([text]).size >= CUT_BYTES_MIN });
  return withCommand(
    base,
    `where ${quoteField(field)} ${kind === "lower" ? "<" : ">"} ${halfwayOf(lead)}`,
  );
}

export function eventsOf(lead: Lead, base: string): string {
  const { kind, time, service, otherServices } = lead;
  const isOfOne = service !== "" && (otherServices === 0 || isOfErrors(lead));
  const own = isOfOne ? withFilter(base, { field: "_service", value: service }) : base;
  // These count their events from their time on. The others compare with the time before.
  const isCounted = ["new", "higher", "lower"].includes(kind);
  return withSubject(lead, isCounted ? withTerm(own, `_time>="${iso(time)}"`) : own);
}
