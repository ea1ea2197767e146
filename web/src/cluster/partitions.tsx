import { useState } from "preact/hooks";
import { type ClusterNode, isUp, loadPartitions, type Partition } from "../api/cluster";
import { rounded } from "../format/number";
import { usePoll } from "../state/load";
import { LastKnown } from "../ui/last_known";
import { type Column, PlainTable } from "./plain_table";

const FIRST_ROWS = 8;

/** The metadata keeps a node in sync until a majority takes it out, and its last report ages. */
function asKnown(partition: Partition, down: string[]) {
  const { leader, isr, replicas } = partition;
  const unknown = isr.filter((node) => down.includes(node));
  const isLeaderDown = down.includes(leader);
  return {
    ...partition,
    isLeaderDown,
    unknown,
    inSync: isr.filter((node) => !unknown.includes(node)),
    outOfSync: replicas.filter((node) => !isr.includes(node)),
    lag_events: isLeaderDown || unknown.length > 0 ? null : partition.lag_events,
  };
}
type Known = ReturnType<typeof asKnown>;

const trouble = ({ leader, isLeaderDown, inSync, replicas }: Known) =>
  leader && !isLeaderDown ? replicas.length - inSync.length : 100;

const Failing = ({ names }: { names: string[] }) => <span class="error">{names.join(", ")}</span>;

const COLUMNS: Column<Known>[] = [
  { name: "Partition", isNumber: true, cell: (row) => row.partition },
  {
    name: "Leader",
    cell: ({ leader, isLeaderDown }) =>
      leader && !isLeaderDown ? leader : <Failing names={[leader ? `${leader} (down)` : "none"]} />,
  },
  { name: "In-sync replicas", cell: (row) => row.inSync.join(", ") },
  { name: "Out-of-sync replicas", cell: (row) => <Failing names={row.outOfSync} /> },
  { name: "Unknown (node down)", cell: (row) => <Failing names={row.unknown} /> },
  {
    name: "Lag (events)",
    isNumber: true,
    cell: ({ lag_events }) => (lag_events === null ? "unknown" : rounded(lag_events)),
  },
];

export function Partitions({ nodes }: { nodes: ClusterNode[] }) {
  const [showsAll, setShowsAll] = useState(false);
  const load = usePoll(loadPartitions, 5000);
  const down = nodes.filter((node) => !isUp(node)).map((node) => node.node_id);
  const rows = (load.data.value ?? [])
    .map((partition) => asKnown(partition, down))
    .sort((a, b) => trouble(b) - trouble(a));
  return (
    <section>
      <div class="heading">
        <h2>
          Partitions <span class="faint">unhealthy first</span>
        </h2>
        {rows.length > FIRST_ROWS && (
          <button type="button" class="link" onClick={() => setShowsAll(!showsAll)}>
            {showsAll ? "Show fewer" : `Show all ${rows.length}`}
          </button>
        )}
      </div>
      <LastKnown of={[load]} />
      <PlainTable
        label="Partitions"
        columns={COLUMNS}
        rows={showsAll ? rows : rows.slice(0, FIRST_ROWS)}
        keyOf={(row) => row.partition}
      />
    </section>
  );
}
