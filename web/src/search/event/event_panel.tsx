// One opened event.
import { useMemo, useState } from "preact/hooks";
import { addressOf, type EventAddress, loadEvent } from "../../api/search";
import { cell, cutFields, type Row, stringifyExact, textOf } from "../../api/values";
import { stamp } from "../../format/time";
import { withFilter } from "../../spl/pipeline";
import { useLoad } from "../../state/load";
import { go, linkTo, pinned, place } from "../../state/place";
import { utc } from "../../state/settings";
import { copy } from "../../ui/clipboard";
import { IconButton } from "../../ui/icon";
import { describe, sayFailure } from "../../ui/toast";
import { cursor, entries } from "../events/entries";
import { Level } from "../events/event_line";
import { closeEvent, neighbour } from "../events/moves";
import { narrow } from "../question";
import { FieldTree } from "./field_tree";
import "./event.css";

const TRACE_FIELD = /^(trace|request|correlation)[._-]?id$/i;

/** The list's row has the fields that the query made, too. */
function listedRow({ id, time }: EventAddress): Row | undefined {
  const fits = (row: Row) => row._id === id && row._time === time;
  const atCursor = entries.value[cursor.value]?.row;
  return (
    [atCursor, neighbour.value].find((row) => row && fits(row)) ??
    entries.value.slice(0, 1000).find(({ row }) => fits(row))?.row
  );
}

function merged(row: Row, whole: Row): Row {
  const cut = cutFields(row);
  const filled = cut.filter((name) => Object.hasOwn(whole, name));
  const values = Object.fromEntries(filled.map((name) => [name, cell(whole, name)]));
  return { ...row, ...values, _cut: cut.filter((name) => !filled.includes(name)) };
}

function Actions({ address, row }: { address: EventAddress; row: Row }) {
  const copyWhole = async (write: (whole: Row) => string) => {
    const isCut = cutFields(row).length > 0;
    const { _cut, ...whole } = isCut
      ? merged(row, (await loadEvent(address, { whole: true })).data)
      : row;
    await copy(write(whole), "Event");
  };
  const trace = Object.keys(row).find((name) => TRACE_FIELD.test(name));
  const showTrace = (field: string) =>
    narrow(
      withFilter(address.index === "main" ? "" : "FROM *", { field, value: cell(row, field) }),
      { tab: "", live: false },
    );
  return (
    <div class="actions">
      <button type="button" onClick={() => go({ around: true })}>
        Around this event
      </button>
      {trace && (
        <button type="button" onClick={() => showTrace(trace)}>
          This {/^trace/i.test(trace) ? "trace" : "request"}
        </button>
      )}
      <button
        type="button"
        onClick={() => copyWhole((whole) => stringifyExact(whole, 2)).catch(sayFailure)}
      >
        Copy JSON
      </button>
      <button
        type="button"
        onClick={() => copyWhole((whole) => textOf(cell(whole, "_raw"))).catch(sayFailure)}
      >
        Copy text
      </button>
      <button
        type="button"
        onClick={() => copy(linkTo(pinned({ ...place.peek(), live: false })), "Link")}
      >
        Copy link
      </button>
    </div>
  );
}

export function EventPanel({ address }: { address: EventAddress }) {
  const listed = listedRow(address);
  const fetched = useLoad<Row | undefined>(
    async ({ signal }) =>
      listed ? { data: listed, meta: {}, bytes: 0 } : loadEvent(address, { signal }),
    [address],
  );
  const [whole, setWhole] = useState<{ id: string; values: Row }>();
  const base =
    listed ??
    (addressOf(fetched.data.value ?? {})?.id === address.id ? fetched.data.value : undefined);
  const row = useMemo(
    () => (base && whole?.id === address.id ? merged(base, whole.values) : base),
    [base, whole],
  );
  const loadWhole = async (field: string) => {
    const { data } = await loadEvent(address, { whole: true, field });
    setWhole((before) => ({
      id: address.id,
      values: { ...(before?.id === address.id && before.values), ...data },
    }));
  };
  return (
    <aside class="event" aria-label="Event">
      <div class="heading">
        <h2 class="mono">{stamp(Date.parse(address.time), utc.value) || "Event"}</h2>
        {row && <Level row={row} />}
        <IconButton icon="close" label="Close the event" onClick={closeEvent} />
      </div>
      {row && <Actions address={address} row={row} />}
      {row && <FieldTree row={row} onWhole={(field) => loadWhole(field).catch(sayFailure)} />}
      {!row && fetched.error.value && <p class="placeholder">{describe(fetched.error.value)}</p>}
    </aside>
  );
}
