// The stored dashboards, and the built-in ones that fit the data.
import { useState } from "preact/hooks";
import { type Listed, loadDashboards } from "../api/dashboards";
import { Button } from "../editing/controls";
import { Link, pageAt } from "../editing/link";
import { Page } from "../editing/page";
import { counted } from "../format/number";
import { useLoad } from "../state/load";
import { canEdit, knowsRights, NEEDS_EDIT } from "../state/session";
import { Failure } from "../ui/failure";
import { NewDashboardDialog } from "./dialogs";
import { dashboardDraft } from "./draft";

const FEW = 8;

export const useDashboards = (withBuiltIn: boolean) =>
  useLoad<{ dashboards: Listed[] }>(({ signal }) => loadDashboards(withBuiltIn, signal), []);

const Cards = ({ dashboards }: { dashboards: Listed[] }) => (
  <div class="link-cards">
    {dashboards.map(({ name, title, description, panels, from_apply }) => (
      <Link key={name} to={pageAt("dashboards", { name })}>
        <b>{title}</b>
        {description && <span>{description}</span>}
        <small>
          {counted(panels, "panel")}
          {from_apply && " · from a file"}
          {dashboardDraft(name) && " · being edited"}
        </small>
      </Link>
    ))}
  </div>
);

export function DashboardList() {
  // The stored ones should not wait for the queries that choose the built-in ones.
  const [stored, all] = [useDashboards(false), useDashboards(true)];
  const [isCreating, setCreating] = useState(false);
  const [words, setWords] = useState("");
  const own = stored.data.value?.dashboards;
  const builtIn = all.data.value?.dashboards.filter(({ builtin }) => builtin) ?? [];
  const found = (own ?? []).filter(({ name, title, description }) =>
    `${name} ${title} ${description}`.toLowerCase().includes(words.trim().toLowerCase()),
  );
  return (
    <Page class="dashboard-list">
      <div class="page-head">
        <h1>Dashboards</h1>
        <div class="buttons">
          {own && own.length > FEW && (
            <input
              type="search"
              aria-label="Find a dashboard"
              placeholder="Find a dashboard"
              value={words}
              onInput={({ currentTarget }) => setWords(currentTarget.value)}
            />
          )}
          {canEdit.value ? (
            <Button kind="primary" onClick={() => setCreating(true)}>
              New dashboard
            </Button>
          ) : (
            knowsRights.value && <span class="faint">{NEEDS_EDIT}</span>
          )}
        </div>
      </div>
      <Failure of={[stored, all]} />
      {found.length > 0 && <Cards dashboards={found} />}
      {words && found.length === 0 && <p class="faint">No dashboards match.</p>}
      {own?.length === 0 && (
        <div class="placeholder">
          <h2>No saved dashboards yet</h2>
          <p hidden={!canEdit.value}>
            Run a search and choose <b>Add to dashboard</b>, or start with an empty one.
          </p>
        </div>
      )}
      {builtIn.length > 0 && (
        <section aria-label="Built-in dashboards">
          <h2>Built-in dashboards for your data</h2>
          <Cards dashboards={builtIn} />
        </section>
      )}
      {isCreating && <NewDashboardDialog onClose={() => setCreating(false)} />}
    </Page>
  );
}
