import { loadClusterStatus } from "../api/cluster";
import { usePoll } from "../state/load";
import { server } from "../state/session";
import { LastKnown } from "../ui/last_known";
import { Nodes } from "./nodes";
import { Overview } from "./overview";
import { Partitions } from "./partitions";
import { Queries } from "./queries";
import { Rates } from "./rates";
import "./cluster.css";

export function ClusterPage() {
  const load = usePoll(loadClusterStatus, 2000);
  const cluster = load.data.value;
  const status = server.data.value;
  return (
    <main class="scroll">
      <div class="cluster">
        <h1 class="unseen">Cluster</h1>
        <LastKnown of={[load, server]} />
        {cluster && status && (
          <>
            <Overview cluster={cluster} server={status} />
            <Rates />
            <Nodes cluster={cluster} server={status} />
            <Queries />
            {status.cluster && <Partitions nodes={cluster.nodes} />}
          </>
        )}
      </div>
    </main>
  );
}
