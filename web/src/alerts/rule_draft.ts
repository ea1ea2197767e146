// A rule while it is being edited, with the version of its group that the editing began with.
import type { Group } from "../api/alerts";
import { LOGQL } from "../spl/logql";
import { outlineOf, type RuleForm, readRule, withRuleOf, withRules, writeRule } from "./rule_text";
import { BLANK_RULE } from "./templates";

export interface RuleDraft {
  base: Group;
  /** The group's text. The form is written over it, unless the user is editing it as YAML. */
  text: string;
  index: number;
  form: RuleForm;
  isYaml: boolean;
}

export const NO_GROUP: Group = { text: "", revision: 0 };

export const newDraft = (form: RuleForm): RuleDraft => ({
  base: NO_GROUP,
  text: "",
  index: 0,
  form,
  isYaml: false,
});

export function draftFrom({ text, revision }: Group, name: string): RuleDraft {
  const base = { text, revision };
  try {
    const { rules, isRecording } = outlineOf(text);
    const index = Math.max(0, rules.indexOf(name));
    const form = readRule(text, index);
    return { base, text, index, form, isYaml: form.dialect === LOGQL || !!isRecording[index] };
  } catch {
    // The server's YAML parser is more lenient than the page's.
    return { base, text, index: 0, form: BLANK_RULE, isYaml: true };
  }
}

/** A new rule gets a group of its own. */
export const textOf = ({ text, index, form, isYaml, base }: RuleDraft) =>
  isYaml
    ? text
    : writeRule(
        text,
        index,
        form,
        base.revision ? undefined : form.name.trim().replaceAll("/", "-"),
      );

/** Where the rule is now: under its name, under a new one in its place, or else nowhere. */
function positionIn(now: string[], before: string[], index: number) {
  const named = now.indexOf(before[index] ?? "");
  const inPlace = now[index];
  const isRenamed = now.length === before.length && inPlace && !before.includes(inPlace);
  return named < 0 && isRenamed ? index : named;
}

/** The form's changes on top of the group as it is now. Null if YAML was edited, or is unreadable. */
export function merged(draft: RuleDraft, now: Group): RuleDraft | null {
  const { base, text, index, form, isYaml } = draft;
  if (isYaml || text !== base.text) return null;
  try {
    if (!now.revision)
      return { ...draft, base: now, text: withRules(text, (i) => i === index), index: 0 };
    const { rules } = outlineOf(now.text);
    const at = positionIn(rules, outlineOf(text).rules, index);
    if (at < 0)
      return { ...draft, base: now, text: withRuleOf(now.text, text, index), index: rules.length };
    const before = readRule(text, index);
    const mine = Object.entries(form).filter(
      ([key, value]) => String(value) !== String(before[key as keyof RuleForm]),
    );
    const both = { ...readRule(now.text, at), ...Object.fromEntries(mine) };
    return { ...draft, base: now, text: now.text, index: at, form: both };
  } catch {
    return null;
  }
}
