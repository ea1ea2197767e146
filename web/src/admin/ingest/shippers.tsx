// Who sends events, and why some were refused.
import type { Column } from "../../cluster/plain_table";
import { Link } from "../../editing/link";
import { counted, rounded } from "../../format/number";
import { sentence } from "../../ui/toast";
import { loadShippers, type ShipperTraffic } from "../api/ingest";
import { Facts, Noted, State, Tags, When } from "../parts/cells";
import { Listing } from "../parts/listing";
import { LoadState, Notes, Prose } from "../parts/notes";
import { sectionAt, useWatched } from "../state";

const idOf = ({ protocol, client, agent, key_id }: ShipperTraffic) =>
  JSON.stringify([protocol, client, agent, key_id]);

const Sender = ({ agent, client, protocol }: ShipperTraffic) => (
  <Noted note={client ? `${client} over ${protocol}` : protocol}>
    <b title={agent ?? undefined}>{agent?.split(" (")[0] ?? "Unknown sender"}</b>
  </Noted>
);

function Activity({ refusals, last_accepted, events_per_second }: ShipperTraffic) {
  const acceptedMs = last_accepted ? Date.parse(last_accepted) : 0;
  if (refusals.some(({ last_seen }) => Date.parse(last_seen) >= acceptedMs))
    return <State mood="bad">refused</State>;
  return events_per_second > 0 ? <State mood="good">sending</State> : <State mood="">idle</State>;
}

const COLUMNS: Column<ShipperTraffic>[] = [
  { name: "Shipper", cell: (shipper) => <Sender {...shipper} /> },
  {
    name: "State",
    cell: (shipper) => (
      <Noted note={shipper.warning && <Prose text={sentence(shipper.warning)} />}>
        <Activity {...shipper} />
      </Noted>
    ),
  },
  { name: "Key", cell: ({ key }) => key ?? "–" },
  { name: "Indexes", cell: ({ indexes }) => <Tags names={indexes} /> },
  { name: "Events", isNumber: true, cell: ({ events }) => rounded(events) },
  { name: "Per second", isNumber: true, cell: (shipper) => rounded(shipper.events_per_second) },
  { name: "Last seen", cell: ({ last_seen }) => <When time={last_seen} /> },
];

export function Shippers() {
  const load = useWatched(loadShippers);
  const { scope, evicted = 0 } = load.meta.value as { scope?: string; evicted?: number };
  const shippers = load.data.value?.shippers;
  const refusals = shippers?.flatMap((shipper) =>
    shipper.refusals.map((refusal) => ({ ...refusal, shipper })),
  );
  return (
    <>
      <LoadState load={load} />
      <Notes
        mood=""
        texts={[
          scope === "own" &&
            "You see only your own traffic. Unrestricted administrators see all shippers",
          evicted > 0 &&
            `The server's list is full, so it has forgotten ${counted(evicted, "shipper")}`,
        ]}
      />
      {shippers && shippers.length > 0 && (
        <Facts
          large
          of={{
            Shippers: rounded(shippers.length),
            "Events/s": rounded(shippers.reduce((sum, each) => sum + each.events_per_second, 0)),
            "With refusals": rounded(shippers.filter((each) => each.refusals.length > 0).length),
          }}
        />
      )}
      <Listing
        title="Refusals"
        rows={refusals}
        keyOf={({ shipper, cause }) => idOf(shipper) + cause}
        columns={[
          {
            name: "Cause and remedy",
            cell: ({ message, remedy }) => (
              <Noted note={<Prose text={sentence(remedy)} />}>
                <Prose text={sentence(message)} />
              </Noted>
            ),
          },
          { name: "Shipper", cell: ({ shipper }) => <Sender {...shipper} /> },
          {
            name: "Outcome",
            cell: ({ retryable }) =>
              retryable ? (
                <State mood="wary">can retry</State>
              ) : (
                <State mood="bad">not stored</State>
              ),
          },
          {
            name: "Refused",
            isNumber: true,
            cell: ({ events, count }) =>
              events > 0 ? counted(events, "event") : counted(count, "request"),
          },
          { name: "Last", cell: ({ last_seen }) => <When time={last_seen} /> },
        ]}
      />
      <Listing
        title="All shippers"
        rows={shippers}
        keyOf={idOf}
        columns={COLUMNS}
        empty={
          <>
            No shipper has been seen lately.{" "}
            <Link class="link" to={{ ...sectionAt(""), page: "add-data" }}>
              Add data
            </Link>
          </>
        }
      />
    </>
  );
}
