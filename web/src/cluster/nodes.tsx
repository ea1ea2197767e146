import { useState } from "preact/hooks";
import {
  type Change,
  type ClusterNode,
  type ClusterStatus,
  isUp,
  type ServerStatus,
} from "../api/cluster";
import { bytes, percent, rounded } from "../format/number";
import { canChangeCluster } from "../state/session";
import { ChangeDialog, VERBS } from "./change_dialog";
import { type Column, PlainTable } from "./plain_table";

const MEANINGS: Record<string, string> = {
  draining: "Its replicas are moving to other nodes.",
  fenced:
    "The cluster lost contact and took it out of service. It rejoins by itself when it is back.",
  silent:
    "It does not answer the node that serves this page. Check that it is running and reachable.",
};

const known = (number: number | undefined) => (number === undefined ? "–" : rounded(number));

function Disk({ share }: { share: number | undefined }) {
  if (share === undefined) return <>–</>;
  return (
    <>
      <span class="meter">
        <i class={share >= 85 ? "bad" : ""} style={{ width: `${share}%` }} />
      </span>{" "}
      {percent(share)}
    </>
  );
}

export function Nodes({ cluster, server }: { cluster: ClusterStatus; server: ServerStatus }) {
  const [change, setChange] = useState<Change | null>(null);
  const isAlone = !server.cluster;
  const isChangeable = !isAlone && canChangeCluster.value;
  const action = (node: ClusterNode) => {
    const kind = node.state === "draining" ? "keep" : isUp(node) ? "drain" : "remove";
    return (
      <button
        type="button"
        class="link"
        aria-label={`${VERBS[kind]} ${node.node_id}`}
        onClick={() => setChange({ kind, node: node.node_id })}
      >
        {VERBS[kind]}…
      </button>
    );
  };
  const uploads = (node: ClusterNode) => {
    const waiting = isAlone ? server.uploads : node.uploads;
    return waiting?.pending
      ? `${waiting.pending} (${bytes(waiting.pending_bytes)})`
      : known(waiting?.pending);
  };
  const ofCluster: Column<ClusterNode>[] = [
    { name: "Leader of", isNumber: true, cell: (node) => node.partitions_led },
    { name: "Follower of", isNumber: true, cell: (node) => node.partitions_followed },
    { name: "Lag (events)", isNumber: true, cell: (node) => known(node.lag_events) },
    { name: "Unflushed", isNumber: true, cell: (node) => known(node.unflushed_events) },
  ];
  const columns: Column<ClusterNode>[] = [
    {
      name: "Node",
      cell: (node) => (
        <>
          <b>{node.node_id}</b> <span class="faint">{node.http_address}</span>
        </>
      ),
    },
    {
      name: "State",
      cell: ({ state }) => (
        <>
          <i class={`dot ${state === "alive" ? "good" : state === "draining" ? "wary" : "bad"}`} />{" "}
          {state}
        </>
      ),
    },
    { name: "Version", cell: (node) => node.version },
    ...(isAlone ? [] : ofCluster),
    { name: "Pending uploads", isNumber: true, cell: uploads },
    {
      name: "Disk",
      cell: ({ disk }) => (
        <Disk
          share={
            isAlone
              ? server.storage.usage_percent
              : disk && (100 * disk.used_bytes) / disk.total_bytes
          }
        />
      ),
    },
    ...(isChangeable ? [{ name: "Actions", cell: action }] : []),
  ];
  return (
    <section>
      <div class="heading">
        <h2>Nodes</h2>
        {isChangeable && (
          <button type="button" class="link" onClick={() => setChange({ kind: "rebalance" })}>
            Rebalance…
          </button>
        )}
      </div>
      <PlainTable
        label="Nodes"
        columns={columns}
        rows={cluster.nodes}
        keyOf={(node) => node.node_id}
      />
      {cluster.nodes.map(
        ({ node_id, state }) =>
          MEANINGS[state] && (
            <p key={node_id} class="faint">
              {node_id} is {state}. {MEANINGS[state]}
            </p>
          ),
      )}
      {change && <ChangeDialog wanted={change} onClose={() => setChange(null)} />}
    </section>
  );
}
