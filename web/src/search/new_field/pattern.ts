// From one value in one text to a regular expression that finds its like in others.
import { escapeRegex } from "../../spl/pipeline";

/** The characters of `text` from `start` up to `end`. */
export interface Selected {
  text: string;
  start: number;
  end: number;
}

export const NUMBER = String.raw`-?\d+(?:\.\d+)?`;
/** Only where the selected number has commas: in some languages, 1,234 is less than 2. */
export const GROUPED_NUMBER = String.raw`-?\d+(?:,\d{3})*(?:\.\d+)?`;
const KINDS: [kind: string, pattern: string][] = [
  ["number", NUMBER],
  ["number", GROUPED_NUMBER],
  ["duration", String.raw`(?:[\d.]+(?:[nuµμm]?s|m|h))+`],
  ["duration", String.raw`[\d.]+ (?:[nuµμm]?s|min|h)\b`],
  ["address", String.raw`\d+\.\d+\.\d+\.\d+(?::\d+)?`],
  ["time", String.raw`\d\d:\d\d:\d\d(?:[.,]\d+)?`],
  ["address", String.raw`[\da-fA-F]*:[\da-fA-F]*:[\da-fA-F:.]*[\da-fA-F]`],
];
const DELIMITERS = `,;"'()[]{}<>`;
/** On each side. It also bounds the work of trying patterns here. */
const CONTEXT_LENGTH = 400;
const TOKENS_MAX = 16;

const isAll = (pattern: string, text: string) => new RegExp(`^(?:${pattern})$`).test(text);
const literal = (text: string) =>
  escapeRegex(text).replace(
    /[^ -~\xa0-\uffff]/g,
    (c) => `\\x${c.charCodeAt(0).toString(16).padStart(2, "0")}`,
  );
const noneOf = (characters: string[], more = "") =>
  `[^${more}${[...new Set(characters)].join("").replace(/[\\[\]^-]/g, "\\$&")}]`;

