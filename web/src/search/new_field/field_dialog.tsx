// Names a value in an event's text, and adds the commands that extract it to the query.
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { cell, numberOf, type Row, textOf } from "../../api/values";
import { withCommand } from "../../spl/pipeline";
import { useLoad } from "../../state/load";
import { ending, useDraft } from "../../state/use_draft";
import { Dialog } from "../../ui/dialog";
import { knownFields } from "../fields/field_data";
import { columns, narrow, text as query } from "../question";
import {
  groupOf,
  isName,
  type Parser,
  parseCommand,
  parserFor,
  rexCommand,
  suggestedName,
  withGroup,
} from "./commands";
import { derivePattern, type Selected, valuesIn } from "./pattern";
import { Preview, type Recipe, tryOnText, usePreview } from "./preview";
import { selectedIn, selectedRange } from "./selection";
import { sourceRow } from "./start";

/** Shown on each side of the value, and sent to the server behind it. */
const AROUND_LENGTH = 2000;

function close() {
  sourceRow.value = null;
}

/** Undefined until the server has said whether a parser gives exactly the selected value. */
function useParser(field: string, selected: Selected, text: string): Parser | null | undefined {
  const parser = useMemo(() => parserFor(selected), []);
  const { data, error } = useLoad<boolean>(async ({ signal }) => {
    if (!parser || parser.key === field) return { data: false, meta: {}, bytes: 0 };
    const commands = parseCommand(field, parser, parser.key);
    const reply = await tryOnText({ field, text, commands, name: parser.key }, signal);
    const wanted = text.slice(selected.start, selected.end);
    const isSame = textOf(reply.data) === wanted || numberOf(reply.data) === Number(wanted);
    return { ...reply, data: isSame };
  }, []);
  if (!parser || error.value || data.value === false) return null;
  return data.value && parser;
}

function Form({ field, selected }: { field: string; selected: Selected }) {
  const { start, end } = selected;
  const text = selected.text.startsWith("{")
    ? selected.text
    : selected.text.slice(0, end + AROUND_LENGTH).replace(/[\ud800-\udbff]$/, "");
  const derived = useMemo(() => derivePattern(selected), []);
  const offered = useParser(field, selected, text);
  const [wantsPattern, setWantsPattern] = useState(false);
  const typed = useDraft<{ pattern: string; name?: string }>(`field ${field} ${derived.pattern}`, {
    pattern: derived.pattern,
  });
  const { pattern, name: typedName } = typed.value;
  const setPattern = (value: string) => typed.change({ pattern: value });
  const setName = (value: string) => typed.change({ name: value });
  const finish = ending(typed, close);
  const parser = wantsPattern ? null : offered;
  const name = typedName ?? parser?.key ?? suggestedName(selected, derived.kind);
  const fault =
    !isName(name) && name !== parser?.key
      ? "A name starts with a letter, and has only A to Z, digits and _."
      : name === field
        ? `Choose another name: ${field} is the field that is read.`
        : !parser && groupOf(pattern) === undefined
          ? `The pattern needs a group for the value: (?<${name}>…).`
          : "";
  const commands = parser
    ? parseCommand(field, parser, name)
    : rexCommand(field, pattern, name, text.slice(start, end));
  const recipe: Recipe = { field, text, commands, name, key: parser?.key };
  const preview = usePreview(fault || parser === undefined ? null : recipe);
  // Enter right after typing waits for the preview, so that no broken command is added.
  const [isAccepted, setAccepted] = useState(false);
  useEffect(() => {
    if (!isAccepted || !preview.isReady) return;
    finish();
    narrow(withCommand(query.peek(), commands), {
      columns: [...new Set([...columns.peek(), name])],
    });
  }, [isAccepted, preview.isReady]);
  const submit = (event: Event) => {
    event.preventDefault();
    setAccepted(true);
  };
  return (
    <form class="form" onSubmit={submit} onInput={() => setAccepted(false)}>
      <div class="abreast">
        <label>
          Name
          <input
            class="mono"
            name="name"
            autocomplete="off"
            spellcheck={false}
            value={name}
            onInput={({ currentTarget }) => setName(currentTarget.value.trim())}
          />
        </label>
        {offered && (
          <label>
            Method
            <select
              value={wantsPattern ? "rex" : "parse"}
              onChange={({ currentTarget }) => setWantsPattern(currentTarget.value === "rex")}
            >
              <option value="parse">
                Parse {offered.format === "json" ? "JSON" : "key=value"}
              </option>
              <option value="rex">Match a pattern</option>
            </select>
          </label>
        )}
      </div>
      {parser === null && (
        <label>
          Pattern
          <input
            class="mono"
            autocomplete="off"
            spellcheck={false}
            value={/^\w*$/.test(name) ? withGroup(pattern, name) : pattern}
            onInput={({ currentTarget: { value } }) => {
              setPattern(value);
              setName(groupOf(value) ?? name);
            }}
          />
        </label>
      )}
      {fault ? (
        <p class="error" role="alert">
          {fault}
        </p>
      ) : (
        <Preview {...preview} field={field} />
      )}
      {knownFields.value.includes(name) && !fault && (
        <p class="caveat">Some events already have {name}. This search will replace its values.</p>
      )}
      {!fault && parser !== undefined && <code class="added faint">| {commands}</code>}
      <div class="buttons">
        <button type="button" class="button" onClick={finish}>
          Cancel
        </button>
        <button type="submit" class="button primary" disabled={Boolean(fault || preview.error)}>
          Add to the query
        </button>
      </div>
    </form>
  );
}

