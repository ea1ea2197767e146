// Quotas with today's use, their definitions, and who sends the most.
import { useState } from "preact/hooks";
import type { Column } from "../../cluster/plain_table";
import { Field } from "../../editing/controls";
import { bytes, rounded } from "../../format/number";
import { type Grouping, loadUsage, type Quota } from "../api/ingest";
import { INDEX } from "../data/indexes";
import type { Kind, Setting } from "../definitions/kind";
import { DefinitionList, useDefinitions } from "../definitions/list";
import { Meter, State } from "../parts/cells";
import { Listing } from "../parts/listing";
import { LoadState } from "../parts/notes";
import { PERIODS } from "../parts/periods";
import { useWatched } from "../state";

const USAGE_ROWS = 200;

const LIMITS: Setting[] = [
  {
    key: "daily_bytes",
    label: "Per day",
    hint: "Such as 500gb, counted from midnight UTC. 0 means no limit.",
  },
  { key: "ingest_rate", label: "Per second", hint: "Such as 20mb. 0 means no limit." },
  {
    key: "over_limit",
    label: "Over the limit",
    options: [
      ["", "Inherited, or else refuse"],
      ["refuse", "Refuse, so that senders retry"],
      ["drop", "Drop the events"],
    ],
  },
];

/** One definition holds both the quota and the retention of an index. */
export const INDEX_QUOTA: Kind = { ...INDEX, settings: [...LIMITS, ...(INDEX.settings ?? [])] };

export const KEY_QUOTA: Kind = {
  id: "key",
  noun: "key quota",
  needs: "admin",
  nameHint: "The name of an API key, or a pattern such as team-*.",
  settings: [...LIMITS, { key: "max_queries", label: "Queries at once" }],
};

const MOODS = { ok: "good", warning: "wary", throttled: "wary", exceeded: "bad" } as const;
const GROUPINGS = { index: "Index", source: "Source", key: "Key" };

const COLUMNS: Column<Quota>[] = [
  {
    name: "For",
    cell: ({ kind, name }) => (
      <>
        <b>{name}</b> <span class="badge">{kind}</span>
      </>
    ),
  },
  { name: "State", cell: ({ state }) => <State mood={MOODS[state]}>{state}</State> },
  {
    name: "Used today",
    cell: ({ today_bytes, daily_bytes, percent = 0, state }) =>
      daily_bytes ? (
        <>
          {bytes(today_bytes)} of {bytes(daily_bytes)}{" "}
          <Meter percent={percent} mood={MOODS[state]} />
        </>
      ) : (
        bytes(today_bytes)
      ),
  },
  {
    name: "Rate limit",
    cell: ({ ingest_rate }) => (ingest_rate ? `${bytes(ingest_rate)}/s` : "–"),
  },
  { name: "Over the limit", cell: ({ over_limit }) => over_limit },
];

export function Quotas() {
  const [by, setBy] = useState<Grouping>("index");
  const [from, setFrom] = useState("-24h");
  const load = useWatched(
    (signal) => loadUsage({ by, from, limit: USAGE_ROWS }, signal),
    [by, from],
  );
  const { usage, quotas } = load.data.value ?? {};
  const nameOf = (row: NonNullable<typeof usage>[number]) =>
    row.index || row.source || row.key || "(none)";
  return (
    <>
      <LoadState load={load} />
      <Listing
        title="Quotas in effect"
        rows={quotas}
        keyOf={({ kind, name }) => `${kind} ${name}`}
        columns={COLUMNS}
        empty="No quota is in effect. Set one for a key, or in an index policy."
      />
      <Listing
        title="Usage"
        rows={usage}
        keyOf={nameOf}
        empty="No events arrived in this period."
        tools={
          <>
            <Field
              label="By"
              options={Object.entries(GROUPINGS)}
              value={by}
              onChange={(value) => setBy(value as Grouping)}
            />
            <Field label="Period" options={PERIODS} value={from} onChange={setFrom} />
          </>
        }
        columns={[
          { name: GROUPINGS[by], cell: (row) => <b>{nameOf(row)}</b> },
          {
            name: "Size",
            isNumber: true,
            cell: (row) => (
              <>
                {bytes(row.bytes)} <Meter percent={row.percent ?? 0} />
              </>
            ),
          },
          { name: "Events", isNumber: true, cell: ({ events }) => rounded(events) },
          { name: "Dropped events", isNumber: true, cell: (row) => rounded(row.dropped_events) },
          {
            name: "Refused requests",
            isNumber: true,
            cell: (row) => rounded(row.refused_requests),
          },
        ]}
      />
      {usage?.length === USAGE_ROWS && (
        <p class="admin-footnote">These are the largest {USAGE_ROWS}.</p>
      )}
      <DefinitionList title="Index policies" of={useDefinitions(INDEX_QUOTA)} />
      <DefinitionList title="Key quotas" of={useDefinitions(KEY_QUOTA)} />
    </>
  );
}
