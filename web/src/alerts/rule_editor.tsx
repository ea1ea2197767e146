// Creates or changes a rule, as a form or as its group's YAML.

import type { VNode } from "preact";
import { useMemo, useState } from "preact/hooks";
import { type Group, loadGroup, type Rule } from "../api/alerts";
import { ApiError, asApiError } from "../api/http";
import { Conflict } from "../editing/conflict";
import { Button, describeWithoutLine, Fault, useAction } from "../editing/controls";
import { Resumed } from "../editing/drafts";
import { Link, pageAt } from "../editing/link";
import { downloadYaml, lineOfError, YamlEditor } from "../editing/yaml_editor";
import { LOGQL } from "../spl/logql";
import { draftOf } from "../state/drafts";
import { type Loader, useLoad } from "../state/load";
import { go } from "../state/place";
import { type Drafted, useDraft } from "../state/use_draft";
import { Failure } from "../ui/failure";
import { describe, say, sentence } from "../ui/toast";
import { isRowWise } from "./condition";
import { IndexNote } from "./index_note";
import { Preview, usePreview } from "./preview";
import { saveRules } from "./renaming";
import { draftFrom, merged, NO_GROUP, newDraft, type RuleDraft, textOf } from "./rule_draft";
import { RuleFields } from "./rule_fields";
import { outlineOf, type RuleForm, readRule, withRules, writeRule } from "./rule_text";
import { alertReceivers, canEdit, placeOf, reload } from "./state";

/** Kept with the draft, since the rule itself may be renamed or deleted meanwhile. */
type Edited = Pick<Rule, "group" | "name" | "audience" | "type" | "from_apply">;
type Draft = RuleDraft & { rule?: Edited };

const refusal = (message: string) => new ApiError(400, { code: "INVALID", message });

function orRefuse<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw refusal((error as Error).message);
  }
}

/** Only this rule, under a fixed name, so that typing its name does not replay it. */
function previewTextOf({ text, index, form, isYaml }: Draft): string {
  if (isYaml) return text;
  const lacksColumn = form.test !== "any" && !isRowWise(form.query) && !form.column;
  if (!form.query.trim() || lacksColumn) return "";
  const unnamed = { ...form, name: "Alert", notify: [] };
  return withRules(writeRule(text, index, unnamed, "preview"), (i) => i === index);
}

/** Null for LogQL and recording rules, which only the YAML editor understands. */
function queryOf({ text, index, form, isYaml }: Draft): string | null {
  try {
    const { query, dialect } = isYaml ? readRule(text, index) : form;
    return dialect === LOGQL || outlineOf(text).isRecording[index] ? null : query;
  } catch {
    return "";
  }
}

/** Recording rules, which have no `alert`, are not replayed. */
function replayIndexOf({ text, index }: Draft): number {
  try {
    return outlineOf(text)
      .isRecording.slice(0, index)
      .filter((is) => !is).length;
  } catch {
    return index;
  }
}

interface EditorProps {
  kept: Drafted<Draft>;
  /** The group as it is stored now, and a way to ask again. */
  stored?: { now?: Group; check: () => Promise<void> };
}

