// One dashboard, to watch or to edit.

import { useEffect, useState } from "preact/hooks";
import { type Dashboard, deleteDashboard, loadDashboard } from "../api/dashboards";
import { asApiError, now } from "../api/http";
import { Conflict } from "../editing/conflict";
import { Button, Confirm } from "../editing/controls";
import { Link, pageAt } from "../editing/link";
import { Page, useFocusAfter } from "../editing/page";
import { downloadYaml } from "../editing/yaml_editor";
import { counted, duration } from "../format/number";
import { moment } from "../format/time";
import { parseAddress } from "../state/address";
import { type Load, useLoad } from "../state/load";
import { go, linkTo, place } from "../state/place";
import { canEdit, server } from "../state/session";
import { utc, zone } from "../state/settings";
import { useOnScreen } from "../state/use_draft";
import { copy } from "../ui/clipboard";
import { IconButton } from "../ui/icon";
import { describe, say, sayFailure } from "../ui/toast";
import { CopyDialog } from "./dialogs";
import { beginEditing, dashboardDraft, draftIdOf, edit, endEditing, rebase } from "./draft";
import { Editor } from "./editor";
import { Filters } from "./filters";
import { Grid } from "./grid";
import { type Action, ActionMenu } from "./panel";
import { nameOfRange, RangeMenu, zoomTo } from "./range_menu";
import type { Results } from "./results";
import { pauseAfter, rangeOf, refreshOf, scopeOf } from "./scope";
import { useResults } from "./use_results";

function Freshness({ results, refresh }: { results: Results; refresh: string }) {
  const pauseMs = pauseAfter(results.finished.value?.tookMs ?? 0, refresh);
  const isSlowed = pauseMs !== null && pauseMs !== pauseAfter(0, refresh);
  const at = results.shownAt.value;
  return (
    <span class="freshness">
      <span class={results.busy.value ? "busy-bar on" : "busy-bar"} />
      {at > 0 && `Updated ${moment(at, now(), utc.value)}`}
      {isSlowed && `. Slow to load, so the next refresh is in ${duration(pauseMs)}`}
    </span>
  );
}

function Trouble({ results, onRetry }: { results: Results; onRetry: () => void }) {
  const [error, at] = [results.error.value, results.shownAt.value];
  if (error)
    return (
      <div class="banner bad" role="alert">
        <p>
          {describe(error)}{" "}
          {at > 0 && `The last results are from ${moment(at, now(), utc.value)}. `}
          <button type="button" class="link" onClick={onRetry}>
            Try again
          </button>
        </p>
      </div>
    );
  return results.meta.value.partial ? (
    <p class="banner wary">Some events cannot be read, so these results are incomplete.</p>
  ) : null;
}

/** A kiosk has no header to say that the server is gone, and is read from afar. */
function Staleness({ results }: { results: Results }) {
  const [error, at] = [server.error.value, results.shownAt.value];
  const isAway = error !== null && error.status !== 403;
  if (results.error.value || !(isAway || results.isOverdue.value)) return null;
  return (
    <p class={`banner staleness ${isAway ? "bad" : "wary"}`} role="status">
      {isAway ? describe(error) : "Still waiting for the server."}
      {at > 0 && ` The last results are from ${moment(at, now(), utc.value)}.`}
    </p>
  );
}

function Actions({ dashboard, onEdit }: { dashboard: Dashboard; onEdit: () => void }) {
  const { name, spec, text, builtin, from_apply } = dashboard;
  const [dialog, setDialog] = useState<"copy" | "delete" | null>(null);
  const close = () => setDialog(null);
  const copyLink = () => {
    const { page, since, until, refresh, filters, variables } = place.peek();
    const shown = { page, name, since, until, refresh, filters, variables };
    copy(linkTo({ ...parseAddress(""), ...shown }), "Link");
  };
  const actions: Action[] = [
    ["Kiosk mode", () => go({ kiosk: "1" })],
    ["Copy link", copyLink],
    ["Download YAML", () => downloadYaml(name, text)],
  ];
  if (canEdit.value) actions.splice(2, 0, ["Save a copy", () => setDialog("copy")]);
  if (canEdit.value && !builtin) actions.push(["Delete", () => setDialog("delete")]);
  const remove = async () => {
    await deleteDashboard(dashboard);
    go(pageAt("dashboards"));
    say(`Deleted ${spec.title}.`);
  };
  return (
    <>
      {canEdit.value && <Button onClick={onEdit}>Edit</Button>}
      <ActionMenu name="Dashboard actions" class="button" actions={actions} />
      {dialog === "copy" && (
        <CopyDialog draft={{ base: dashboard, spec, earlier: [] }} onClose={close} />
      )}
      {dialog === "delete" && (
        <Confirm
          title={`Delete ${spec.title}?`}
          verb="Delete dashboard"
          onConfirm={remove}
          onClose={close}
        >
          <p>
            This deletes the dashboard and its {counted(spec.panels.length, "panel")} for everyone.
            {from_apply && " The next lynxdb apply restores it, unless you also remove its file."}
          </p>
        </Confirm>
      )}
    </>
  );
}

function useEscapeFromKiosk(isKiosk: boolean) {
  useEffect(() => {
    if (!isKiosk) return;
    const leave = ({ key }: KeyboardEvent) => key === "Escape" && go({ kiosk: "" });
    addEventListener("keydown", leave);
    return () => removeEventListener("keydown", leave);
  }, [isKiosk]);
}

