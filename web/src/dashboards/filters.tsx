// The drop-downs and inputs that narrow all panels.

import { useState } from "preact/hooks";
import {
  type Dashboard,
  runBatch,
  type Scalar,
  type Scope,
  type Spec,
  type Variable,
} from "../api/dashboards";
import { ApiError } from "../api/http";
import { isSpelled, numberOf, textOf, type Value } from "../api/values";
import { rounded } from "../format/number";
import { LOGQL } from "../spl/logql";
import { quoteField } from "../spl/quote";
import { useLoad } from "../state/load";
import { go, place } from "../state/place";
import { Failure } from "../ui/failure";
import { Icon } from "../ui/icon";
import { Menu } from "../ui/menu";
import { encodeValue, typedLike, withValues } from "./scope";

const VALUES_MAX = 200;

type Choice = Scalar | null;

const nameOf = (value: Choice) =>
  value === null ? "(missing)" : value === "" ? "(empty)" : String(value);

const choiceOf = (value: Value = null): Choice =>
  Array.isArray(value) || isSpelled(value) ? textOf(value) : value;

/** Narrowed by the other filters, but not by the field's own. */
async function loadValues(field: string, q: string, scope: Scope, signal: AbortSignal) {
  // The query for the values is SPL2, whatever the panels use.
  const dialect = scope.dialect === LOGQL ? undefined : scope.dialect;
  const others = { ...scope, dialect, filters: { ...scope.filters, [field]: [] } };
  const data = new Map<Choice, number | null>();
  for await (const line of runBatch([{ q, limit: VALUES_MAX }], others, signal)) {
    if (!("id" in line)) continue;
    if (line.error) throw new ApiError(400, line.error);
    if (line.data && line.data.type !== "events")
      for (const [value, count] of line.data.rows) data.set(choiceOf(value), numberOf(count));
  }
  return { data, meta: {}, bytes: 0 };
}

interface FilterProps {
  field: string;
  query: string;
  scope: Scope;
}

const chosenOf = ({ field, scope }: FilterProps) =>
  (Object.hasOwn(scope.filters, field) && scope.filters[field]) || [];

function Values(props: FilterProps) {
  const { field, query, scope } = props;
  const [words, setWords] = useState("");
  const load = useLoad<Map<Choice, number | null>>(
    ({ signal }) => loadValues(field, query, scope, signal),
    [],
  );
  const counts = load.data.value;
  const chosen = chosenOf(props);
  const [chosenBefore] = useState(chosen);
  const choose = (values: Choice[]) =>
    go({ filters: withValues(place.peek().filters, field, values) });
  const known = [...new Set([...(counts?.keys() ?? []), ...chosenBefore, ...chosen])];
  const listed = known.filter((value) => nameOf(value).toLowerCase().includes(words.toLowerCase()));
  // A rare value is not among the most frequent, but can be typed.
  if (words && !known.some((value) => String(value) === words)) listed.push(words);
  return (
    <div class="filter-values">
      <input
        type="search"
        aria-label={`Find a value of ${field}`}
        placeholder="Find or type a value"
        value={words}
        onInput={({ currentTarget }) => setWords(currentTarget.value)}
      />
      <label class="check-row">
        <input type="checkbox" checked={chosen.length === 0} onChange={() => choose([])} />
        All
      </label>
      {listed.map((value) => {
        const isChosen = chosen.includes(value);
        const count = counts?.get(value);
        return (
          <label key={encodeValue(value)} class="check-row">
            <input
              type="checkbox"
              checked={isChosen}
              onChange={() =>
                choose(isChosen ? chosen.filter((each) => each !== value) : [...chosen, value])
              }
            />
            <span class="clip">{nameOf(value)}</span>
            {count != null && <span class="faint number">{rounded(count)}</span>}
          </label>
        );
      })}
      {load.busy.value && <p class="faint">Loading…</p>}
      {counts?.size === VALUES_MAX && (
        <p class="faint">These are the {VALUES_MAX} most frequent values.</p>
      )}
      {counts?.size === 1 && counts.has(null) && (
        <p class="faint">
          No event in this range has {field}. A filter sees stored fields and those that a panel's
          lookup adds. For a computed field, use a variable.
        </p>
      )}
      <Failure of={[load]} />
    </div>
  );
}

function Filter(props: FilterProps) {
  const chosen = chosenOf(props);
  const label = (
    <>
      <span class="faint">{props.field}</span>{" "}
      <span class="clip">{chosen.map(nameOf).join(", ") || "All"}</span>
      <Icon name="down" />
    </>
  );
  return (
    <Menu
      class={`button filter ${chosen.length ? "on" : ""}`}
      name={`Filter by ${props.field}`}
      label={label}
    >
      {() => <Values {...props} />}
    </Menu>
  );
}

function VariableInput({
  name,
  variable,
  value,
}: {
  name: string;
  variable: Variable;
  value: Scalar;
}) {
  const choose = (next: Scalar) =>
    go({
      variables: withValues(place.peek().variables, name, next === variable.default ? [] : [next]),
    });
  const label = variable.label || name;
  const values = variable.values?.length ? [...new Set([...variable.values, value])] : undefined;
  return (
    <span class={`button filter variable ${value === variable.default ? "" : "on"}`}>
      <span class="faint" aria-hidden="true">
        {label}
      </span>
      {values ? (
        <select
          aria-label={label}
          onChange={({ currentTarget }) => choose(values[currentTarget.selectedIndex] ?? value)}
        >
          {values.map((each) => (
            <option key={encodeValue(each)} selected={each === value}>
              {String(each)}
            </option>
          ))}
        </select>
      ) : (
        <TypedValue
          label={label}
          value={String(value)}
          onEnter={(text) => choose(typedLike(variable, text))}
        />
      )}
    </span>
  );
}

/** Keeps what is being typed through a refresh. */
function TypedValue({
  label,
  value,
  onEnter,
}: {
  label: string;
  value: string;
  onEnter: (text: string) => void;
}) {
  const [typed, setTyped] = useState<string | null>(null);
  return (
    <input
      aria-label={label}
      size={Math.max(4, Math.min(24, (typed ?? value).length))}
      value={typed ?? value}
      onInput={({ currentTarget }) => setTyped(currentTarget.value)}
      onChange={({ currentTarget }) => {
        onEnter(currentTarget.value);
        setTyped(null);
      }}
    />
  );
}

export function Filters({
  dashboard,
  spec,
  scope,
}: {
  dashboard: Dashboard;
  spec: Spec;
  scope: Scope;
}) {
  const queries = new Map(Object.entries(dashboard.filter_queries));
  // A filter of an unsaved draft has no query from the server yet.
  const queryOf = (field: string) =>
    queries.get(field) ?? `FROM * | top ${VALUES_MAX} ${quoteField(field)}`;
  const { filters, variables } = place.value;
  return (
    <>
      {spec.filters.map((field) => (
        <Filter key={field} field={field} query={queryOf(field)} scope={scope} />
      ))}
      {Object.entries(spec.variables).map(([name, variable]) => (
        <VariableInput
          key={name}
          name={name}
          variable={variable}
          value={scope.variables[name] ?? ""}
        />
      ))}
      {filters.length + variables.length > 0 && (
        <button type="button" class="quiet" onClick={() => go({ filters: [], variables: [] })}>
          Clear filters
        </button>
      )}
    </>
  );
}
