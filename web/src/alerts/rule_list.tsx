// All rules, those that need attention first.
import { useState } from "preact/hooks";
import type { Rule } from "../api/alerts";
import { Button } from "../editing/controls";
import { Link, pageAt } from "../editing/link";
import { counted, rounded } from "../format/number";
import { sentence } from "../ui/toast";
import { Rows, State, scheduleOf, stateName, When } from "./parts";
import { canEdit, isPlanned, keyOf, placeOf, silencesOf } from "./state";
import { TEMPLATES } from "./templates";

const STATES = ["firing", "error", "pending", "ok"];
const PAGE_ROWS = 100;

function Remark({ rule }: { rule: Rule }) {
  const fault = rule.error ?? rule.delivery_error;
  if (fault) return <span class="clip error">{sentence(fault)}</span>;
  const [first, ...others] = rule.alerts;
  if (!first?.annotations.summary) return <span class="clip mono faint">{rule.expr}</span>;
  return (
    <span class="clip soft">
      {first.annotations.summary}
      {others.length > 0 && <span class="faint"> and {rounded(others.length)} more</span>}
    </span>
  );
}

function Row({ rule }: { rule: Rule }) {
  const muting = silencesOf(rule).filter((silence) => !isPlanned(silence));
  const isMuted =
    muting.some(({ labels }) => Object.keys(labels).length === 0) ||
    (rule.alerts.length > 0 && rule.alerts.every(({ silenced }) => silenced));
  return (
    <tr>
      <td class="tight">
        <State state={rule.state} />
      </td>
      <td class="whole">
        <div class="rule-cell">
          <span class="rule-title">
            <Link to={placeOf(rule)}>{rule.name}</Link>
            {rule.group !== rule.name && <span class="faint">{rule.group}</span>}
            {rule.audience && <span class="badge">{rule.audience}</span>}
            {rule.labels.severity && <span class="badge">{rule.labels.severity}</span>}
            {rule.alerts.length > 1 && (
              <span class="badge">{counted(rule.alerts.length, "alert")}</span>
            )}
            {muting.length > 0 && (
              <span class="badge">{isMuted ? "Silenced" : "Partly silenced"}</span>
            )}
          </span>
          <Remark rule={rule} />
        </div>
      </td>
      <td class="tight soft optional">{scheduleOf(rule)}</td>
      <td class="tight soft optional">
        {rule.notify.join(", ") || <span class="faint">Nobody</span>}
      </td>
      <td class="tight soft" data-label="Last fired">
        <When time={rule.last_fired} />
      </td>
    </tr>
  );
}

const Templates = () => (
  <section>
    <h2>Start from a template</h2>
    <div class="link-cards">
      {TEMPLATES.map(({ view, title, about }) => (
        <Link key={view} to={pageAt("alerts", { view })}>
          <b>{title}</b>
          <span>{about}</span>
        </Link>
      ))}
    </div>
  </section>
);

function Rules({ rules }: { rules: Rule[] }) {
  const [state, setState] = useState("");
  const [words, setWords] = useState("");
  const [limit, setLimit] = useState(PAGE_ROWS);
  const wanted = words.trim().toLowerCase();
  const shown = rules
    .filter((rule) => !state || rule.state === state)
    .filter((rule) => `${keyOf(rule)} ${rule.expr}`.toLowerCase().includes(wanted))
    .sort((a, b) => STATES.indexOf(a.state) - STATES.indexOf(b.state));
  return (
    <section aria-label="Rules">
      <div class="rule-filters">
        {["", ...STATES].map((each) => (
          <button
            key={each}
            type="button"
            class="button"
            aria-pressed={each === state}
            onClick={() => setState(each)}
          >
            {each ? stateName(each) : "All"}{" "}
            <span class="faint">
              {rounded(rules.filter((rule) => !each || rule.state === each).length)}
            </span>
          </button>
        ))}
        <input
          type="search"
          aria-label="Find a rule"
          placeholder="Find a rule"
          value={words}
          onInput={({ currentTarget }) => setWords(currentTarget.value)}
        />
      </div>
      <Rows class="rule-rows" head={["State", "Rule", "Schedule", "Notifies", "Last fired"]}>
        {shown.slice(0, limit).map((rule) => (
          <Row key={keyOf(rule)} rule={rule} />
        ))}
      </Rows>
      {shown.length === 0 && <p class="faint">No rules match.</p>}
      {shown.length > limit && (
        <Button onClick={() => setLimit(limit + PAGE_ROWS)}>
          Show more ({rounded(shown.length - limit)} left)
        </Button>
      )}
    </section>
  );
}

export const RuleList = ({ rules }: { rules: Rule[] }) => (
  <>
    {rules.length > 0 ? (
      <Rules rules={rules} />
    ) : (
      <div class="placeholder">
        <h2>No alert rules yet</h2>
        <p>
          Run a search and choose <b>Alert on this</b> to be notified when it finds something.
        </p>
      </div>
    )}
    {canEdit() && <Templates />}
  </>
);
