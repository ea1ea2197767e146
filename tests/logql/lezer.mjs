// LynxDB's LogQL parser and Grafana's grammar accept the same queries, except as listed below.
// Grafana's grammar also accepts the canonical text of every valid query, which parses to itself.
// Trees are not compared: the grammar reads 1+2*3 as (1+2)*3.
//
//   node lezer.mjs LOGQL_CANONICAL MODULES [SEED [QUERIES]]
import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { queryGenerator } from './queries.mjs';

const [program, modules, seed = 1, count = 1000] = process.argv.slice(2);
const grammar = createRequire(resolve(modules, 'package.json'))('@grafana/lezer-logql').parser;
const strictGrammar = grammar.configure({ strict: true });

// What only LynxDB refuses, by its message and optionally the query. The grammar serves an editor,
// and leaves these checks to Loki.
const refusals = [
  [/expected a label name, found `\)`/, 'a comma at the end of a list of labels'],
  [/expected series, found a number/, 'a number where series are needed'],
  [/needs a matcher that does not accept an empty value/, 'a selector that accepts everything'],
  [/(needs|does not take) `(unwrap|by)`/, 'a function with the wrong kind of argument or grouping'],
  [/needs a named group|sets `\w+` twice|invalid regular expression/, 'an invalid argument of a stage'],
  [/expected a positive integer|expected `,`, found/, 'topk without a count', /(topk|bottomk) (\w+ \([^)]*\) )?\( (?!3 ,)/i],
  [/ip\(\) does not work/, 'ip() with an operator for regular expressions or patterns'],
];

// What only LynxDB accepts. Each entry rewrites a query without the difference, and the grammar
// must accept the result. Generated tokens are separated by one space.
const reserved =
  'json|logfmt|unpack|pattern|regexp|label_format|line_format|label_replace|vector|offset|bool|on|' +
  'ignoring|group_left|group_right|unwrap|decolorize|drop|keep';
const keywordAsName = new RegExp(
  `(?<=[{,(] |(?:drop|keep|label_format|json|logfmt|unwrap|--\\S+| =) )(?:${reserved})(?= [^(]|$)|` +
    `(?<= )(?:${reserved})(?= (?:=|==|=~|<|<=|>|>=) )|(?<= )(?:offset|bool|on|ignoring|group_\\w+|vector|label_replace)(?= ![=~] )`,
  'gi',
);
const extensions = [
  [keywordAsName, 'name', 'a keyword as a label name, where it cannot be the keyword'],
  [
    /(?<=(?:["`)]|\d\w*) )(?=(?:\( )*(?!or |and |unless )[a-z_]\w* (?:[=<>]|![=~]))/gi,
    'and ',
    'a space between label filters, which Loki accepts too',
  ],
  [/\] offset \w+/gi, ']', 'an offset after `unwrap` and a range, which Loki accepts too'],
  [/\| unwrap (\w+ \( \w+ \)|\w+\b(?! \())(?=[^[]* \) \[)/gi, '| unpack', '`unwrap` inside parentheses, which Loki accepts too'],
  [/(?<=vector \( )[-+] /gi, '', 'a sign in vector()'],
  [/(?<=[=<>] |offset )[-+] (?=\d+[a-z])/gi, '', 'a sign apart from its duration or size'],
  [/NaN|Inf/g, '1', 'NaN and Inf, which canonical text needs for folded numbers'],
];

function grammarAccepts(query) {
  try {
    strictGrammar.parse(query);
    return true;
  } catch (error) {
    if (error instanceof SyntaxError) return false;
    throw error;
  }
}

function parseAll(queries) {
  const input = queries.map((query) => `${query}\0`).join('');
  const lines = execFileSync(program, { input, encoding: 'utf8', maxBuffer: 2 ** 30 }).split('\n');
  return queries.map((query, i) => ({ query, ok: lines[i].startsWith('ok '), text: lines[i].replace(/^\w+ /, '') }));
}

const failures = [];
const tally = new Map();
const note = (what) => tally.set(what, (tally.get(what) ?? 0) + 1);

function compareAccepted(kind, query) {
  if (grammarAccepts(query)) return note(`${kind}: both accept`);
  let rewritten = query;
  for (const [shape, replacement, reason] of extensions) {
    const before = rewritten;
    rewritten = before.replace(shape, replacement);
    if (rewritten !== before && grammarAccepts(rewritten)) return note(`only LynxDB accepts ${reason}`);
  }
  failures.push(`only LynxDB accepts (${kind}): ${query}`);
}

function compareRefused(query, message) {
  if (!grammarAccepts(query)) return note('mutated: both refuse');
  const known = refusals.find(([shape, , where]) => shape.test(message) && (where?.test(query) ?? true));
  if (known) note(`only LynxDB refuses ${known[1]}`);
  else failures.push(`only LynxDB refuses: ${query}\n  ${message}`);
}

const generator = queryGenerator(Number(seed));
const generate = (make, size) => parseAll(Array.from({ length: size }, () => make().join(' ')));

const valid = generate(generator.valid, Number(count));
for (const { query, ok, text } of valid) {
  if (ok) compareAccepted('valid', query);
  else failures.push(`LynxDB refuses a valid query: ${query}\n  ${text}`);
}
for (const { query, text } of parseAll(valid.filter(({ ok }) => ok).map(({ text }) => text))) {
  if (text === query) compareAccepted('canonical', query);
  else failures.push(`canonical text changes: ${query}\n  ${text}`);
}
for (const { query, ok, text } of generate(generator.mutated, 4 * Number(count))) {
  if (ok) compareAccepted('mutated', query);
  else compareRefused(query, text);
}

for (const [what, times] of [...tally].sort()) console.log(String(times).padStart(7), what);
for (const failure of failures.sort((a, b) => a.length - b.length).slice(0, 30)) console.log(failure);
if (failures.length > 0) console.log(`${failures.length} failures with the seed ${seed}`);
process.exitCode = failures.length > 0 ? 1 : 0;
