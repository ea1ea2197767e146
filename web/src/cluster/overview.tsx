// One glance: are all nodes there, can events be taken, does anything wait?
import { type ClusterStatus, isUp, type ServerStatus } from "../api/cluster";
import { now } from "../api/http";
import { bytes, counted, rounded } from "../format/number";
import { moment } from "../format/time";
import { utc } from "../state/settings";
import { sentence } from "../ui/toast";

export type Mood = "good" | "wary" | "bad";

const withOwnTimes = (text: string) =>
  text.replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, (time) => moment(Date.parse(time), now(), utc.value));

function Tile({ mood, title, detail }: { mood: Mood; title: string; detail: string }) {
  return (
    <div class="tile">
      <h2>
        <i class={`dot ${mood}`} />
        {title}
      </h2>
      <p class="faint">{detail}</p>
    </div>
  );
}

function nodesTile({ nodes, replication_factor, meta_leader }: ClusterStatus, isAlone: boolean) {
  const down = nodes.filter((node) => !isUp(node)).map((node) => node.node_id);
  if (isAlone)
    return <Tile mood="good" title="The server is up" detail="Running as a single server" />;
  if (down.length)
    return (
      <Tile
        mood="bad"
        title={`${nodes.length - down.length} of ${nodes.length} nodes are up`}
        detail={`Down: ${down.join(", ")}`}
      />
    );
  const detail = `Replication factor ${replication_factor}; metadata leader: ${meta_leader || "none"}`;
  return (
    <Tile
      mood="good"
      title={nodes.length === 1 ? "The node is up" : `All ${nodes.length} nodes are up`}
      detail={detail}
    />
  );
}

function ingestTile({ partitions, problems }: ClusterStatus, server: ServerStatus) {
  const refusing = Math.max(partitions.leaderless, partitions.under_min_isr);
  if (server.health === "unhealthy")
    return (
      <Tile
        mood="bad"
        title="Rejecting events"
        detail={problems.length ? "See the problems below" : sentence(server.health_reason ?? "")}
      />
    );
  if (refusing)
    return (
      <Tile
        mood="bad"
        title="Rejecting some events"
        detail={`${refusing} of ${counted(partitions.total, "partition")} can't accept writes`}
      />
    );
  if (server.health === "degraded" && !server.cluster?.problems.length)
    return (
      <Tile mood="wary" title="Needs attention" detail={sentence(server.health_reason ?? "")} />
    );
  const detail = `${counted(server.events.total, "event")} stored, ${bytes(server.storage.used_bytes)}`;
  return <Tile mood="good" title="Accepting events" detail={detail} />;
}

function waitingTile({ nodes, partitions }: ClusterStatus, server: ServerStatus) {
  const uploads = Math.max(
    server.uploads.pending,
    nodes.reduce((sum, node) => sum + (node.uploads?.pending ?? 0), 0),
  );
  const waiting = [
    uploads > 0 && `${counted(uploads, "segment")} to upload`,
    partitions.under_replicated > 0 &&
      `${counted(partitions.under_replicated, "partition")} under-replicated`,
    server.queries.jobs.queued > 0 && `${rounded(server.queries.jobs.queued)} in the query queue`,
  ].filter(Boolean);
  if (waiting.length) return <Tile mood="wary" title="Backlog" detail={waiting.join(", ")} />;
  return (
    <Tile
      mood="good"
      title="No backlog"
      detail="No pending uploads, lagging replicas or queued queries"
    />
  );
}

function Capacity({ capacity, cluster }: ServerStatus) {
  if (!capacity?.signs.length) return null;
  const need = cluster ? "The cluster needs another node." : "The server needs more cores.";
  return (
    <section class="problems" aria-label="Capacity">
      {capacity.needs_node && (
        <p>
          <b>{need}</b>
        </p>
      )}
      {capacity.signs.map(({ cause, message, advice }) => (
        <p key={cause}>
          {sentence(message)} {sentence(advice)}
        </p>
      ))}
    </section>
  );
}

export function Overview({ cluster, server }: { cluster: ClusterStatus; server: ServerStatus }) {
  return (
    <>
      <div class="tiles">
        {nodesTile(cluster, !server.cluster)}
        {ingestTile(cluster, server)}
        {waitingTile(cluster, server)}
      </div>
      {cluster.problems.length > 0 && (
        <section class="problems" aria-label="Problems">
          {cluster.problems.map(({ message, advice }) => (
            <p key={message}>
              <b>{withOwnTimes(message)}.</b> {advice && sentence(advice)}
            </p>
          ))}
          {cluster.effect && <p>{sentence(cluster.effect)}</p>}
        </section>
      )}
      <Capacity {...server} />
    </>
  );
}