/** Without the spaces and quotes that a hasty selection includes. */
export function tidied({ text, start, end }: Selected): Selected {
  const picked = text.slice(start, end);
  const from = end - picked.trimStart().length;
  const value = picked.trim();
  const quotes = /^(["']).+\1$/.test(value) ? 1 : 0;
  return { text, start: from + quotes, end: from + value.length - quotes };
}

/** What the value could be written as, the most telling first. */
function valuePatterns({ text, start, end }: Selected): [kind: string, pattern: string][] {
  const [value, before, after] = [text.slice(start, end), text.charAt(start - 1), text.charAt(end)];
  const typed = KINDS.filter(([, pattern]) => isAll(pattern, value));
  const closer = { '"': '"', "'": "'", "[": "]", "(": ")" }[before];
  if (before === '"' && after === '"') typed.push(["text", String.raw`(?:[^"\\]|\\.)*`]);
  else if (closer === after) typed.push(["text", `${noneOf([after])}*`]);
  const stops = [...DELIMITERS, after].filter(
    (c) => /[!-/:-@[-`{-~]/.test(c) && !value.includes(c),
  );
  const near = stops.filter((c) => c === after || ",;".includes(c));
  return [
    ...typed,
    ["word", `${noneOf(near, "\\s")}+`],
    ["text", /^[\r\n]?$/.test(after) ? "[^\\r\\n]+" : ".+?"],
    ["text", "[\\s\\S]+?"],
  ];
}

interface Token {
  pattern: string;
  /** Only a word is likely to be the same in the next event. */
  kind: "word" | "varies" | "mark";
  length: number;
}

const TOKEN =
  /(?<![\w"])"[^"]*"(?![:\w])|(?<=^|[\s"])\/[^\s"]*|[ \t\r\n]+|\d+(?:\.\d+)+|[\p{L}\p{M}\w]+|./gsu;
const METHOD_OR_LEVEL = /^(GET|HEAD|POST|PUT|PATCH|DELETE|DEBUG|INFO|WARN(ING)?|ERROR)$/;

function tokenOf(text: string): Token {
  const as = (kind: Token["kind"], pattern: string) => ({ kind, pattern, length: text.length });
  if (/^[ \t\r\n]/.test(text)) return as("mark", "\\s+");
  if (/^".*"$/s.test(text)) return as("varies", '"[^"]*"');
  if (/^\/./.test(text)) return as("varies", "/\\S*");
  if (/^\d[\d.]*$/.test(text)) return as("varies", "[\\d.]+");
  // A name may end in a number, as p99 and sha256 do.
  const isId = /^\w+$/.test(text) && /\d/.test(text) && !/^[a-z_]+\d{1,3}$/i.test(text);
  if (isId || METHOD_OR_LEVEL.test(text)) return as("varies", "\\w+");
  return as(/\p{L}/u.test(text) ? "word" : "mark", literal(text));
}

const tokensOf = (text: string) => (text.match(TOKEN) ?? []).map(tokenOf);

/** `tokens` lead away from the value. How many reach a word, and how much varies on the way. */
function reachOf(tokens: Token[]) {
  const at = tokens.findIndex(({ kind }) => kind === "word");
  const varying = tokens.slice(0, at).filter(({ kind }) => kind === "varies").length;
  return at < 0 || at >= TOKENS_MAX ? { count: 0, varying: Infinity } : { count: at + 1, varying };
}

/** How many tokens to take before and after the value, in the order in which to try them. */
function contextsOf(before: Token[], after: Token[], needsEnd: boolean): [number, number][] {
  const [left, right] = [reachOf(before), reachOf(after)];
  // "for" alone says too little, unlike "id=".
  const isWeak =
    (before[left.count - 1]?.length ?? 0) <= 3 && before[left.count]?.pattern === "\\s+";
  const adds = left.count === 2 && before[0]?.pattern === "\\s+" && before[3]?.kind === "word";
  const isLeft = left.varying <= right.varying;
  const from = isLeft && left.count ? left.count + (isWeak && adds ? 2 : 0) : 1;
  // A unit or a closing quote belongs to the value's context, a comma or the next word does not.
  const isClosed =
    /^(\p{L}|\\?["')\]]$)/u.test(after[0]?.pattern ?? "") && after[0]?.kind !== "varies";
  const to = !isLeft || (needsEnd && !isClosed) ? Math.max(1, right.count) : Number(isClosed);
  return Array.from({ length: TOKENS_MAX }, (_, more): [number, number][] => [
    [from + more, to],
    [from + more, to + more + 1],
  ]).flat();
}

/** The server's `\s` is only ASCII, so other spaces must not count as such here. */
const asInRe2 = (text: string) => text.replace(/(?=\s)\P{ASCII}/gu, "\ue000");

/**
 * What must follow a number, so that 79 is not found in 79,412 or 79k. The server has no lookahead.
 * `context` is the pattern that follows it so far, and `rest` the text.
 */
function endOfNumber(context: string, rest: string): string {
  const end = /^(,|\\\.|:)$/.test(context)
    ? String.raw`(?:\D|$)`
    : context
      ? ""
      : String.raw`(?:[^\w,.:]|[,.:]\D|[,.:]?$)`;
  return new RegExp(`^${context}${end}`).test(rest) ? end : "";
}

export interface Derived {
  kind: string;
  /** With one group, `(?<value>…)`. */
  pattern: string;
}

/** The least context with which the first match in the text is the selected value. */
export function derivePattern(selected: Selected): Derived {
  const { text, start, end } = selected;
  const offset = Math.max(0, start - CONTEXT_LENGTH);
  const sample = asInRe2(text.slice(offset, end + CONTEXT_LENGTH));
  const edge = (pattern: string, isThere: boolean): Token[] =>
    isThere ? [{ pattern, kind: "word", length: 9 }] : [];
  const before = [...edge("^", offset === 0), ...tokensOf(text.slice(offset, start))].reverse();
  const after = [
    ...tokensOf(text.slice(end, end + CONTEXT_LENGTH)),
    ...edge("$", end + CONTEXT_LENGTH >= text.length),
  ];
  const join = (tokens: Token[]) => tokens.map(({ pattern }) => pattern).join("");
  for (const [kind, value] of valuePatterns(selected))
    for (const [from, to] of contextsOf(before, after, value.endsWith("+?"))) {
      const next = join(after.slice(0, to));
      const isMeasured = kind === "number" || kind === "duration";
      const last = isMeasured ? endOfNumber(next, text.slice(end, end + 2)) : "";
      const pattern = `${join(before.slice(0, from).reverse())}(?<value>${value})${next}${last}`;
      const [found, foundEnd] = new RegExp(asInRe2(pattern), "d").exec(sample)?.indices?.[1] ?? [];
      if (found === start - offset && foundEnd === end - offset) return { kind, pattern };
    }
  // In a text that repeats itself, only the position is left.
  const skipped = [...text.slice(0, start)].length;
  const taken = [...text.slice(start, end)].length;
  return { kind: "text", pattern: `^[\\s\\S]{${skipped}}(?<value>[\\s\\S]{${taken}})` };
}

const VALUE =
  /(?<=(?<![\w\\])")(?:[^"\\\n]|\\.)+(?="(?![\w:]))|[^\s=,;"'()[\]{}<>]*[^\s=,;"'()[\]{}<>:.]/g;
const VALUES_MAX = 200;

/** What somebody without a mouse can choose from: words, numbers and quoted texts. */
export const valuesIn = (text: string): Selected[] =>
  [...text.slice(0, 20 * VALUES_MAX).matchAll(VALUE)]
    .slice(0, VALUES_MAX)
    .map(({ index, 0: value }) => ({ text, start: index, end: index + value.length }));

/** Where `value` is in `text`, of which the page may show only a part, between `before` and `after`. */
export function locate(
  text: string,
  before: string,
  value: string,
  after: string,
  from = 0,
): Selected | null {
  let [start, best] = [-1, -1];
  for (let at = value ? text.indexOf(value, from) : -1; at >= 0; at = text.indexOf(value, at + 1)) {
    let [left, right] = [0, 0];
    while (left < Math.min(at, CONTEXT_LENGTH) && text[at - left - 1] === before.at(-left - 1))
      left += 1;
    while (right < Math.min(after.length, CONTEXT_LENGTH)) {
      if (text[at + value.length + right] !== after[right]) break;
      right += 1;
    }
    if (left + right > best) [start, best] = [at, left + right];
  }
  return start < 0 ? null : tidied({ text, start, end: start + value.length });
}
