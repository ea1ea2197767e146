// What the help dialog says.
import { SEARCH_KEYS } from "../search/keys";
import { Reference } from "./reference";
import { usesLetters } from "./shortcuts";

const EDITOR_KEYS = [
  ["Enter", "Run"],
  ["Shift Enter", "New line"],
  ["Tab", "Autocomplete"],
  ["↑ ↓", "Query history"],
];
const EXAMPLES = [
  ['timeout "connection refused"', "Words and phrases"],
  ["host=web-* status>=500 NOT path=/health", "Fields"],
  ["_level>=warn | stats count by host", "Count"],
  ["| timechart p95(ms) by service", "Chart"],
  ['| rex "user (?<name>\\w+)" | top name', "Extract a field"],
];

function Keys({ title, keys, as: Tag }: { title: string; keys: string[][]; as: "kbd" | "code" }) {
  return (
    <>
      <h3>{title}</h3>
      <dl class="keys">
        {keys.map(([key, does]) => (
          <div key={key}>
            <dt>
              <Tag>{key}</Tag>
            </dt>
            <dd>{does}</dd>
          </div>
        ))}
      </dl>
    </>
  );
}

export function HelpText() {
  const toggleLetters = () => {
    usesLetters.value = !usesLetters.value;
  };
  return (
    <>
      <Keys
        title="On the page"
        as="kbd"
        keys={[
          ...Object.entries(SEARCH_KEYS).map(([key, { does }]) => [key, does]),
          ["?", "This help"],
        ]}
      />
      <Keys title="In the query" as="kbd" keys={EDITOR_KEYS} />
      <Keys title="Queries" as="code" keys={EXAMPLES} />
      <Reference />
      <label>
        <input type="checkbox" checked={usesLetters.value} onChange={toggleLetters} /> Enable
        single-key shortcuts
      </label>
    </>
  );
}
