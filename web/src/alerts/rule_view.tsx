// One rule: what is firing, how it is defined, and what has happened.
import { useState } from "preact/hooks";
import { deleteGroup, type Labels, loadGroup, type Rule, saveGroup } from "../api/alerts";
import { Button, Confirm } from "../editing/controls";
import { Link, pageAt, searchFor } from "../editing/link";
import { counted } from "../format/number";
import { go } from "../state/place";
import { say, sentence } from "../ui/toast";
import { History } from "./history";
import { LabelList, Rows, State, scheduleOf, When } from "./parts";
import { outlineOf, withRules } from "./rule_text";
import { SilenceDialog, SilenceList } from "./silences";
import { canEdit, placeOf, reload, silencesOf } from "./state";

async function remove(rule: Rule) {
  const { text, revision } = (await loadGroup(rule)).data;
  const { rules } = outlineOf(text);
  if (rules.every((name) => name === rule.name)) await deleteGroup(rule, revision);
  else await saveGroup(rule, { text: withRules(text, (i) => rules[i] !== rule.name), revision });
  go(pageAt("alerts"));
  await reload();
  say(`Deleted ${rule.name}.`);
}

function ActiveAlerts({ rule, onSilence }: { rule: Rule; onSilence: (labels: Labels) => void }) {
  if (rule.alerts.length === 0) return null;
  return (
    <section aria-label="Active alerts">
      <h2>Active alerts</h2>
      <Rows class="alert-rows" head={["State", "Alert", "Value", "Since", "Actions"]}>
        {rule.alerts.map(({ labels, annotations, search, ...alert }) => (
          <tr key={JSON.stringify(labels)}>
            <td class="tight">
              <State state={alert.state} />
            </td>
            <td class="whole">
              {annotations.summary && <div>{annotations.summary}</div>}
              <LabelList labels={labels} /> {alert.silenced && <span class="badge">Silenced</span>}
            </td>
            <td class="tight" data-label="Value">
              {alert.value}
            </td>
            <td class="tight soft" data-label="Since">
              <When time={alert.since} />
            </td>
            <td class="tight">
              <span class="row-actions">
                {search && (
                  <Link
                    class="link"
                    to={searchFor({
                      q: search.query,
                      dialect: search.dialect ?? "",
                      from: search.from,
                      to: search.to,
                    })}
                  >
                    View events
                  </Link>
                )}
                {canEdit() && !alert.silenced && (
                  <button type="button" class="link" onClick={() => onSilence(labels)}>
                    Silence
                  </button>
                )}
              </span>
            </td>
          </tr>
        ))}
      </Rows>
    </section>
  );
}

function Definition({ rule }: { rule: Rule }) {
  const facts = {
    Schedule: scheduleOf(rule),
    "Fires after": rule.type === "window" && rule.for !== "0s" && rule.for,
    "Grouped by": rule.by.join(", "),
    "Writes to": rule.write_to,
    Notifies: rule.notify.join(", ") || "Nobody",
    "Repeats every": !rule.write_to && rule.repeat,
    Labels: Object.keys(rule.labels).length > 0 && <LabelList labels={rule.labels} />,
    Group: rule.group !== rule.name && rule.group,
    Audience: rule.audience,
    "Last checked": <When time={rule.last_evaluation} />,
    "Last fired": !rule.write_to && <When time={rule.last_fired} />,
    "Waiting to be sent": rule.queued_messages > 0 && counted(rule.queued_messages, "message"),
    "Too late to check": rule.late_events > 0 && counted(rule.late_events, "event"),
  };
  return (
    <section aria-label="Definition">
      <h2>Definition</h2>
      <pre class="code-block">{rule.expr}</pre>
      <dl class="rule-facts">
        {Object.entries(facts).map(
          ([name, value]) =>
            value && (
              <div key={name}>
                <dt>{name}</dt>
                <dd>{value}</dd>
              </div>
            ),
        )}
      </dl>
    </section>
  );
}

export function RuleView({ rule }: { rule: Rule }) {
  const [toSilence, setToSilence] = useState<Labels | null>(null);
  const [isDeleting, setDeleting] = useState(false);
  const muting = silencesOf(rule);
  return (
    <>
      <div class="page-head">
        <Link class="crumb" to={pageAt("alerts")}>
          Alerts
        </Link>
        <h1>{rule.name}</h1>
        <span role="status">
          <State state={rule.state} />
        </span>
        <div class="buttons">
          <Link
            class="button"
            to={searchFor({
              q: rule.expr,
              dialect: rule.dialect ?? "",
              from: `-${rule.window ?? "1h"}`,
            })}
          >
            Run query
          </Link>
          {canEdit() && (
            <>
              <Button onClick={() => setToSilence({})}>Silence rule</Button>
              <Button onClick={() => go(placeOf(rule, "edit"))}>Edit</Button>
              <Button onClick={() => setDeleting(true)}>Delete</Button>
            </>
          )}
        </div>
      </div>
      {rule.error && <p class="banner bad">The last check failed. {sentence(rule.error)}</p>}
      {rule.delivery_error && (
        <p class="banner bad">
          {!rule.write_to && "A notification was not delivered. "}
          {sentence(rule.delivery_error)}
        </p>
      )}
      <ActiveAlerts rule={rule} onSilence={setToSilence} />
      {muting.length > 0 && (
        <section aria-label="Silences">
          <h2>Silences</h2>
          <SilenceList silences={muting} />
        </section>
      )}
      <Definition rule={rule} />
      <History rule={rule} />
      {toSilence && (
        <SilenceDialog rule={rule} labels={toSilence} onClose={() => setToSilence(null)} />
      )}
      {isDeleting && (
        <Confirm
          title={`Delete ${rule.name}?`}
          verb="Delete rule"
          onConfirm={() => remove(rule)}
          onClose={() => setDeleting(false)}
        >
          <pre class="code-block">{rule.expr}</pre>
          <p>
            {rule.write_to
              ? "Its metric will get no more samples."
              : "Nobody will be notified about this query any more."}
            {rule.alerts.length > 0 && ` It has ${counted(rule.alerts.length, "active alert")}.`}
            {rule.from_apply &&
              " The next lynxdb apply restores it, unless you also remove it from its file."}
          </p>
        </Confirm>
      )}
    </>
  );
}
