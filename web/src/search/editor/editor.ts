// The line to type in.

import {
  acceptCompletion,
  autocompletion,
  closeCompletion,
  currentCompletions,
  moveCompletionSelection,
  selectedCompletion,
} from "@codemirror/autocomplete";
import { history, historyKeymap, insertNewline, standardKeymap } from "@codemirror/commands";
import { Compartment } from "@codemirror/state";
import { type Command, EditorView, keymap, placeholder } from "@codemirror/view";
import { text as asked, draft, pastQueries } from "../question";
import { complete } from "./completion";
import { colours, highlighting, markFault } from "./highlight";

const language = new Compartment();
const languageOf = (isLogql: boolean) => [
  colours(isLogql),
  placeholder(isLogql ? '{app="web"} |= "error"' : "Words, field=value, | stats count by host"),
];

function setText(view: EditorView, text: string) {
  if (view.state.doc.toString() === text) return;
  const changes = { from: 0, to: view.state.doc.length, insert: text };
  view.dispatch({ changes, selection: { anchor: view.state.toText(text).length } });
}

/** Up and Down at the edge of the text walk through earlier queries, as in a shell. */
function historyKeys() {
  let queries: string[] = [];
  let at = 0;
  const walk =
    (step: number): Command =>
    (view) => {
      const { doc, selection } = view.state;
      const text = doc.toString();
      const isWalking = queries[at] === text && at > 0;
      if (!isWalking && doc.lineAt(selection.main.head).number !== (step > 0 ? 1 : doc.lines))
        return false;
      if (!isWalking) {
        queries = [text, ...pastQueries.peek().filter((each) => each !== text.trim())];
        at = 0;
      }
      const next = queries[at + step];
      if (next === undefined) return false;
      at += step;
      setText(view, next);
      return true;
    };
  return [
    { key: "ArrowUp", run: walk(1) },
    { key: "ArrowDown", run: walk(-1) },
  ];
}

const takeCompletion: Command = (view) => {
  if (currentCompletions(view.state).length === 0) return false;
  if (!selectedCompletion(view.state)) moveCompletionSelection(true)(view);
  return acceptCompletion(view);
};

function createView(host: HTMLElement, onRun: (text: string) => void): EditorView {
  // In a shadow root CodeMirror needs no <style>, which the content security policy forbids.
  const root = host.attachShadow({ mode: "open" });
  const run: Command = (view) => {
    closeCompletion(view);
    onRun(view.state.doc.toString());
    return true;
  };
  const leave: Command = (view) => {
    view.contentDOM.blur();
    return true;
  };
  return new EditorView({
    parent: root,
    root,
    extensions: [
      language.of(languageOf(false)),
      highlighting,
      history(),
      EditorView.lineWrapping,
      EditorView.updateListener.of(({ docChanged, state }) => {
        if (!docChanged) return;
        const typed = state.doc.toString();
        draft.value = typed === asked.peek() ? null : typed;
      }),
      EditorView.contentAttributes.of({ "aria-label": "Query", tabindex: "0" }),
      autocompletion({
        override: [complete],
        icons: false,
        // Enter runs the query unless a completion was chosen.
        selectOnOpen: false,
        interactionDelay: 0,
        activateOnCompletion: ({ type }) => type === "comparison",
      }),
      keymap.of([
        { key: "Enter", run, shift: insertNewline },
        { key: "Mod-Enter", run },
        { key: "Tab", run: takeCompletion },
        { key: "Escape", run: leave },
        ...historyKeys(),
        ...standardKeymap,
        ...historyKeymap,
      ]),
    ],
  });
}

export interface Editor {
  text(): string;
  show(text: string): void;
  underline(fault: { from: number; to: number } | null): void;
  setLogql(isLogql: boolean): void;
  focus(): void;
  destroy(): void;
}

export function createEditor(host: HTMLElement, onRun: (text: string) => void): Editor {
  const view = createView(host, onRun);
  return {
    text: () => view.state.doc.toString(),
    show: (text) => setText(view, text),
    underline: (fault) => view.dispatch({ effects: markFault.of(fault) }),
    setLogql: (isLogql) => view.dispatch({ effects: language.reconfigure(languageOf(isLogql)) }),
    focus: () => view.focus(),
    destroy: () => view.destroy(),
  };
}
