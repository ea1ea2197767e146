import type { Completion, CompletionContext, CompletionResult } from "@codemirror/autocomplete";
import { type Language, loadLanguage } from "../../api/search";
import { textOf } from "../../api/values";
import { compact } from "../../format/number";
import { hasTraits } from "../../spl/commands";
import { type Expected, expectedAt } from "../../spl/cursor";
import { isLabel, STAGES, tokenizeLogql } from "../../spl/logql";
import { eventsQuery, madeFields } from "../../spl/pipeline";
import { quoteField, quoteString, quoteValue, unquote } from "../../spl/quote";
import { knownFields, topValues } from "../fields/field_data";
import { isLogql } from "../question";

const NAME = /^[\p{L}\p{N}_.]*$/u;
const FROM = { arguments: "INDEX, ...", summary: "selects the indexes to read" };

let language: Language | undefined;

async function valueOptions(
  expected: Expected & { kind: "value" },
  before: string,
  signal: AbortSignal,
) {
  const typed = unquote(before.slice(expected.from));
  // What stands before narrows the values, unless it is half of something.
  const terms = before.slice(0, expected.fieldFrom);
  const isWhole =
    expected.isSearch &&
    !/\b(OR|NOT|AND|search)\s*$|\(|\bOR\b/.test(terms.slice(terms.lastIndexOf("|") + 1));
  const events = eventsQuery(isWhole ? terms : terms.slice(0, Math.max(0, terms.lastIndexOf("|"))));
  const { data } = await topValues(
    events,
    expected.field,
    { limit: 30, prefix: typed },
    { signal },
  );
  return data.map(({ value, count }): Completion => {
    const label =
      typeof value === "string" && !expected.isSearch ? quoteString(value) : quoteValue(value);
    return { label, displayLabel: textOf(value).slice(0, 80), detail: compact(count) };
  });
}

function nameOptions(
  command: string,
  before: string,
  { functions, aggregates }: Language,
): Completion[] {
  const made = madeFields(before);
  const fields = [
    ...new Set([...made, ...knownFields.peek(), "_error", "_service", "_message"]),
  ].map((name) => ({
    label: quoteField(name),
    apply: quoteField(name) + (command === "search" ? "=" : ""),
    type: command === "search" ? "comparison" : "",
    detail: "field",
    boost: made.includes(name) ? 2 : 1,
  }));
  const calls = (names: string[], detail: string, boost: number) =>
    names.map((label) => ({
      label,
      apply: label === "count" ? label : `${label}(`,
      detail,
      boost,
    }));
  const stage = before.slice(before.lastIndexOf("|") + 1);
  const isFlow = /^(group|every|errors|topby|bottomby)$/.test(command);
  if (isFlow && !/\b(compute|using)\b/i.test(stage))
    return [
      ...fields,
      ...(command.endsWith("by") ? ["using"] : ["by", "compute"]).map((label) => ({
        label,
        apply: `${label} `,
      })),
    ];
  if (isFlow || (hasTraits(command, "takes_aggregates") && !/\bby\b/i.test(stage)))
    return [
      ...fields,
      ...calls(aggregates, "aggregate", /\([^)]*$/.test(before) ? 0 : 3),
      { label: "by", apply: "by " },
    ];
  return ["eval", "let", "where", "order", "proportion"].includes(command)
    ? [...fields, ...calls(functions, "function", 0)]
    : fields;
}

/** Stages after a pipe, and the labels of the last result wherever one can stand. */
function completeLogql(before: string, isExplicit: boolean): CompletionResult | null {
  const tokens = tokenizeLogql(before);
  const typed =
    tokens.at(-1)?.to === before.length && /^\w+$/.test(tokens.at(-1)?.text ?? "")
      ? tokens.pop()
      : undefined;
  const last = tokens.at(-1)?.text ?? "";
  if (
    !/^([|{,]|and|or|unwrap|drop|keep)$/.test(last) &&
    !(last === "(" && /^(by|without)$/.test(tokens.at(-2)?.text ?? ""))
  )
    return null;
  if (!typed && !isExplicit) return null;
  const labels = knownFields
    .peek()
    .filter(isLabel)
    .map((label) => ({ label, detail: "label" }));
  const stages = last === "|" ? STAGES.map((label) => ({ label, detail: "stage" })) : [];
  return { from: typed?.from ?? before.length, options: [...stages, ...labels], validFor: /^\w*$/ };
}

export async function complete(context: CompletionContext): Promise<CompletionResult | null> {
  const before = context.state.sliceDoc(0, context.pos);
  if (isLogql.peek()) return completeLogql(before, context.explicit);
  const expected = expectedAt(before);
  if (expected.kind === "nothing") return null;
  const { from } = expected;
  if (expected.kind === "name" && from === context.pos && !context.explicit) return null;
  const asking = new AbortController();
  context.addEventListener("abort", () => asking.abort(), { onDocChange: true });
  try {
    if (expected.kind === "value")
      return { from, options: await valueOptions(expected, before, asking.signal), filter: false };
    language ??= (await loadLanguage(asking.signal)).data;
  } catch {
    // What is wrong with the query or the server is told when the query runs.
    return null;
  }
  const options =
    expected.kind === "command"
      ? Object.entries({ ...language.command_details, from: FROM }).map(([label, details]) => ({
          label,
          apply: `${before[from - 1] === "|" ? " " : ""}${label} `,
          detail: details.arguments,
          info: details.summary,
        }))
      : nameOptions(expected.command, before.slice(0, from), language);
  return { from, options, validFor: NAME };
}
