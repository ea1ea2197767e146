// The form of one panel, with a preview.

import { useEffect, useState } from "preact/hooks";
import type { PanelSpec, PanelType, Scope } from "../api/dashboards";
import { Button, describeWithoutLine, Fault, Field, useAction } from "../editing/controls";
import { Resumed } from "../editing/drafts";
import { UNITS } from "../format/units";
import { LOGQL } from "../spl/logql";
import { drafts } from "../state/drafts";
import { ending, useDraft } from "../state/use_draft";
import { Dialog } from "../ui/dialog";
import { COLUMNS } from "./draft";
import { Panel } from "./panel";
import { SignalFields } from "./signal_fields";
import { marksOf, mayBeStat, takesThresholds } from "./signals";
import { useResults } from "./use_results";

const TYPING_PAUSE_MS = 400;
const TYPES = Object.entries({
  "": "Automatic",
  stat: "Stat",
  line: "Line",
  area: "Area",
  bar: "Bar",
  table: "Table",
  events: "Events",
  text: "Text",
});
const FRACTIONS: Record<number, string> = { 3: "quarter", 4: "third", 6: "half", 12: "full" };
const WIDTHS = Array.from({ length: COLUMNS }, (_, i) => i + 1).map(
  (width) =>
    [String(width), FRACTIONS[width] ? `${width} (${FRACTIONS[width]})` : String(width)] as const,
);
const HEIGHTS = Object.entries({ 1: "Small", 2: "Medium", 3: "Large", 4: "Tall" });

/** The form keeps both a query and a text, so that trying another type loses neither. */
export function tidy({ query, text, unit, description, ...panel }: PanelSpec): PanelSpec {
  const content =
    panel.type === "text" ? { text } : { query: query?.trim(), unit: unit || undefined };
  if (!takesThresholds(panel) || marksOf(panel.thresholds).length === 0) delete panel.thresholds;
  if (!mayBeStat(panel)) panel.sparkline = panel.compare = undefined;
  return { ...panel, ...content, description: description || undefined };
}

interface PanelFieldsProps {
  panel: PanelSpec;
  onChange: (panel: PanelSpec) => void;
}

export function LayoutFields({
  panel,
  onChange,
  hasQuery,
}: PanelFieldsProps & { hasQuery?: boolean }) {
  return (
    <div class="form-row">
      <Field
        label="Type"
        value={panel.type ?? ""}
        options={TYPES.filter(([type]) => !hasQuery || type !== "text")}
        onChange={(type) => onChange({ ...panel, type: (type as PanelType) || undefined })}
      />
      {panel.type !== "text" && (
        <Field
          label="Unit"
          value={panel.unit ?? ""}
          suggestions={UNITS}
          onChange={(unit) => onChange({ ...panel, unit })}
        />
      )}
      <Field
        label="Width"
        value={String(panel.width)}
        options={WIDTHS}
        onChange={(width) => onChange({ ...panel, width: Number(width) })}
      />
      <Field
        label="Height"
        value={String(panel.height)}
        options={HEIGHTS}
        onChange={(height) => onChange({ ...panel, height: Number(height) })}
      />
    </div>
  );
}

export function PanelPreview({ panel, scope }: { panel: PanelSpec; scope: Scope }) {
  const [query, setQuery] = useState(panel.query);
  useEffect(() => {
    const timer = setTimeout(() => setQuery(panel.query), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [panel.query]);
  const shown = tidy({ ...panel, query, title: panel.title || "Preview" });
  const { results } = useResults([shown], scope);
  const isBlank = !shown.query && !shown.text;
  return (
    // Inert: a click on the figure would leave the form for the search page.
    <div class="panel-preview" inert={!results.slot(shown.query ?? "").value.error}>
      <Panel
        panel={isBlank ? { ...shown, text: "The preview appears here." } : shown}
        results={results}
        tools={false}
      />
    </div>
  );
}

/**
 * A draft belongs to what a panel says, so it follows a move and never covers somebody else's edit.
 * One whose panel has changed or gone continues as a new panel.
 */
function draftIdOf(name: string, panels: PanelSpec[], panel?: PanelSpec) {
  const prefix = `panel ${JSON.stringify(name)} `;
  const idOf = ({ title, query, text }: PanelSpec) => prefix + JSON.stringify([title, query, text]);
  if (panel) return idOf(panel);
  const taken = panels.map(idOf);
  const ids = Object.keys(drafts.peek());
  return ids.find((id) => id.startsWith(prefix) && !taken.includes(id)) ?? prefix;
}

export function PanelDialog(props: {
  of: { name: string; panels: PanelSpec[] };
  panel?: PanelSpec;
  scope: Scope;
  onApply: (panel: PanelSpec) => Promise<void>;
  onClose: () => void;
}) {
  const { name, panels } = props.of;
  const [id] = useState(() => draftIdOf(name, panels, props.panel));
  const draft = useDraft<PanelSpec>(
    id,
    props.panel ?? { title: "", width: 6, height: 2 },
    `${props.panel ? `the panel ${props.panel.title}` : "a new panel"} of ${name}`,
  );
  const { value: panel, set: setPanel } = draft;
  const end = ending(draft, props.onClose);
  const { error, submit } = useAction();
  const bind = (key: "title" | "query" | "text" | "description") => ({
    value: panel[key] ?? "",
    onChange: (value: string) => setPanel({ ...panel, [key]: value }),
  });
  return (
    <Dialog title={props.panel ? "Edit panel" : "Add panel"} onClose={props.onClose}>
      <form class="stack" onSubmit={submit(() => props.onApply(tidy(panel)).then(end))}>
        <Resumed draft={draft} />
        <Field label="Title" isFirst required {...bind("title")} />
        {panel.type === "text" ? (
          <Field label="Text" required rows={3} {...bind("text")} />
        ) : (
          <Field
            label="Query"
            required
            isCode
            rows={2}
            placeholder={
              props.scope.dialect === LOGQL
                ? 'sum by (pod) (rate({app="web"} [5m]))'
                : "status>=500 | timechart count by service"
            }
            {...bind("query")}
          />
        )}
        <LayoutFields panel={panel} onChange={setPanel} />
        <SignalFields panel={panel} onChange={setPanel} />
        <Field label="Description" {...bind("description")} />
        <PanelPreview panel={panel} scope={props.scope} />
        <Fault>{error && describeWithoutLine(error)}</Fault>
        <div class="buttons">
          <Button onClick={end}>Cancel</Button>
          <Button kind="primary">Apply</Button>
        </div>
      </form>
    </Dialog>
  );
}
