// Makes a panel of the current search.

import { useMemo, useState } from "preact/hooks";
import { loadDashboard, type PanelSpec, type PanelType, saveDashboard } from "../api/dashboards";
import { ApiError } from "../api/http";
import { Button, describeWithoutLine, Fault, Field, useAction } from "../editing/controls";
import { pageAt } from "../editing/link";
import { drawing } from "../search/answer/drawing";
import {
  asksForEvents,
  hasOwnRange,
  isAllTime,
  isLogql,
  queryOf,
  scoped,
} from "../search/question";
import { localOrder } from "../search/share/shown";
import { isAddingPanel } from "../search/share/watch_buttons";
import { LOGQL } from "../spl/logql";
import { optionOf, piped, stagesOf, withoutTimeOptions, withSort } from "../spl/pipeline";
import { go, place } from "../state/place";
import { personal } from "../state/stored";
import { ending, useDraft } from "../state/use_draft";
import { Dialog } from "../ui/dialog";
import { describe, say } from "../ui/toast";
import { useDashboards } from "./dashboard_list";
import { createDashboard, editChecked, NEW_SPEC } from "./dialogs";
import { dashboardDraft, withNewKey } from "./draft";
import { LayoutFields, PanelPreview, tidy } from "./panel_dialog";
import { SignalFields } from "./signal_fields";

const EVENTS_SHOWN = 100;
const CHART_TYPES: Record<string, PanelType> = { areas: "area", bars: "bar" };
const lastUsed = personal("dashboard", "");

/** Looks like the result on screen. The dashboard supplies the time range. */
function panelOfSearch(): PanelSpec {
  const { q, tab, chart } = place.peek();
  const order = localOrder.peek();
  const typed = order ? withSort(q.trim(), order.name, order.sign) : q.trim();
  const query = scoped(isLogql.peek() ? q.trim() : withoutTimeOptions(typed));
  if (asksForEvents.peek()) {
    const isLimited = stagesOf(query).some(
      ({ command }) => command === "head" || command === "tail",
    );
    return {
      title: "",
      query: isLimited || isLogql.peek() ? query : piped(query, `head ${EVENTS_SHOWN}`),
      width: 12,
      height: 2,
    };
  }
  const kind = tab === "table" ? "table" : drawing.peek()?.shape.kind;
  if (kind === "numbers") return { title: "", query, width: 3, height: 1 };
  const type = kind === "time" ? (CHART_TYPES[chart] ?? "line") : kind === "bars" ? "bar" : kind;
  return { title: "", query, type, width: 6, height: 2 };
}

/** As the search has them: in its query, or else in the time picker. */
function endsOfSearch(): { from: string; to: string } {
  const { q, from, to } = place.peek();
  if (!hasOwnRange.peek()) return { from, to };
  return { from: optionOf(q, "earliest") ?? "all", to: optionOf(q, "latest") ?? "now" };
}

function checkDialect({ dialect = "" }: { dialect?: string }) {
  if (dialect === place.peek().dialect) return;
  const name = (dialect || place.peek().dialect) === LOGQL ? "LogQL" : "Splunk's dialect";
  const message = `this dashboard ${dialect ? "uses" : "does not use"} ${name}`;
  throw new ApiError(400, {
    code: "VALIDATION_ERROR",
    message,
    suggestion: "switch the search, or make a new dashboard",
  });
}

async function addPanel(name: string, panel: PanelSpec) {
  const draft = dashboardDraft(name);
  if (draft) checkDialect(draft.spec);
  if (draft) return editChecked(draft, { panels: [...draft.spec.panels, withNewKey(panel)] });
  const { spec, revision } = (await loadDashboard(name)).data;
  checkDialect(spec);
  const { data } = await saveDashboard(
    name,
    { ...spec, panels: [...spec.panels, panel] },
    revision,
  );
  if (data.warnings.length > 0) say(data.warnings.join(" "));
}

function close() {
  isAddingPanel.value = false;
}

export function AddToDashboard() {
  const [first] = useState(panelOfSearch);
  const typed = useDraft(`add-panel ${first.query}`, { panel: first, newName: "" });
  const { panel, newName } = typed.value;
  const setPanel = (changed: PanelSpec) => typed.change({ panel: changed });
  const setNewName = (changed: string) => typed.change({ newName: changed });
  const end = ending(typed, close);
  const scope = useMemo(() => {
    const { from, to = "now", tz, dialect } = queryOf("");
    return {
      from: isAllTime.peek() ? undefined : from,
      to,
      tz,
      dialect,
      filters: {},
      variables: {},
    };
  }, []);
  const list = useDashboards(false);
  const editable = list.data.value?.dashboards.filter(({ from_apply }) => !from_apply) ?? [];
  const [picked, setPicked] = useState<string>();
  const usual = editable.find(({ name }) => name === lastUsed.value) ?? editable[0];
  const target = picked ?? usual?.name ?? "";
  const { error, submit } = useAction();
  const add = async () => {
    const name = target || newName.trim();
    // Otherwise the new panel might show nothing of what was just on screen.
    const { from, to } = endsOfSearch();
    const isRelative = to === "now" && /^(-\d+[smhdw]|all)$/.test(from);
    const since = isRelative ? from.replace("-", "") : undefined;
    if (target) await addPanel(name, tidy(panel));
    else
      await createDashboard(name, {
        ...NEW_SPEC,
        since,
        dialect: scope.dialect,
        panels: [tidy(panel)],
      });
    lastUsed.value = name;
    end();
    go(
      pageAt("dashboards", {
        name,
        ...(!target && !isRelative && { since: scope.from, until: scope.to }),
      }),
    );
  };
  return (
    <Dialog title="Add to dashboard" onClose={close}>
      <form class="stack" onSubmit={submit(add)}>
        <Field
          label="Panel title"
          isFirst
          required
          value={panel.title}
          onChange={(title) => setPanel({ ...panel, title })}
        />
        <div class="form-row">
          <Field
            label="Dashboard"
            value={target}
            options={[
              ...editable.map(({ name, title }) => [name, title] as const),
              ["", "New dashboard…"],
            ]}
            onChange={setPicked}
            hint={target && "The panel will show that dashboard's time range."}
          />
          {!target && list.data.value && (
            <Field label="Dashboard name" required value={newName} onChange={setNewName} />
          )}
        </div>
        <p role="note" class="faint">
          The panel runs <code>{panel.query}</code>
        </p>
        <LayoutFields panel={panel} onChange={setPanel} hasQuery />
        <SignalFields panel={panel} onChange={setPanel} />
        <PanelPreview panel={panel} scope={scope} />
        <Fault>
          {error ? describeWithoutLine(error) : list.error.value && describe(list.error.value)}
        </Fault>
        <div class="buttons">
          <Button onClick={end}>Cancel</Button>
          <Button kind="primary" disabled={!list.data.value}>
            Add panel
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
