import { isUp } from "../api/cluster";
import { apiKey, now } from "../api/http";
import type { Mood } from "../cluster/overview";
import { iso, zoneName } from "../format/time";
import { RejectionsButton } from "../search/rejections/rejections";
import { formatAddress, NOTHING_OPEN } from "../state/address";
import { go, part, place } from "../state/place";
import { server, signOut, visitor } from "../state/session";
import { switchTheme, theme, utc, zone } from "../state/settings";
import { Icon, IconButton } from "../ui/icon";
import { Logo } from "../ui/logo";
import { FiringCount } from "./firing_count";
import { showsHelp } from "./shortcuts";

export const page = part("page");

function PageLink({
  to,
  children,
  ...rest
}: {
  to: string;
  class?: string;
  children: preact.ComponentChildren;
}) {
  const onClick = (event: MouseEvent) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    go({ ...NOTHING_OPEN, page: to, at: iso(now()) });
  };
  return (
    <a
      href={formatAddress({ ...place.value, ...NOTHING_OPEN, page: to })}
      class={rest.class}
      aria-current={!rest.class && page.value === to ? "page" : undefined}
      onClick={onClick}
    >
      {children}
    </a>
  );
}

/** A name, since the offset changes with daylight saving. `Etc/GMT+5` is west of Greenwich. */
const cityOf = (name: string) =>
  name.startsWith("Etc/") ? zoneName(false) : name.replace(/.*\//, "").replaceAll("_", " ");

function health(): [Mood, string] | null {
  const status = server.data.value;
  if (server.error.value?.failure.code === "TIMEOUT") return ["bad", "Not responding"];
  if (server.error.value)
    return server.error.value.status === 403 ? null : ["bad", "Can't reach the server"];
  if (!status) return null;
  const nodes = status.cluster?.nodes ?? [];
  const up = nodes.filter(isUp).length;
  if (status.health === "unhealthy") return ["bad", "Rejecting events"];
  if (up < nodes.length) return ["bad", `${up} of ${nodes.length} nodes up`];
  if (status.health === "degraded") return ["wary", "Needs attention"];
  return ["good", nodes.length > 1 ? `${nodes.length} nodes healthy` : "Healthy"];
}

export function Header() {
  const [mood, summary] = health() ?? [];
  const { person, key } = visitor.data.value ?? {};
  const switchZone = () => {
    utc.value = !utc.value;
  };
  return (
    <header>
      <button
        type="button"
        class="button skip"
        onClick={() => document.querySelector<HTMLElement>(".results, main.page")?.focus()}
      >
        Skip to the results
      </button>
      <Logo />
      <b>LynxDB</b>
      <nav aria-label="Pages">
        <PageLink to="search">Search</PageLink>
        <PageLink to="services">Services</PageLink>
        <PageLink to="dashboards">Dashboards</PageLink>
        <PageLink to="alerts">
          Alerts
          <FiringCount isWatched={page.value === "alerts"} />
        </PageLink>
        <PageLink to="lookups">Lookups</PageLink>
        {server.error.value?.status !== 403 && <PageLink to="cluster">Cluster</PageLink>}
        <PageLink to="add-data">Add data</PageLink>
        <PageLink to="admin">Admin</PageLink>
      </nav>
      <RejectionsButton />
      {mood && (
        <PageLink to="cluster" class="health">
          <i class={`dot ${mood}`} />
          <span>{summary}</span>
        </PageLink>
      )}
      <button
        type="button"
        class="quiet zone"
        title={utc.value ? "Show local time" : `Times are in ${zone.value}. Click to show UTC`}
        onClick={switchZone}
      >
        <span class="clip">{cityOf(zone.value)}</span>
      </button>
      {person && (
        <span class="person" title={`${person} (${key?.scope})`}>
          {person}
        </span>
      )}
      {apiKey.value && (
        <button type="button" class="quiet" onClick={signOut}>
          Sign out
        </button>
      )}
      <IconButton
        icon={theme.value === "dark" ? "sun" : "moon"}
        label={theme.value === "dark" ? "Light theme" : "Dark theme"}
        onClick={switchTheme}
      />
      <a
        class="icon-button"
        href="manual.html"
        target="_blank"
        rel="noreferrer"
        aria-label="Manual"
        title="Manual"
      >
        <Icon name="book" />
      </a>
      <IconButton
        icon="help"
        label="Shortcuts and help"
        onClick={() => {
          showsHelp.value = true;
        }}
      />
    </header>
  );
}
