// What the server says about rules and silences, kept current while the page is open.
import { loadAlerts, loadSilences, type Overview, type Rule, type Silence } from "../api/alerts";
import { now } from "../api/http";
import { pageAt } from "../editing/link";
import { Load, poll } from "../state/load";

export const POLL_MS = 3000;

export const overview = new Load<Overview>();
export const silences = new Load<{ silences: Silence[] }>();

/** Gives the function that ends it. */
export function watchAlerts() {
  const ends = [
    poll(overview, loadAlerts, () => POLL_MS),
    poll(silences, loadSilences, () => POLL_MS),
  ];
  return () => {
    for (const end of ends) end();
  };
}

/** After a change, so that it shows at once. */
export const reload = () =>
  Promise.all([
    overview.start(({ signal }) => loadAlerts(signal)),
    silences.start(({ signal }) => loadSilences(signal)),
  ]);

export const canEdit = () => overview.data.value?.can_edit ?? false;

type RuleAddress = Pick<Rule, "group" | "name" | "audience">;

/** The `name` of the address. */
export const keyOf = ({ group, name, audience }: RuleAddress) =>
  (group === name ? name : `${group}/${name}`) + (audience ? ` (${audience})` : "");

export const placeOf = (rule: RuleAddress, view = "") =>
  pageAt("alerts", { name: keyOf(rule), view });

/** The margin covers the error of the page's clock. */
export const isPlanned = ({ starts_at }: Silence) => Date.parse(starts_at) > now() + 5000;

export function silencesOf(rule: Rule): Silence[] {
  const matches = (pattern: string) => {
    const [first = "", ...rest] = pattern.split("*");
    const last = rest.pop();
    if (last === undefined || !rule.name.startsWith(first)) return pattern === rule.name;
    let at = first.length;
    for (const piece of rest) {
      at = rule.name.indexOf(piece, at);
      if (at < 0) return false;
      at += piece.length;
    }
    return rule.name.slice(at).endsWith(last);
  };
  return (silences.data.value?.silences ?? []).filter(
    (silence) =>
      matches(silence.rule) &&
      (!silence.group || silence.group === rule.group) &&
      (!silence.audience || silence.audience === rule.audience),
  );
}

/** Without those that take only the samples of recording rules. */
export const alertReceivers = () =>
  (overview.data.value?.receivers ?? []).filter(({ type }) => type !== "prometheus");
