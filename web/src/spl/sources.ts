// Where each pipeline of a query gets its events, by the rules of the server's parser.
import { hasTraits, isCommandName } from "./commands";
import { type Token, tokenize } from "./lexer";
import { unquote } from "./quote";

export interface Edit {
  from: number;
  to: number;
  /** Takes the quoted name of an index. */
  text: (index: string) => string;
}

export interface Source {
  /**
   * `open` names no index, and `named` does. `filter` has an `index=` that the server takes for a
   * filter. `stored` begins with a macro or a saved search, whose text the page cannot see.
   */
  kind: "open" | "named" | "filter" | "stored";
  names: string[];
  /** Give an index to a pipeline for which the server would choose `main`. */
  inserts: Edit[];
  /** Replaces the names, if they stand in one place. */
  rename?: Edit;
}

const STORED: Source = { kind: "stored", names: [], inserts: [] };
const MAKES_ROWS = /^(makeresults|inputlookup|inputcsv|multisearch|union|views|dropview)$/;
const COUNTS_EVENTS = /^(tstats|metadata|eventcount)$/;

const wordOf = (token?: Token) => token?.text.toLowerCase() ?? "";
const insert = (at: number, text: Edit["text"]): Edit => ({ from: at, to: at, text });
const spanOf = (tokens: Token[]) => ({ from: tokens[0]?.from ?? 0, to: tokens.at(-1)?.to ?? 0 });

/** At a word that is outside of brackets. */
function splitAt(tokens: Token[], word: RegExp): Token[][] {
  const parts: Token[][] = [[]];
  for (const token of tokens)
    if (token.depth === tokens[0]?.depth && word.test(token.text)) parts.push([]);
    else parts.at(-1)?.push(token);
  return parts;
}

/** A letter for each token, so that a regular expression can match a row of them. */
function outlineOf(tokens: Token[]): string {
  const letters = tokens.map(({ text }, i) => {
    if (text === "index" && /^(==?|IN)$/i.test(tokens[i + 1]?.text ?? "")) return "i";
    if (/^in$/i.test(text) && tokens[i + 1]?.text === "(") return "I";
    return /^(OR|NOT|==?|[(),])$/.test(text) ? text[0] : "v";
  });
  return letters.join("");
}

const INDEX_TERM = String.raw`(?:i=v|iI\([v,]+\))`;
const INDEX_TERMS = `${INDEX_TERM}(?:O${INDEX_TERM})*`;
const INDEX_CHOICE = new RegExp(
  String.raw`(?<![NO])(?:\(${INDEX_TERMS}\)|${INDEX_TERMS})(?!O)`,
  "g",
);