export function FieldDialog(props: { row: Row; field: string; initial?: Selected }) {
  const text = textOf(cell(props.row, props.field));
  const [selected, setSelected] = useState(props.initial);
  const { start = 0, end = 0 } = selected ?? {};
  const keyOf = (each: Selected) => `${each.start}-${each.end}`;
  const found = useMemo(() => valuesIn(text), [text]);
  const isListed = !selected || found.some((each) => keyOf(each) === keyOf(selected));
  const values = isListed ? found : [selected, ...found];
  const body = useRef<HTMLDivElement>(null);
  const focus = (selector: string) => {
    const control = body.current?.querySelector<HTMLInputElement>(selector);
    control?.focus();
    control?.select?.();
    body.current?.querySelector("mark")?.scrollIntoView({ block: "nearest" });
  };
  useEffect(() => focus(selected ? "[name=name]" : "select"), []);
  const reselect = ({ currentTarget }: Event) => {
    const [range, element] = [selectedRange(), currentTarget as Element];
    const next =
      range && element.contains(range.startContainer) && selectedIn(element, range, text);
    if (!next) return;
    getSelection()?.removeAllRanges();
    setSelected(next);
  };
  return (
    <Dialog title={`Make a field from ${props.field}`} onClose={close}>
      <div ref={body} class="form new-field">
        <pre tabIndex={0} onPointerUp={reselect}>
          {text.slice(Math.max(0, start - AROUND_LENGTH), start)}
          {selected && <mark>{text.slice(start, end)}</mark>}
          {text.slice(end, end + AROUND_LENGTH)}
        </pre>
        <label>
          Value
          <select
            value={selected ? keyOf(selected) : ""}
            onChange={({ currentTarget }) =>
              setSelected(values.find((each) => keyOf(each) === currentTarget.value))
            }
          >
            <option value="">Choose one, or select text above</option>
            {values.map((each) => (
              <option key={keyOf(each)} value={keyOf(each)}>
                {text.slice(each.start, each.end).slice(0, 80)}
              </option>
            ))}
          </select>
        </label>
        {selected && <Form key={keyOf(selected)} field={props.field} selected={selected} />}
      </div>
    </Dialog>
  );
}
