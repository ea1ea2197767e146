// Single keys, and the page that lists them.
import { signal } from "@preact/signals";
import { SEARCH_KEYS } from "../search/keys";
import { place } from "../state/place";
import { stored } from "../state/stored";
import { Dialog } from "../ui/dialog";
import { onDemand } from "../ui/on_demand";

const Reference = onDemand(async () => (await import("./reference")).Reference);

export const showsHelp = signal(false);
/** Speech input would press them by accident. */
const usesLetters = stored("letters", true);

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

export function onShortcut(event: KeyboardEvent) {
  const target = event.composedPath()[0] as HTMLElement;
  const isTyping = target.isContentEditable || target.matches("input, select, textarea");
  if (isTyping || event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
  // A dialog's keys come here once the control that had the focus is gone.
  if (document.querySelector("dialog[open]")) return;
  if (event.key === "Enter" && target.matches("button, a")) return;
  if (event.key.length === 1 && !usesLetters.peek()) return;
  const key =
    place.peek().page === "search" &&
    Object.hasOwn(SEARCH_KEYS, event.key) &&
    SEARCH_KEYS[event.key];
  if (event.key === "?") showsHelp.value = true;
  else if (key) key.act();
  else return;
  event.preventDefault();
}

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

export function Help() {
  if (!showsHelp.value) return null;
  const close = () => {
    showsHelp.value = false;
  };
  const toggleLetters = () => {
    usesLetters.value = !usesLetters.value;
  };
  return (
    <Dialog title="Shortcuts and help" onClose={close}>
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
    </Dialog>
  );
}
