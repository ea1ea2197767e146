// What changed: the onset and its leads, or all fields of a selection against the other events.
import { rowsOf } from "../../api/search";
import { Failure } from "../../ui/failure";
import { addStyles } from "../../ui/on_demand";
import { useTabQuery } from "../tab_query";
import css from "./changes.css" with { type: "text" };
import { comparison } from "./comparison";
import { GroupCard } from "./group_card";
import { LeadsCards, useFindings } from "./leads_card";
import { Onset } from "./onset";
import { groupsOf } from "./ranking";
import { ShiftCard, useShifts } from "./shifts";
import { Sides } from "./sides";

addStyles(css);

const ROWS = 200;
const GROUPS_SHOWN = 24;
/** A number that moved is more often a symptom than a cause. */
const CARDS_BEFORE_SHIFTS = 6;

const NO_EVENTS = "There are no events in this selection.";
const NOTHING_IN_TIME = "Nothing stands out. Try another time range, or widen the search.";
const NOTHING_IN_ERRORS =
  "Nothing stands out. The search must match both errors and other events: widen it, or drag over the histogram.";

export function Changes() {
  const { isAutomatic, news } = comparison.value;
  return isAutomatic && news ? <Onset {...news} /> : <Differences />;
}

function Differences() {
  const sides = comparison.value;
  const { events, condition, news, baseline, threshold } = sides;
  const isOfErrors = !baseline && !threshold;
  const { findings, load: leadsLoad } = useFindings(news);
  const { shifts, sizes, load: shiftsLoad } = useShifts(events, condition);
  const load = useTabQuery(
    "changes",
    `spotlight ${condition} rank=true limit=${ROWS}`,
    ROWS,
    events,
  );
  const result = load.data.value;
  const groups = groupsOf(
    result ? rowsOf(result) : [],
    baseline !== undefined,
    shifts.map(({ field }) => field),
  ).slice(0, GROUPS_SHOWN);
  const largest = Math.max(
    ...groups.flatMap(({ values }) => values.flatMap(({ selected, others }) => [selected, others])),
  );
  const cards = groups.map((group, i) => (
    <GroupCard key={`${i} ${group.fields[0]}`} {...group} largest={largest} />
  ));
  cards.splice(
    CARDS_BEFORE_SHIFTS,
    0,
    ...shifts
      .filter(({ field }) => field !== threshold?.field)
      .map((each) => <ShiftCard key={each.field} {...each} />),
  );
  return (
    <>
      <div class="toolbar">
        <Sides {...sides} sizes={sizes} />
        {leadsLoad.error.value && !load.error.value && (
          <span class="error">
            Leads could not be listed. <Failure of={[leadsLoad]} />
          </span>
        )}
        {shiftsLoad.error.value && !load.error.value && (
          <span class="error">
            Numbers could not be compared. <Failure of={[shiftsLoad]} />
          </span>
        )}
      </div>
      {cards.length + findings.leads.length > 0 ? (
        <section
          class={`scroll differences ${load.busy.value ? "stale" : ""}`}
          aria-label="Differences"
        >
          {news && findings.leads.length > 0 && (
            <LeadsCards {...findings} base={news.base} otherwise="Changes in the selection" />
          )}
          {cards}
        </section>
      ) : (
        <p class="placeholder">
          {load.busy.value
            ? "Comparing…"
            : result &&
              (isOfErrors
                ? NOTHING_IN_ERRORS
                : sizes?.selected === 0
                  ? NO_EVENTS
                  : NOTHING_IN_TIME)}
        </p>
      )}
    </>
  );
}
