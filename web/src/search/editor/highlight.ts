// How the query looks: its colours, and the place of an error.

import { StateEffect, StateField } from "@codemirror/state";
import { Decoration, type DecorationSet, EditorView } from "@codemirror/view";
import { tokenize } from "../../spl/lexer";
import { tokenizeLogql } from "../../spl/logql";

export const colours = (isLogql: boolean) =>
  EditorView.decorations.compute(["doc"], ({ doc }) =>
    Decoration.set(
      (isLogql ? tokenizeLogql : tokenize)(doc.toString()).map(({ kind, from, to }) =>
        Decoration.mark({ class: kind }).range(from, to),
      ),
    ),
  );

export const markFault = StateEffect.define<{ from: number; to: number } | null>();

const fault = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(marks, { effects, docChanged }) {
    const effect = effects.find((each) => each.is(markFault));
    if (effect?.value)
      return Decoration.set(
        Decoration.mark({ class: "fault" }).range(effect.value.from, effect.value.to),
      );
    return effect || docChanged ? Decoration.none : marks;
  },
  provide: (field) => EditorView.decorations.from(field),
});

const look = EditorView.theme({
  "&": { fontSize: "13px" },
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": { fontFamily: "var(--mono)", lineHeight: "20px", maxHeight: "30vh" },
  ".cm-content": { padding: "7px 0", caretColor: "var(--text)" },
  ".cm-line": { padding: "0 4px 0 12px" },
  ".cm-placeholder": {
    color: "var(--faint)",
    maxWidth: "calc(100vw - 90px)",
    overflow: "clip",
    textOverflow: "ellipsis",
    whiteSpace: "pre",
  },
  ".command, .keyword": { color: "var(--command)" },
  ".field": { color: "var(--field)" },
  ".string": { color: "var(--string)" },
  ".number, .function": { color: "var(--number)" },
  ".comment, .punctuation": { color: "var(--faint)" },
  ".fault": { textDecoration: "underline wavy var(--error)", textUnderlineOffset: "3px" },
  ".cm-tooltip": {
    background: "var(--bg)",
    border: "1px solid var(--line)",
    borderRadius: "7px",
    boxShadow: "var(--shadow)",
    overflow: "hidden",
  },
  ".cm-tooltip.cm-tooltip-autocomplete > ul": { fontFamily: "var(--mono)", maxHeight: "260px" },
  ".cm-tooltip.cm-tooltip-autocomplete > ul > li": { padding: "4px 10px", display: "flex" },
  ".cm-tooltip-autocomplete ul li[aria-selected]": {
    background: "var(--chosen)",
    color: "inherit",
  },
  ".cm-completionMatchedText": { textDecoration: "none", color: "var(--accent)" },
  ".cm-completionDetail": {
    marginLeft: "auto",
    paddingLeft: "24px",
    font: "12px var(--sans)",
    color: "var(--faint)",
  },
});

export const highlighting = [fault, look];
