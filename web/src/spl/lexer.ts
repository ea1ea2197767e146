// Enough of SPL2 to colour a query and to edit it. Whether it is valid is for the server to say.
import { hasTraits } from "./commands";

export type TokenKind =
  | "command"
  | "keyword"
  | "function"
  | "field"
  | "string"
  | "number"
  | "word"
  | "operator"
  | "comment"
  | "punctuation";

export interface Token {
  kind: TokenKind;
  text: string;
  from: number;
  to: number;
  /** Within how many brackets it stands. */
  depth: number;
  /** The command that it belongs to, in lower case. */
  command: string;
}

const TOKEN =
  /(?<=^|\s)--(?=\s|$)[^\n]*|(?<=(?:^|\n)[ \t]*)#(?=\s|$)[^\n]*|"(?:[^"\\]|\\.)*"?|`(?:[^`\\]|\\.)*`?|'(?:[^'\\]|\\.)*'?|[!=<>]=|[=<>]|[|()[\],;]|(?:[^\s|()[\],;"`=<>!]|!(?!=))+/gs;
const SEARCH_KEYWORDS = /^(AND|OR|NOT|IN|LIKE)$/;
const KEYWORDS = /^(and|or|not|in|like|by|as|between|where|xor|compute|using)$/i;
/** Keywords that are also common field names, after the commands that have them. */
const CLAUSES = /^(order (a|de)sc|rank (top|bottom)|(latency|proportion) every|rate per)$/i;

function kindOf(
  text: string,
  command: string,
  before: Token | undefined,
  after: string,
): TokenKind {
  if (/^(--|#)(\s|$)/.test(text)) return "comment";
  if (/^["']/.test(text)) return "string";
  if (text[0] === "`") return "field";
  if (/^([!=<>]=|[=<>])$/.test(text)) return "operator";
  if (/^[|()[\],;]$/.test(text)) return "punctuation";
  if (/^-?\d+(\.\d+)?[a-z]{0,2}$/.test(text)) return "number";
  const isSearch = command === "search";
  if ((isSearch ? SEARCH_KEYWORDS : KEYWORDS).test(text)) return "keyword";
  if (CLAUSES.test(`${command} ${text}`)) return "keyword";
  if (!isSearch && text === "f" && after[0] === '"') return "string";
  if (after[0] === "(") return "function";
  if (!isSearch || /^\s*(?:[=<>]|!=|(?:NOT )?(?:IN|LIKE)\b)/.test(after)) return "field";
  return before?.kind === "operator" ? "string" : "word";
}

export function tokenize(query: string): Token[] {
  const tokens: Token[] = [];
  let depth = 0;
  let command = "search";
  let expects: "command" | "either" | null = "either";
  for (const { 0: text, index: from } of query.matchAll(TOKEN)) {
    const to = from + text.length;
    const after = query.slice(to, to + 12);
    if (text === ")" || text === "]") depth = Math.max(0, depth - 1);
    // `| status >= 500` is a where.
    if (
      expects === "command" &&
      /^\s*(?:[=<>]|![=~])/.test(after) &&
      !/^(search|replace)$/i.test(text)
    ) {
      command = "where";
      expects = null;
    }
    let kind = kindOf(text, command, tokens.at(-1), after);
    const isFirst =
      expects === "either" && hasTraits(text.toLowerCase(), "leading") && kind === "word";
    // Alone, "sort" or "table" is more likely a word to search for.
    if ((expects === "command" && /^\w+$/.test(text)) || (isFirst && /^\s+[^\s|]/.test(after))) {
      kind = "command";
      command = text.toLowerCase();
    }
    tokens.push({ kind, text, from, to, depth, command });
    if (text === "(" || text === "[") depth += 1;
    if (kind === "comment") continue;
    expects = text === "|" ? "command" : text === ";" ? "either" : null;
    if (text === ";") command = "search";
  }
  return tokens;
}