function Loaded({ dashboard, load }: { dashboard: Dashboard; load: Load<Dashboard> }) {
  const isKiosk = place.value.kiosk !== "";
  const draft = isKiosk ? undefined : dashboardDraft(dashboard.name);
  const { spec } = draft ?? dashboard;
  const scope = scopeOf(spec, place.value, zone.value);
  const refresh = refreshOf(spec, place.value);
  // A screen on the wall follows edits that were made elsewhere.
  const followEdits = () =>
    load.start(async ({ signal }) => {
      const reply = await loadDashboard(dashboard.name, signal);
      return reply.data.text === dashboard.text && reply.data.revision === dashboard.revision
        ? { ...reply, data: dashboard }
        : reply;
    });
  const { results, reload } = useResults(spec.panels, scope, refresh, followEdits);
  const [opened, setOpened] = useState<number | null>(null);
  useEscapeFromKiosk(isKiosk);
  useFocusAfter(!draft, draft ? ".edit-bar button" : "main.page");
  const onSaved = (saved: Dashboard) => {
    load.rest();
    load.data.value = saved;
  };
  // What is on screen may be hours old.
  const begin = async () => {
    const current = await loadDashboard(dashboard.name).then(
      ({ data }) => data,
      (error) => {
        if (asApiError(error).status !== 404) throw error;
        return { ...dashboard, revision: 0 };
      },
    );
    if (current.revision || current.builtin) onSaved(current);
    else await followEdits();
    if (!dashboardDraft(current.name)) beginEditing(current);
  };
  const addPanel = () => (draft ? setOpened(0) : begin().then(() => setOpened(0), sayFailure));
  const isDeleted = load.error.value?.status === 404;
  const stored = isDeleted ? { ...dashboard, revision: 0 } : dashboard;
  return (
    <>
      <div class="page-head">
        {!isKiosk && (
          <Link class="crumb" to={pageAt("dashboards")}>
            Dashboards
          </Link>
        )}
        <h1 title={spec.description}>{spec.title}</h1>
        {dashboard.builtin && !isKiosk && <span class="badge">Built-in</span>}
        {isKiosk && (
          <span class="faint">
            {[
              nameOfRange(rangeOf(spec, place.value)),
              ...place.value.filters,
              ...place.value.variables,
            ].join(" · ")}
          </span>
        )}
        <div class="buttons">
          <Freshness results={results} refresh={refresh} />
          {isKiosk ? (
            <IconButton icon="close" label="Leave kiosk mode" onClick={() => go({ kiosk: "" })} />
          ) : (
            <>
              <RangeMenu spec={spec} />
              <IconButton class="button" icon="refresh" label="Refresh" onClick={reload} />
              {!draft && <Actions dashboard={dashboard} onEdit={() => begin().catch(sayFailure)} />}
            </>
          )}
        </div>
      </div>
      {draft && draft.base.revision !== stored.revision && (
        <Conflict
          noun="dashboard"
          before={draft.base.text}
          now={isDeleted ? null : stored.text}
          onKeep={() => rebase(draft, stored)}
          onDiscard={() => endEditing(stored.name)}
        />
      )}
      {draft && (
        <Editor
          draft={draft}
          scope={scope}
          opened={opened}
          onOpen={setOpened}
          onSaved={onSaved}
          onConflict={followEdits}
        />
      )}
      {!isKiosk && (
        <div class="filter-bar">
          <Filters dashboard={dashboard} spec={spec} scope={scope} />
          {spec.description && <span class="faint about">{spec.description}</span>}
        </div>
      )}
      {isDeleted && !draft && <p class="banner wary">This dashboard has been deleted.</p>}
      {isKiosk && <Staleness results={results} />}
      <Trouble results={results} onRetry={reload} />
      <Grid
        panels={spec.panels}
        results={results}
        onZoom={zoomTo}
        editor={draft && { onChange: (panels) => edit(draft, { panels }), onOpen: setOpened }}
      />
      {spec.panels.length === 0 && !isKiosk && (
        <div class="placeholder">
          <h2>This dashboard has no panels yet</h2>
          <p hidden={!canEdit.value}>
            Write one here, or run a search and choose <b>Add to dashboard</b>.
          </p>
          {canEdit.value && <Button onClick={addPanel}>Add the first panel</Button>}
        </div>
      )}
    </>
  );
}

const RETRY_MS = 5000;

export function DashboardView({ name }: { name: string }) {
  const [attempt, setAttempt] = useState(0);
  const load = useLoad<Dashboard>(({ signal }) => loadDashboard(name, signal), [attempt]);
  const error = load.error.value;
  // A draft outlasts its dashboard.
  const dashboard =
    load.data.value ?? (error?.status === 404 ? dashboardDraft(name)?.base : undefined);
  useOnScreen(draftIdOf(name));
  // Nobody is there to reload a kiosk that started while the server was away.
  useEffect(() => {
    if (dashboard || !error || (error.status >= 400 && error.status < 500)) return;
    const timer = setTimeout(() => setAttempt(attempt + 1), RETRY_MS);
    return () => clearTimeout(timer);
  }, [error]);
  return (
    <Page class="dashboard">
      {dashboard && <Loaded dashboard={dashboard} load={load} />}
      {!dashboard && error && (
        <div class="placeholder" role="alert">
          <h2>{error.status === 404 ? `There is no dashboard named ${name}` : describe(error)}</h2>
          <Link class="link" to={pageAt("dashboards")}>
            Show all dashboards
          </Link>
        </div>
      )}
    </Page>
  );
}