function Editor({ kept, stored }: EditorProps) {
  const draft = kept.value;
  const { rule, base } = draft;
  const update = kept.change;
  const { isYaml, index } = draft;
  const previewText = useMemo(() => previewTextOf(draft), [draft]);
  const query = queryOf(draft);
  const records = rule?.type === "record";
  const preview = usePreview(records ? "" : previewText, isYaml ? replayIndexOf(draft) : 0, query);
  const { isBusy, error, run, submit } = useAction();

  const show = (asYaml: boolean) =>
    run(async () => {
      if (asYaml === isYaml) return;
      const text = textOf({ ...draft, form: { ...draft.form, name: draft.form.name || "MyRule" } });
      const last = orRefuse(() => outlineOf(text)).rules.length - 1;
      const at = Math.max(0, Math.min(index, last));
      const form = asYaml ? draft.form : readRule(text, at);
      update(() => ({ text, index: at, form, isYaml: asYaml }));
    });
  const leave = (to: Parameters<typeof go>[0]) => {
    kept.drop();
    go(to);
  };
  const save = async () => {
    const text = textOf(draft);
    const outline = orRefuse(() => outlineOf(text));
    const group = rule && base.revision ? rule.group : outline.group;
    const address = { group, audience: rule?.audience };
    const warnings = await saveRules(address, { text, revision: base.revision }).catch(
      async (thrown) => {
        if (thrown.status !== 412 && thrown.status !== 404) throw thrown;
        await stored?.check();
        throw refusal(
          base.revision
            ? "somebody else has changed this group. Choose above which version to keep"
            : `a rule or group named ${address.group} already exists. Choose another name`,
        );
      },
    );
    await reload();
    const name = outline.rules[index] ?? outline.rules[0] ?? "";
    say([`Saved ${name}`, ...warnings].map(sentence).join(" "));
    leave(placeOf({ ...address, name }));
  };
  const now = !isBusy && stored?.now?.revision !== base.revision && stored?.now;
  const both = now && merged(draft, now);
  const explain = isYaml ? describe : describeWithoutLine;
  return (
    <>
      <div class="page-head">
        <Link class="crumb" to={pageAt("alerts")}>
          Alerts
        </Link>
        <h1>{rule ? `Edit ${rule.name}` : "New rule"}</h1>
      </div>
      {!canEdit() && (
        <p class="banner wary">
          You can preview rules, but saving one needs a key with the scope alerts or admin.
        </p>
      )}
      {rule?.from_apply && (
        <p class="banner wary">
          This rule comes from a file, and the next lynxdb apply will overwrite changes made here.
          Download the changed file to keep them.
        </p>
      )}
      <Resumed draft={kept} />
      {now && (
        <Conflict
          noun="rule or its group"
          before={base.text}
          now={now.revision ? now.text : null}
          outcome={
            both ? "If you keep your version, your edits are added to this change." : undefined
          }
          onKeep={() => run(async () => kept.change(() => both || { base: now }))}
          onDiscard={() => leave(pageAt("alerts"))}
        />
      )}
      <div class="rule-editor">
        <form class="stack" aria-label="Rule" onSubmit={submit(save)}>
          <div class="segments">
            <button
              type="button"
              class="quiet"
              aria-pressed={!isYaml}
              disabled={query === null}
              onClick={() => show(false)}
            >
              Form
            </button>
            <button type="button" class="quiet" aria-pressed={isYaml} onClick={() => show(true)}>
              YAML
            </button>
          </div>
          {isYaml ? (
            <YamlEditor
              text={draft.text}
              faultyLine={lineOfError(preview.load.error.value ?? error)}
              onChange={(text) => update(() => ({ text }))}
            />
          ) : (
            <RuleFields
              form={draft.form}
              groupSize={outlineOf(draft.text).rules.length}
              change={(changes) => update(({ form }) => ({ form: { ...form, ...changes } }))}
            />
          )}
          {isYaml && query && (
            <IndexNote query={query} dialect={readRule(draft.text, index).dialect} />
          )}
          <Fault>{error && explain(error)}</Fault>
          <div class="buttons">
            <Button
              onClick={() =>
                downloadYaml(rule?.group ?? (draft.form.name || "alerts"), textOf(draft))
              }
            >
              Download
            </Button>
            <Button onClick={() => leave(rule ? placeOf(rule) : pageAt("alerts"))}>Cancel</Button>
            <Button kind="primary" disabled={!canEdit()}>
              Save rule
            </Button>
          </div>
        </form>
        {!records && <Preview preview={preview} explain={explain} />}
      </div>
    </>
  );
}

export function NewRule({ id, form }: { id: string; form: RuleForm }) {
  const receivers = alertReceivers();
  const notify = receivers.length === 1 ? receivers.map(({ name }) => name) : [];
  const first = newDraft({ ...form, notify });
  return <Editor kept={useDraft<Draft>(`rule ${id}`, first, "a new rule")} />;
}

async function currentGroup(rule: Edited, signal: AbortSignal) {
  try {
    return await loadGroup(rule, signal);
  } catch (error) {
    if (asApiError(error).status !== 404) throw error;
    return { data: NO_GROUP, meta: {}, bytes: 0 };
  }
}

/** Stays open when `rule` goes. `otherwise` is shown if there never was one, nor a draft of it. */
export function EditRule(props: { name: string; rule?: Rule; otherwise: VNode }) {
  const id = `rule edit ${props.name}`;
  const [rule] = useState(() => {
    if (!props.rule) return draftOf<Draft>(id)?.rule;
    const { group, name, audience, type, from_apply } = props.rule;
    return { group, name, audience, type, from_apply };
  });
  return rule ? <Editing id={id} rule={rule} listed={props.rule} /> : props.otherwise;
}

function Editing({ id, rule, listed }: { id: string; rule: Edited; listed?: Rule }) {
  const get: Loader<Group> = ({ signal }) => currentGroup(rule, signal);
  // The list is polled, and shows most changes to the rule. Saving finds the others.
  const load = useLoad(get, [listed?.expr, listed?.window, listed?.for, listed?.notify]);
  const now = load.data.value;
  const first = useMemo(
    () => ({ ...draftFrom(now ?? NO_GROUP, rule.name), rule }),
    [now === undefined],
  );
  const kept = useDraft<Draft>(id, first, `the rule ${rule.name}`);
  if (kept.value === first && !first.base.revision)
    return load.error.value ? (
      <p class="fault">
        <Failure of={[load]} />
      </p>
    ) : (
      <Fault>{now && "This rule has been deleted."}</Fault>
    );
  return <Editor kept={kept} stored={{ now, check: () => load.start(get) }} />;
}
