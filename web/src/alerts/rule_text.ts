// Reads and changes one rule in its group's YAML, and keeps the rest, with its comments.
import { type Document, isMap, isScalar, isSeq, parseDocument, YAMLMap } from "yaml";
import { type Condition, conditionOf, exprOf, isEventRule } from "./condition";

/** An empty text means the server's default. */
export interface RuleForm extends Condition {
  name: string;
  interval: string;
  window: string;
  for: string;
  repeat: string;
  severity: string;
  summary: string;
  notify: string[];
  dialect?: string;
}

const WINDOW_KEYS = ["window", "for", "keep_firing_for", "late"];

function open(text: string) {
  const document: Document = parseDocument(text.trim() ? text : "alerts: rule\nrules: []\n");
  const [error] = document.errors;
  if (error) throw new Error(`line ${error.linePos?.[0].line}: invalid YAML (${error.code})`);
  const isPrometheus = document.has("groups");
  const group = isPrometheus ? document.getIn(["groups", 0]) : document.contents;
  const rules = isMap(group) && group.get("rules");
  if (!isMap(group) || !isSeq(rules)) throw new Error("the document needs a list named rules");
  return { document, group, rules, nameKey: isPrometheus ? "name" : "alerts" };
}

/** As written: the version 1.10 is not the number 1.1. */
const textOf = (node: unknown) =>
  !isScalar(node) || node.value === null
    ? ""
    : typeof node.value === "string"
      ? node.value
      : (node.source ?? String(node.value));

const listOf = (node: unknown) =>
  (isSeq(node) ? node.items : [node]).map(textOf).filter((each) => each !== "");

const print = (document: Document) =>
  document.toString({ lineWidth: 0, flowCollectionPadding: false });

/** LogQL and recording rules may share a name. The server then knows the later ones by a number. */
function numbered(names: string[]): string[] {
  const taken = new Set<string>();
  return names.map((written) => {
    let name = written;
    for (let number = 2; name && taken.has(name); number++) name = `${written} (${number})`;
    taken.add(name);
    return name;
  });
}

export function outlineOf(text: string) {
  const { group, rules, nameKey } = open(text);
  return {
    group: textOf(group.get(nameKey, true)),
    rules: numbered(
      rules.items.map((rule) =>
        isMap(rule) ? textOf(rule.get("alert", true) ?? rule.get("record", true)) : "",
      ),
    ),
    isRecording: rules.items.map((rule) => isMap(rule) && rule.has("record")),
  };
}

export function readRule(text: string, index: number): RuleForm {
  const { document, group, rules } = open(text);
  const rule = rules.items[index];
  const node = (...path: string[]) =>
    (isMap(rule) ? rule.getIn(path, true) : undefined) ?? group.getIn(path, true);
  const dialect = textOf(node("dialect") ?? document.get("dialect", true));
  return {
    ...conditionOf(textOf(node("expr")), listOf(node("by")).join(", ")),
    name: textOf(node("alert")),
    interval: textOf(node("interval")),
    window: textOf(node("window")),
    for: textOf(node("for")),
    repeat: textOf(node("repeat")),
    severity: textOf(node("labels", "severity")),
    summary: textOf(node("annotations", "summary")),
    notify: listOf(node("notify")),
    ...(dialect && { dialect }),
  };
}

/** Writes only what differs, so values that the rule inherits stay in its group. */
export function writeRule(text: string, index: number, form: RuleForm, groupName?: string): string {
  const { document, group, rules, nameKey } = open(text);
  const before = readRule(text, index);
  const found = rules.items[index];
  const rule = isMap(found) ? found : new YAMLMap();
  if (rule !== found) {
    rules.items[index] = rule;
    rules.flow = false;
  }
  const setText = (map: YAMLMap, path: [string, ...string[]], value: string, old: string) => {
    if (value === old) return;
    if (path.length > 1 && !isMap(map.get(path[0]))) map.set(path[0], new YAMLMap());
    if (value.trim()) return map.setIn(path, value.trim());
    if (map.hasIn(path)) map.deleteIn(path);
    const parent = map.get(path[0]);
    if (isMap(parent) && parent.items.length === 0) map.delete(path[0]);
  };
  const setList = (key: string, values: string[]) => {
    if (values.join() === listOf(rule.get(key, true) ?? group.get(key, true)).join()) return;
    if (values.length || group.has(key)) rule.set(key, document.createNode(values, { flow: true }));
    else rule.delete(key);
  };
  if (groupName !== undefined) group.set(nameKey, groupName);
  setText(group, ["interval"], form.interval, before.interval);
  setText(rule, ["alert"], form.name, before.name);
  setText(rule, ["expr"], exprOf(form), textOf(rule.get("expr", true)));
  setText(rule, ["dialect"], form.dialect ?? "", before.dialect ?? "");
  if (isEventRule(form)) for (const key of WINDOW_KEYS) rule.delete(key);
  else for (const key of ["window", "for"] as const) setText(rule, [key], form[key], before[key]);
  if (isEventRule(form))
    setList(
      "by",
      form.by.split(",").flatMap((name) => name.trim() || []),
    );
  else if (isEventRule(before)) rule.delete("by");
  setText(rule, ["repeat"], form.repeat, before.repeat);
  setList("notify", form.notify);
  setText(rule, ["labels", "severity"], form.severity, before.severity);
  setText(rule, ["annotations", "summary"], form.summary, before.summary);
  // The group's settings read better above its rules.
  const isRules = ({ value }: { value: unknown }) => Number(value === rules);
  if (!before.interval && form.interval) group.items.sort((a, b) => isRules(a) - isRules(b));
  return print(document);
}

/** The group with one rule of another group's text at its end. */
export function withRuleOf(text: string, other: string, index: number): string {
  const { document, rules } = open(text);
  rules.items.push(open(other).rules.items[index]);
  rules.flow = false;
  return print(document);
}

export function withName(text: string, index: number, name: string): string {
  const { document, rules } = open(text);
  const rule = rules.items[index];
  if (isMap(rule)) rule.set(rule.has("record") ? "record" : "alert", name);
  return print(document);
}

/** The group with only the rules that `keep` picks by position. */
export function withRules(text: string, keep: (index: number) => boolean): string {
  const { document, rules } = open(text);
  rules.items = rules.items.filter((_, i) => keep(i));
  return print(document);
}
