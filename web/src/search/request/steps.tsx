// The events of a request as a list, and one of them opened beside it.
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { addressOf, type EventAddress } from "../../api/search";
import { cell, type Row, textOf } from "../../api/values";
import { stamp } from "../../format/time";
import { adjust, part } from "../../state/place";
import { utc } from "../../state/settings";
import { IconButton } from "../../ui/icon";
import { sayFailure } from "../../ui/toast";
import { type ListHandle, VirtualList } from "../../ui/virtual_list";
import { useEvent } from "../event/event_panel";
import { FieldTree } from "../event/field_tree";
import { SERVICE_FIELDS } from "../events/common_fields";
import { Level, timeOf } from "../events/event_line";
import { LINE_HEIGHT } from "../events/event_list";
import { lineOf } from "../events/message";
import { LaneChart } from "./lane_chart";
import { elapsed, lanesOf, type Step } from "./lanes";

const openedId = part("request_event");
const MOVES = new Map(
  Object.entries({ ArrowDown: 1, j: 1, ArrowUp: -1, k: -1, PageDown: 20, PageUp: -20 }),
);

const idOf = (step: Step | undefined) => textOf(cell(step?.row ?? {}, "_id"));

function Opened(props: { address: EventAddress; listed: Row; close: () => void }) {
  const { row = props.listed, loadWhole } = useEvent(props.address, props.listed);
  return (
    <aside class="event" aria-label="Event of the request">
      <div class="heading">
        <h3 class="mono">{stamp(timeOf(row), utc.value)}</h3>
        <Level row={row} />
        <IconButton icon="close" label="Close the event" onClick={props.close} />
      </div>
      <FieldTree row={row} onWhole={(field) => loadWhole(field).catch(sayFailure)} />
    </aside>
  );
}

/** Every line has the id, and a long one would push the rest out of sight. */
const shortened = (text: string, id: string) =>
  id.length < 16 ? text : text.replaceAll(id, () => `${id.slice(0, 4)}…`);

function StepLine({ id, step, before, isFirstError }: StepLineProps) {
  const shown = SERVICE_FIELDS.filter((name) => cell(step.row, name) === step.service);
  const { message, others } = lineOf(step.row, shown, 320);
  const gap = step.ms - (before?.ms ?? 0);
  return (
    <>
      <time class="number" title={stamp(timeOf(step.row), utc.value)}>
        {elapsed(step.ms)}
      </time>
      <span class="number faint since">{gap > 0 && `+${elapsed(gap)}`}</span>
      <span class="clip sender">{step.service}</span>
      <Level row={step.row} />
      <span class="message">
        {isFirstError && <b class="badge">First error</b>}
        <span class={step.isError ? "failure" : ""}>{shortened(message, id)}</span>
        <span class="faint">{shortened(others, id)}</span>
      </span>
    </>
  );
}

interface StepLineProps {
  id: string;
  step: Step;
  before: Step | undefined;
  isFirstError: boolean;
}

export function Steps({ id, steps }: { id: string; steps: Step[] }) {
  const lanes = useMemo(() => lanesOf(steps), [steps]);
  const firstError = steps.find((step) => step.isError);
  const opened = steps.find((step) => openedId.value && idOf(step) === openedId.value);
  const address = addressOf(opened?.row ?? {});
  const [cursor, setCursor] = useState((opened ?? firstError)?.at ?? 0);
  const list = useRef<ListHandle | null>(null);
  useLayoutEffect(() => {
    list.current?.focus();
    // The dialog has its size only after this.
    const frame = requestAnimationFrame(() => list.current?.reveal(cursor, "center"));
    return () => cancelAnimationFrame(frame);
  }, []);
  const moveTo = (wanted: number, opens = opened !== undefined) => {
    const at = Math.max(0, Math.min(steps.length - 1, wanted));
    setCursor(at);
    list.current?.focus();
    list.current?.reveal(at);
    if (opens) adjust({ request_event: idOf(steps[at]) });
  };
  const close = () => {
    adjust({ request_event: "" });
    list.current?.focus();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const { key } = event;
    const errors = steps.filter((step) => step.isError).map((step) => step.at);
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if (MOVES.has(key)) moveTo(cursor + (MOVES.get(key) ?? 0));
    else if (key === "Home" || key === "End") moveTo(key === "End" ? Infinity : 0);
    else if (key === "e") moveTo(errors.find((at) => at > cursor) ?? cursor);
    else if (key === "E") moveTo(errors.filter((at) => at < cursor).at(-1) ?? cursor);
    else if (key === "Enter") moveTo(cursor, true);
    else return;
    event.preventDefault();
  };
  // Escape closes the event first, and the dialog only the next time.
  const onEscape = (event: KeyboardEvent) => {
    if (event.key !== "Escape" || !opened) return;
    event.preventDefault();
    close();
  };
  const longest = Math.min(28, Math.max(7, ...lanes.map(({ service }) => service.length)));
  return (
    <div class="request" style={{ "--service": `${longest}ch` }} onKeyDownCapture={onEscape}>
      <LaneChart
        lanes={lanes}
        totalMs={steps.at(-1)?.ms ?? 0}
        firstError={firstError}
        cursor={cursor}
        onChoose={moveTo}
      />
      <div class="beside">
        <div class="events">
          <div class="line list-head" aria-hidden="true">
            <span class="number">Elapsed</span>
            <span class="number since">Gap</span>
            <span>Service</span>
            <span>Level</span>
            <span>Message</span>
          </div>
          <VirtualList
            count={steps.length}
            rowHeight={LINE_HEIGHT}
            measure
            handle={list}
            attributes={{
              class: "scroll",
              role: "listbox",
              tabIndex: 0,
              "aria-label": "Steps of the request",
              "aria-activedescendant": `step-${cursor}`,
              onKeyDown,
            }}
            rowAttributes={(at) => ({
              id: `step-${at}`,
              class: "line",
              role: "option",
              "aria-selected": at === cursor,
              "aria-posinset": at + 1,
              "aria-setsize": steps.length,
              onClick: () => getSelection()?.isCollapsed === false || moveTo(at, true),
            })}
          >
            {(at) => {
              const step = steps[at];
              const isFirstError = step === firstError;
              return step && <StepLine {...{ id, step, isFirstError }} before={steps[at - 1]} />;
            }}
          </VirtualList>
        </div>
        {opened && address && <Opened address={address} listed={opened.row} close={close} />}
      </div>
    </div>
  );
}
