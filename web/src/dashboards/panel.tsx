// One panel: its title, its answer, and what is wrong with it.

import type { ComponentChildren } from "preact";
import { useEffect, useErrorBoundary, useMemo, useState } from "preact/hooks";
import type { PanelSpec } from "../api/dashboards";
import { ApiError, now } from "../api/http";
import { searchFor } from "../editing/link";
import { rounded } from "../format/number";
import { moment, type Range } from "../format/time";
import { LOGQL, logsOf } from "../spl/logql";
import { go } from "../state/place";
import { utc } from "../state/settings";
import { Icon } from "../ui/icon";
import { Linked } from "../ui/linked";
import { Menu } from "../ui/menu";
import { describe, sentence } from "../ui/toast";
import { drawingOf, Figure, searchWithin } from "./figure";
import { type Results, ROWS_MAX, type Slot } from "./results";

export type Action = [label: string, act: () => void];

export function ActionMenu(props: { name: string; class: string; actions: Action[] }) {
  return (
    <Menu class={props.class} name={props.name} namesButton label={<Icon name="more" />}>
      {(close) => (
        <div class="choices">
          {props.actions.map(([label, act]) => (
            <button
              key={label}
              type="button"
              onClick={() => {
                close();
                act();
              }}
            >
              {label}
            </button>
          ))}
        </div>
      )}
    </Menu>
  );
}

function Footnote({ slot: { answer, error }, results }: { slot: Slot; results: Results }) {
  if (!answer) return null;
  const age = `Showing the result from ${moment(answer.at, now(), utc.value)}.`;
  const isCut = answer.data.has_more && answer.data.type !== "events";
  const notes = [
    error ? `${age} ${sentence(error.message)}` : answer.at < results.shownAt.value && age,
    isCut && `Showing the first ${rounded(ROWS_MAX)} rows.`,
  ].filter(Boolean);
  if (notes.length === 0) return null;
  return (
    <p class={`panel-note clip ${error ? "error" : "faint"}`} title={notes.join(" ")}>
      {notes.join(" ")}
    </p>
  );
}

interface PanelProps {
  panel: PanelSpec;
  results: Results;
  onZoom?: (range: Range) => void;
  /** While editing: these replace the panel's menu. */
  tools?: ComponentChildren;
  grip?: ComponentChildren;
}

function PanelWith({ panel, results, onZoom, tools, grip, slot }: PanelProps & { slot: Slot }) {
  const { title, query, description } = panel;
  const { answer, error, isBehind } = slot;
  const [asTable, setAsTable] = useState(false);
  const colours = useMemo(() => new Map<string, number>(), [query]);
  const drawing = useMemo(
    () => answer && drawingOf(panel, answer, colours),
    [answer, panel.unit, JSON.stringify(panel.thresholds)],
  );
  const hints = answer?.meta?.hints?.map(sentence).join(" ");
  const events = answer?.drill?.query;
  const actions: Action[] = drawing
    ? [["Open in search", () => go(searchWithin(drawing.answer, { q: drawing.search }))]]
    : [["Open in search", () => go(searchFor({ q: query, dialect: results.dialect }))]];
  if (drawing?.answer.dialect === LOGQL)
    actions.push([
      "View events",
      () => go(searchWithin(drawing.answer, { q: logsOf(drawing.search) })),
    ]);
  else if (answer && events)
    actions.push([
      "View events",
      () => go(searchWithin({ ...answer, dialect: "" }, { q: events })),
    ]);
  if (answer)
    actions.push([asTable ? "Show as before" : "Show as table", () => setAsTable(!asTable)]);
  const hasFailed = results.error.value !== null && !results.busy.value;
  return (
    <section class="panel" aria-label={title || "Panel"} aria-busy={isBehind && !hasFailed}>
      <div class="panel-head">
        {grip}
        <h2 class="clip" title={description || title}>
          {title}
        </h2>
        {(description || hints) && (
          <Menu
            class="icon-button"
            name={`About ${title}`}
            namesButton
            label={<Icon name="help" />}
          >
            {() => <p class="panel-about">{[description, hints].filter(Boolean).join("\n")}</p>}
          </Menu>
        )}
        <span class="panel-tools">
          {tools ??
            (query && (
              <ActionMenu name={`Actions for ${title}`} class="icon-button" actions={actions} />
            ))}
        </span>
      </div>
      {!query ? (
        <p class="panel-text scroll" tabIndex={0}>
          <Linked text={panel.text ?? ""} />
        </p>
      ) : (
        <div class={`panel-body ${isBehind && !hasFailed ? "stale" : ""}`}>
          {hasFailed && (isBehind || !(answer || error)) ? (
            <p class="panel-message">Not loaded</p>
          ) : drawing ? (
            <Figure
              results={results}
              panel={panel}
              drawing={drawing}
              asTable={asTable}
              onZoom={onZoom}
            />
          ) : error ? (
            <p class="panel-message error scroll" role="alert" tabIndex={0}>
              {describe(new ApiError(400, error))}
            </p>
          ) : (
            <p class="panel-message">Loading…</p>
          )}
          {!isBehind && <Footnote slot={slot} results={results} />}
        </div>
      )}
    </section>
  );
}

const UNDRAWN: Slot = { error: { code: "UNDRAWN", message: "this result could not be drawn" } };

/** An answer that cannot be drawn spoils only its own panel, and only until the next one. */
export function Panel(props: PanelProps) {
  const slot = props.panel.query ? props.results.slot(props.panel.query).value : undefined;
  const [error, reset] = useErrorBoundary();
  useEffect(() => {
    if (error) reset();
  }, [slot]);
  return <PanelWith {...props} slot={error ? UNDRAWN : (slot ?? {})} />;
}
