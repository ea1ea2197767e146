// Queries that run now, and those that were slow.
import { type Activity, endQuery, loadRunning, loadSlow } from "../api/cluster";
import { now } from "../api/http";
import { bytes, duration } from "../format/number";
import { moment } from "../format/time";
import { type Load, usePoll } from "../state/load";
import { utc } from "../state/settings";
import { LastKnown } from "../ui/last_known";
import { say, sayFailure } from "../ui/toast";
import { type Column, PlainTable } from "./plain_table";

const COLUMNS: Column<Activity>[] = [
  {
    name: "Query",
    cell: ({ query }) => (
      <span class="clip mono query-text" title={query}>
        {query.slice(0, 300)}
      </span>
    ),
  },
  { name: "Type", cell: (row) => row.type },
  { name: "Caller", cell: (row) => row.key ?? row.client },
  { name: "Node", cell: (row) => row.node },
  { name: "Started", cell: (row) => moment(Date.parse(row.created_at), now(), utc.value) },
  { name: "Time", isNumber: true, cell: (row) => duration(row.progress.elapsed_ms) },
  {
    name: "Read",
    isNumber: true,
    cell: ({ progress }) => (progress.bytes === undefined ? "–" : bytes(progress.bytes)),
  },
];

const END: Column<Activity> = {
  name: "Actions",
  cell: ({ id }) => (
    <button
      type="button"
      class="link"
      onClick={() => endQuery(id).then(() => say("The query was cancelled."), sayFailure)}
    >
      Cancel query
    </button>
  ),
};

function QueryTable({
  title,
  load,
  columns,
}: {
  title: string;
  load: Load<{ queries: Activity[] }>;
  columns: Column<Activity>[];
}) {
  const rows = load.data.value?.queries ?? [];
  const silent = load.meta.value.silent_nodes ?? [];
  return (
    <section>
      <h2>{title}</h2>
      <LastKnown of={[load]} />
      {rows.length > 0 && (
        <PlainTable label={title} columns={columns} rows={rows} keyOf={(row) => row.id} />
      )}
      <p class="faint">
        {rows.length === 0 && load.data.value && "None."}
        {silent.length > 0 && ` No response from ${silent.join(", ")}.`}
      </p>
    </section>
  );
}

export function Queries() {
  return (
    <>
      <QueryTable
        title="Running queries"
        load={usePoll(loadRunning, 1500)}
        columns={[...COLUMNS, END]}
      />
      <QueryTable title="Slow queries" load={usePoll(loadSlow, 5000)} columns={COLUMNS} />
    </>
  );
}
