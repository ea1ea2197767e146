// Creates or changes a rule, as a form or as its group's YAML.

import { useMemo, useState } from "preact/hooks";
import { type Group, loadGroup, type Rule, saveGroup } from "../api/alerts";
import { ApiError } from "../api/http";
import { Button, describeWithoutLine, Fault, useAction } from "../editing/controls";
import { Link, pageAt } from "../editing/link";
import { useUnsavedWarning } from "../editing/page";
import { downloadYaml, lineOfError, YamlEditor } from "../editing/yaml_editor";
import { LOGQL } from "../spl/logql";
import { useLoad } from "../state/load";
import { go } from "../state/place";
import { describe, say } from "../ui/toast";
import { isRowWise } from "./condition";
import { IndexNote } from "./index_note";
import { Preview, usePreview } from "./preview";
import { RuleFields } from "./rule_fields";
import { outlineOf, type RuleForm, readRule, withRules, writeRule } from "./rule_text";
import { alertReceivers, canEdit, keyOf, placeOf, reload } from "./state";
import { BLANK_RULE } from "./templates";

interface Draft {
  /** The group's text. The form is written over it, unless the user is editing it as YAML. */
  text: string;
  revision: number;
  index: number;
  form: RuleForm;
  isYaml: boolean;
}

/** The last unsaved draft, so that it survives a look at the events behind the preview. */
let kept: { id: string; draft: Draft } | undefined;

const refusal = (message: string) => new ApiError(400, { code: "INVALID", message });

function orRefuse<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw refusal((error as Error).message);
  }
}

/** A new rule gets a group of its own. */
const textOf = ({ text, index, form, isYaml, revision }: Draft) =>
  isYaml
    ? text
    : writeRule(text, index, form, revision ? undefined : form.name.trim().replaceAll("/", "-"));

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

function Editor({ id, first, rule }: { id: string; first: Draft; rule?: Rule }) {
  const [draft, setDraft] = useState(kept?.id === id ? kept.draft : first);
  const update = (changes: (draft: Draft) => Partial<Draft>) =>
    setDraft((before) => {
      kept = { id, draft: { ...before, ...changes(before) } };
      return kept.draft;
    });
  useUnsavedWarning(kept?.id === id);
  const { isYaml, index } = draft;
  const previewText = useMemo(() => previewTextOf(draft), [draft]);
  const query = queryOf(draft);
  const records = rule?.type === "record";
  const preview = usePreview(records ? "" : previewText, isYaml ? replayIndexOf(draft) : 0, query);
  const { error, run, submit } = useAction();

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
    kept = undefined;
    go(to);
  };
  const save = async () => {
    const text = textOf(draft);
    const outline = orRefuse(() => outlineOf(text));
    const address = { group: rule?.group ?? outline.group, audience: rule?.audience };
    await saveGroup(address, { text, revision: draft.revision }).catch((thrown) => {
      if (thrown.status !== 412) throw thrown;
      throw refusal(
        rule
          ? "somebody else has changed this group. Copy your changes, cancel, and edit it again"
          : `a rule or group named ${address.group} already exists. Choose another name`,
      );
    });
    await reload();
    const name = outline.rules[index] ?? outline.rules[0] ?? "";
    say(`Saved ${name}.`);
    leave(placeOf({ ...address, name }));
  };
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
  const first = { text: "", revision: 0, index: 0, form: { ...form, notify }, isYaml: false };
  return <Editor key={id} id={id} first={first} />;
}

export function EditRule({ rule }: { rule: Rule }) {
  const load = useLoad<Group>(({ signal }) => loadGroup(rule, signal), []);
  const first = useMemo((): Draft | undefined => {
    if (!load.data.value) return;
    const { text, revision } = load.data.value;
    try {
      const index = Math.max(0, outlineOf(text).rules.indexOf(rule.name));
      const form = readRule(text, index);
      return {
        text,
        revision,
        index,
        form,
        isYaml: form.dialect === LOGQL || rule.type === "record",
      };
    } catch {
      // The server's YAML parser is more lenient than the page's.
      return { text, revision, index: 0, form: BLANK_RULE, isYaml: true };
    }
  }, [load.data.value]);
  if (!first) return <Fault>{load.error.value && describe(load.error.value)}</Fault>;
  return <Editor id={`edit ${keyOf(rule)}`} first={first} rule={rule} />;
}
