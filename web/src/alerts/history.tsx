// State changes and deliveries, newest first.
import { useEffect, useMemo, useState } from "preact/hooks";
import { type HistoryEntry, loadHistory, type Rule } from "../api/alerts";
import { Button } from "../editing/controls";
import { Link } from "../editing/link";
import { rounded } from "../format/number";
import { Load, poll } from "../state/load";
import { LastKnown } from "../ui/last_known";
import { LabelList, Rows, State, When } from "./parts";
import { overview, POLL_MS, placeOf } from "./state";

const DAYS = 30;
const FIRST_ENTRIES = 50;
const ENTRIES_MAX = 1000;

function RuleName({ entry }: { entry: HistoryEntry }) {
  const rule = overview.data.value?.rules.find(
    ({ group, name }) => group === entry.group && name === entry.rule,
  );
  return rule ? (
    <Link class="link" to={placeOf(rule)}>
      {entry.rule}
    </Link>
  ) : (
    entry.rule
  );
}

const detailsOf = ({ event, value, receiver, detail }: HistoryEntry) =>
  [
    value && `${event === "matched" ? "count" : "value"} ${value}`,
    receiver && `to ${receiver}`,
    detail,
  ]
    .filter(Boolean)
    .join(", ");

export function History({ rule }: { rule?: Rule }) {
  const [limit, setLimit] = useState(FIRST_ENTRIES);
  const load = useMemo(() => new Load<{ history: HistoryEntry[] }>(), []);
  useEffect(() => {
    const { name, group, audience } = rule ?? {};
    const wanted = { rule: name, group, audience, from: `-${DAYS}d`, limit };
    return poll(
      load,
      (signal) => loadHistory(wanted, signal),
      () => POLL_MS * (limit > FIRST_ENTRIES ? 10 : 2),
    );
  }, [limit]);
  const entries = load.data.value?.history;
  return (
    <section aria-label="History">
      {rule && <h2>History</h2>}
      <LastKnown of={[load]} />
      {entries?.length === 0 && <p class="faint">Nothing has happened in the last {DAYS} days.</p>}
      {entries && entries.length > 0 && (
        <Rows class="history-rows" head={["Time", "Event", ...(rule ? [] : ["Rule"]), "Details"]}>
          {entries.map((entry, i) => (
            <tr key={i}>
              <td class="tight">
                <When time={entry.time} />
              </td>
              <td class="tight">
                <State state={entry.event} />
              </td>
              {!rule && (
                <td class="rule-name">
                  <RuleName entry={entry} />
                </td>
              )}
              <td class="whole">
                <LabelList labels={entry.labels} /> <span class="soft">{detailsOf(entry)}</span>
              </td>
            </tr>
          ))}
        </Rows>
      )}
      {entries?.length === FIRST_ENTRIES && limit === FIRST_ENTRIES && (
        <Button onClick={() => setLimit(ENTRIES_MAX)}>Show more</Button>
      )}
      {entries?.length === ENTRIES_MAX && (
        <p class="faint">Showing the newest {rounded(ENTRIES_MAX)} entries.</p>
      )}
    </section>
  );
}