function sourceOfSearch(terms: Token[], inserts: Edit[], isSplunk: boolean): Source {
  const outline = outlineOf(terms);
  // Outside of Splunk's dialect, OR binds more loosely than the implied AND.
  const isEither = !isSplunk && splitAt(terms, /^OR$/).length > 1;
  for (const { 0: match, index: at } of outline.matchAll(INDEX_CHOICE)) {
    if (terms[at]?.depth !== terms[0]?.depth || (isEither && match !== outline)) continue;
    const choice = terms.slice(at, at + match.length);
    return {
      kind: isSplunk || at === 0 ? "named" : "filter",
      names: choice.filter((_, i) => match[i] === "v").map(({ text }) => unquote(text)),
      inserts,
      rename: { ...spanOf(choice), text: (index) => `index=${index}` },
    };
  }
  if (!(isSplunk ? /i/ : /(?<!N\(?)i/).test(outline)) return { kind: "open", names: [], inserts };
  return { kind: isSplunk ? "named" : "filter", names: ["*"], inserts };
}

function sourcesOfFrom(rest: Token[]): Source[] {
  const end = rest.findIndex(({ text }, i) => i % 2 === 1 && text !== ",");
  const list = end < 0 ? rest : rest.slice(0, end);
  const all = list.filter((_, i) => i % 2 === 0).map(({ text }) => unquote(text));
  const names = all.filter((name) => !/^(\$|(input)?lookup:)/i.test(name));
  const rename = names.length === all.length ? { ...spanOf(list), text: String } : undefined;
  return names.length > 0 ? [{ kind: "named", names, inserts: [], rename }] : [];
}

/** These commands allow no FROM before them, and take `index=` instead. */
function sourceOfCount(stage: Token[], isSplunk: boolean): Source {
  if (wordOf(stage[0]) !== "tstats") {
    const outline = outlineOf(stage);
    const names = [...outline.matchAll(/(?<!N)i=v/g)].map(({ index }) =>
      unquote(stage[index + 2]?.text ?? ""),
    );
    const inserts = [insert(spanOf(stage).to, (index) => ` index=${index}`)];
    return { kind: names.length > 0 ? "named" : "open", names, inserts };
  }
  const [head = []] = splitAt(stage, /^(group)?by$/i);
  const [, after = []] = splitAt(stage, /^where$/i);
  const [terms = []] = splitAt(after, /^(group)?by$/i);
  if (terms.length === 0)
    return sourceOfSearch(
      [],
      [insert(spanOf(head).to, (index) => ` where index=${index}`)],
      isSplunk,
    );
  const { from, to } = spanOf(terms);
  const inserts =
    !isSplunk && splitAt(terms, /^OR$/).length > 1
      ? [insert(from, (index) => `index=${index} (`), insert(to, () => ")")]
      : [insert(from, (index) => `index=${index} `)];
  return sourceOfSearch(terms, inserts, isSplunk);
}

function withoutSubsearches(tokens: Token[]): { own: Token[]; subsearches: Token[][] } {
  const own: Token[] = [];
  const subsearches: Token[][] = [];
  let depth = 0;
  for (const token of tokens) {
    if (token.text === "]" && depth > 0) depth -= 1;
    (depth > 0 ? subsearches.at(-1) : own)?.push(token);
    if (token.text === "[" && depth++ === 0) subsearches.push([]);
  }
  return { own, subsearches };
}

function sourcesOfPipeline(tokens: Token[], isSplunk: boolean, isNested: boolean): Source[] {
  const { own, subsearches } = withoutSubsearches(tokens);
  const isPiped = own[0]?.text === "|";
  const stage = splitAt(own, /^\|$/)[isPiped ? 1 : 0] ?? [];
  const word = wordOf(stage[0]);
  if (!word || (isNested && word.startsWith("$"))) return [];
  const isTable = isNested && /^input(lookup|csv)$/.test(word);
  const isCommand =
    stage[1]?.kind !== "operator" &&
    (isPiped ||
      isTable ||
      hasTraits(word, "leading") ||
      (isNested && isSplunk && isCommandName(word)));
  const command = isCommand ? word : "";
  const terms = command === "search" ? stage.slice(1) : stage;
  const isMacro = terms[0]?.text[0] === "`" && !/^([=<>]|!=|IN$|LIKE$)/.test(terms[1]?.text ?? "");
  if (isMacro || command === "use" || command === "savedsearch") return [STORED];
  if (COUNTS_EVENTS.test(command)) return [sourceOfCount(stage, isSplunk)];
  // Elsewhere, a subsearch reads the indexes of the search around it.
  if (MAKES_ROWS.test(command))
    return subsearches.flatMap((each) => sourcesOfPipeline(each, isSplunk, true));
  if (command === "from") return sourcesOfFrom(stage.slice(1));
  const joint = isPiped ? "" : command ? "| " : "| search ";
  const inserts = [insert(spanOf(own).from, (index) => `FROM ${index} ${joint}`)];
  const isSearch = /^(meta)?search$/.test(command) || !(command || isPiped);
  return [sourceOfSearch(isSearch ? stage.slice(command ? 1 : 0) : [], inserts, isSplunk)];
}

const isDefinition = (tokens: Token[], at: number) =>
  /^\$\w+$/.test(tokens[at]?.text ?? "") && tokens[at + 1]?.text === "=";

/** The semicolon is optional if the next line begins with a definition or FROM. */
function endsDefinition(code: string, tokens: Token[], at: number): boolean {
  const token = tokens[at];
  if (at === 0 || token?.depth !== 0) return false;
  const beginsLine = code.slice(tokens[at - 1]?.to, token.from).includes("\n");
  return (
    token.text === ";" || (beginsLine && (wordOf(token) === "from" || isDefinition(tokens, at)))
  );
}

const withoutBlockComments = (query: string) =>
  query.replace(/"(?:[^"\\]|\\.)*"|```.*?```/gs, (part) =>
    // The lexer does not know these comments. Spaces keep the positions.
    part[0] === "`" ? " ".repeat(part.length) : part,
  );

const tokensOf = (code: string) => tokenize(code).filter(({ kind }) => kind !== "comment");

/** The indexes that subsearches and `union` name, beside those of the pipelines around them. */
export function addedIndexesOf(query: string, dialect: string): string[] {
  const addedIn = (tokens: Token[]): Source[] => {
    const { own, subsearches } = withoutSubsearches(tokens);
    const datasets = splitAt(own, /^[|;]$/)
      .filter((stage, i) => i > 0 && wordOf(stage[0]) === "union")
      .flatMap((stage) =>
        stage.filter(
          ({ kind }, i) =>
            i > 0 &&
            kind !== "punctuation" &&
            !stage.slice(i - 1, i + 2).some(({ text }) => text === "="),
        ),
      );
    return [
      ...datasets.flatMap((name) => sourcesOfFrom([name])),
      ...subsearches.flatMap((each) => [
        ...sourcesOfPipeline(each, dialect === "splunk", true),
        ...addedIn(each),
      ]),
    ];
  };
  return addedIn(tokensOf(withoutBlockComments(query))).flatMap(({ kind, names }) =>
    kind === "named" ? names : [],
  );
}

/** One for each pipeline that reads indexes, in the order of the text. */
export function sourcesOf(query: string, dialect: string): Source[] {
  const code = withoutBlockComments(query);
  const tokens = tokensOf(code);
  const sources: Source[] = [];
  let rest = tokens;
  while (isDefinition(rest, 0)) {
    const body = rest.slice(2);
    const end = body.findIndex((_, at) => endsDefinition(code, body, at));
    sources.push(
      ...sourcesOfPipeline(end < 0 ? body : body.slice(0, end), dialect === "splunk", true),
    );
    rest = end < 0 ? [] : body.slice(body[end]?.text === ";" ? end + 1 : end);
  }
  return [...sources, ...sourcesOfPipeline(rest, dialect === "splunk", false)];
}
