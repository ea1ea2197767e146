// One opened event.
import { useMemo, useState } from "preact/hooks";
import { addressOf, type EventAddress, loadEvent } from "../../api/search";
import { cell, cutFields, type Row, stringifyExact, textOf } from "../../api/values";
import { stamp, zoneName } from "../../format/time";
import { useLoad } from "../../state/load";
import { go, linkTo, part, pinned, place } from "../../state/place";
import { utc } from "../../state/settings";
import { stored } from "../../state/stored";
import { copy } from "../../ui/clipboard";
import { Failure } from "../../ui/failure";
import { IconButton } from "../../ui/icon";
import { onDemand } from "../../ui/on_demand";
import { Splitter } from "../../ui/splitter";
import { sayFailure } from "../../ui/toast";
import { cursor, entries } from "../events/entries";
import { Level } from "../events/event_line";
import { closeEvent, neighbour } from "../events/moves";
import { openedRow, sourceRow } from "../new_field/start";
import { isLogql } from "../question";
import { followEvent } from "../request/follow";
import { FieldTree } from "./field_tree";
import { traceOf } from "./trace";
import { TraceLinks } from "./trace_links";
import "./event.css";

const Surroundings = onDemand(async () => (await import("./surroundings")).Surroundings);

const isAround = part("around");
const width = stored("event-width", 42);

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
  return {
    ...row,
    ...values,
    _cut: cut.filter((name) => !filled.includes(name) || cutFields(whole).includes(name)),
  };
}

function Actions({ address, row }: { address: EventAddress; row: Row }) {
  const copyWhole = async (write: (whole: Row) => string) => {
    const isCut = cutFields(row).length > 0;
    const { _cut, ...whole } = isCut
      ? merged(row, (await loadEvent(address, { whole: true })).data)
      : row;
    await copy(write(whole), "Event");
  };
  const trace = traceOf(row);
  return (
    <div class="actions">
      <button type="button" onClick={() => go({ around: true })}>
        Around this event
      </button>
      {trace && (
        <button type="button" onClick={() => followEvent(row)}>
          Follow {trace.kind}
        </button>
      )}
      {!isLogql.value && (
        <button
          type="button"
          onClick={() => {
            sourceRow.value = row;
          }}
        >
          Make a field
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
      {trace?.kind === "trace" && <TraceLinks id={trace.id} ms={Date.parse(address.time)} />}
    </div>
  );
}

/** The list's row at once, and then the rest of the values that the list has cut. */
export function useEvent(address: EventAddress, listed = listedRow(address)) {
  const isComplete = listed !== undefined && cutFields(listed).length === 0;
  const fetched = useLoad<Row | undefined>(
    async ({ signal }) =>
      isComplete ? { data: undefined, meta: {}, bytes: 0 } : loadEvent(address, { signal }),
    [address, isComplete],
  );
  const longer =
    addressOf(fetched.data.value ?? {})?.id === address.id ? fetched.data.value : undefined;
  const [whole, setWhole] = useState<{ id: string; values: Row }>();
  const row = useMemo(() => {
    const base = listed && longer ? merged(listed, longer) : (listed ?? longer);
    return base && whole?.id === address.id ? merged(base, whole.values) : base;
  }, [listed, longer, whole]);
  const loadWhole = async (field: string) => {
    const { data } = await loadEvent(address, { whole: true, field });
    setWhole((before) => ({
      id: address.id,
      values: { ...(before?.id === address.id && before.values), ...data },
    }));
  };
  return { row, fetched, loadWhole };
}

export function EventPanel({ address }: { address: EventAddress }) {
  const { row, fetched, loadWhole } = useEvent(address);
  openedRow.current = row;
  const ms = Date.parse(address.time);
  const offset = zoneName(utc.value, ms);
  return (
    <>
      <aside class="event" aria-label="Event" style={{ "--share": `${width.value}%` }}>
        <Splitter label="Panel width" share={width} />
        <div class="heading">
          <h2 class="mono">{stamp(ms, utc.value) || "Event"}</h2>
          {ms > 0 && offset !== "UTC" && <span class="faint">{offset}</span>}
          {row && <Level row={row} />}
          <IconButton icon="close" label="Close the event" onClick={closeEvent} />
        </div>
        {row && <Actions address={address} row={row} />}
        {row && <FieldTree row={row} onWhole={(field) => loadWhole(field).catch(sayFailure)} />}
        {!row && fetched.error.value && (
          <p class="placeholder">
            <Failure of={[fetched]} />
          </p>
        )}
      </aside>
      {row && isAround.value && <Surroundings address={address} event={row} />}
    </>
  );
}
