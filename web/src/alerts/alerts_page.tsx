import { useEffect } from "preact/hooks";
import type { Overview } from "../api/alerts";
import { Fault } from "../editing/controls";
import { Link, pageAt } from "../editing/link";
import { Page } from "../editing/page";
import { scopedQuery } from "../spl/index_scope";
import { LOGQL } from "../spl/logql";
import { part, place } from "../state/place";
import { LastKnown } from "../ui/last_known";
import { addStyles } from "../ui/on_demand";
import { describe, sentence } from "../ui/toast";
import css from "./alerts.css" with { type: "text" };
import { conditionForSearch } from "./condition";
import { History } from "./history";
import { Receivers } from "./receivers";
import { EditRule, NewRule } from "./rule_editor";
import { RuleList } from "./rule_list";
import { RuleView } from "./rule_view";
import { SilenceList } from "./silences";
import { keyOf, overview, silences, watchAlerts } from "./state";
import { BLANK_RULE, TEMPLATES } from "./templates";

addStyles(css);

const opened = part("name");
const view = part("view");
const PROBLEMS_SHOWN = 5;

function Silences() {
  const all = silences.data.value?.silences;
  if (!all) return <Fault>{silences.error.value && describe(silences.error.value)}</Fault>;
  if (all.length > 0) return <SilenceList silences={all} />;
  return (
    <div class="placeholder">
      <h2>Nothing is silenced</h2>
      <p>Open a rule to mute it, or one of its alerts, for a while.</p>
    </div>
  );
}

function Lists({ rules, problems, can_edit }: Overview) {
  const silenced = silences.data.value?.silences.length;
  const tabs = {
    "": "Rules",
    history: "History",
    silences: `Silences${silenced ? ` (${silenced})` : ""}`,
    receivers: "Receivers",
  };
  return (
    <>
      <div class="page-head">
        <h1>Alerts</h1>
        <nav class="segments" aria-label="Alert views">
          {Object.entries(tabs).map(([each, label]) => (
            <Link
              key={each}
              class="quiet"
              to={pageAt("alerts", { view: each })}
              isCurrent={each === view.value}
            >
              {label}
            </Link>
          ))}
        </nav>
        <div class="buttons">
          {can_edit ? (
            <Link class="button primary" to={pageAt("alerts", { view: "new" })}>
              New rule
            </Link>
          ) : (
            <span class="faint">Read-only: changes need the scope alerts or admin.</span>
          )}
        </div>
      </div>
      {problems.length > 0 && (
        <div class="banner wary">
          {problems.slice(0, PROBLEMS_SHOWN).map((problem) => (
            <p key={problem}>{sentence(problem)}</p>
          ))}
          {problems.length > PROBLEMS_SHOWN && <p>And {problems.length - PROBLEMS_SHOWN} more.</p>}
        </div>
      )}
      {view.value === "history" ? (
        <History />
      ) : view.value === "silences" ? (
        <Silences />
      ) : view.value === "receivers" ? (
        <Receivers />
      ) : (
        <RuleList rules={rules} />
      )}
    </>
  );
}

function Content({ data }: { data: Overview }) {
  if (view.value === "new-from-search" && place.peek().dialect !== LOGQL) {
    const { q: typed, in: scope, dialect } = place.peek();
    const q = scopedQuery({ q: typed.trim() || "*", in: scope, dialect });
    const form = { ...BLANK_RULE, ...conditionForSearch(q), dialect };
    return <NewRule id={`search ${dialect} ${q}`} form={form} />;
  }
  if (view.value.startsWith("new")) {
    const template = TEMPLATES.find((each) => each.view === view.value);
    const form = { ...BLANK_RULE, ...template?.rule };
    return <NewRule id={view.value} form={form} />;
  }
  if (!opened.value) return <Lists {...data} />;
  const rule = data.rules.find((each) => keyOf(each) === opened.value);
  const missing = (
    <div class="placeholder">
      <h2>There is no rule named {opened.value}</h2>
      <Link class="link" to={pageAt("alerts")}>
        Show all rules
      </Link>
    </div>
  );
  if (view.value === "edit")
    return <EditRule name={opened.value} rule={rule} otherwise={missing} />;
  return rule ? <RuleView rule={rule} /> : missing;
}

export function AlertsPage() {
  useEffect(watchAlerts, []);
  const data = overview.data.value;
  return (
    <Page
      key={`${opened.value} ${view.value.startsWith("new") || view.value === "edit"}`}
      class="alerts"
    >
      <LastKnown of={[overview, silences]} />
      {data && <Content data={data} />}
    </Page>
  );
}
