// Makes a panel of the current search.

import { useMemo, useState } from "preact/hooks";
import { loadDashboard, type PanelSpec, type PanelType, saveDashboard } from "../api/dashboards";
import { ApiError } from "../api/http";
import { Button, describeWithoutLine, Fault, Field, useAction } from "../editing/controls";
import { pageAt } from "../editing/link";
import { drawing } from "../search/answer/drawing";
import { asksForEvents, isLogql, queryOf, scoped } from "../search/question";
import { isAddingPanel } from "../search/share/watch_buttons";
import { LOGQL } from "../spl/logql";
import { piped, stagesOf, withoutTimeOptions } from "../spl/pipeline";
import { go, place } from "../state/place";
import { stored } from "../state/stored";
import { Dialog } from "../ui/dialog";
import { describe, say } from "../ui/toast";
import { useDashboards } from "./dashboard_list";
import { createDashboard, editChecked, NEW_SPEC } from "./dialogs";
import { drafts, withNewKey } from "./draft";
import { LayoutFields, PanelPreview, tidy } from "./panel_dialog";
import { SignalFields } from "./signal_fields";

const EVENTS_SHOWN = 100;
const CHART_TYPES: Record<string, PanelType> = { areas: "area", bars: "bar" };
const lastUsed = stored("dashboard", "");

/** Looks like the result on screen. The dashboard supplies the time range. */
function panelOfSearch(): PanelSpec {
  const { q, tab, chart } = place.peek();
  const query = scoped(isLogql.peek() ? q.trim() : withoutTimeOptions(q.trim()));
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
  const draft = drafts.peek().get(name);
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
  const [panel, setPanel] = useState(panelOfSearch);
  const scope = useMemo(() => {
    const { from, to = "now", tz, dialect } = queryOf("");
    return { from, to, tz, dialect, filters: {}, variables: {} };
  }, []);
  const list = useDashboards(false);
  const editable = list.data.value?.dashboards.filter(({ from_apply }) => !from_apply) ?? [];
  const [picked, setPicked] = useState<string>();
  const [newName, setNewName] = useState("");
  const usual = editable.find(({ name }) => name === lastUsed.value) ?? editable[0];
  const target = picked ?? usual?.name ?? "";
  const { error, submit } = useAction();
  const add = async () => {
    const name = target || newName.trim();
    // Otherwise the new panel might show nothing of what was just on screen.
    const { from, to } = place.peek();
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
    close();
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
          />
          {!target && list.data.value && (
            <Field label="Dashboard name" required value={newName} onChange={setNewName} />
          )}
        </div>
        <LayoutFields panel={panel} onChange={setPanel} hasQuery />
        <SignalFields panel={panel} onChange={setPanel} />
        <PanelPreview panel={panel} scope={scope} />
        <Fault>
          {error ? describeWithoutLine(error) : list.error.value && describe(list.error.value)}
        </Fault>
        <div class="buttons">
          <Button onClick={close}>Cancel</Button>
          <Button kind="primary" disabled={!list.data.value}>
            Add panel
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
