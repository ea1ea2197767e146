// A dashboard's settings, its YAML, and saving it under a new name.
import { useEffect, useState } from "preact/hooks";
import { checkDashboard, type Spec, saveDashboard } from "../api/dashboards";
import { ApiError } from "../api/http";
import { Conflict } from "../editing/conflict";
import {
  Button,
  describeWithoutLine,
  Fault,
  Field,
  splitNames,
  useAction,
} from "../editing/controls";
import { Resumed } from "../editing/drafts";
import { pageAt } from "../editing/link";
import { downloadYaml, lineOfError, YamlEditor } from "../editing/yaml_editor";
import { go } from "../state/place";
import { ending, useDraft } from "../state/use_draft";
import { Dialog } from "../ui/dialog";
import { describe } from "../ui/toast";
import { beginEditing, type Draft, edit, endEditing } from "./draft";

interface DraftDialogProps {
  draft: Draft;
  onClose: () => void;
}

/** Changes the draft only if the server would accept the result. */
export async function editChecked(draft: Draft, changes: Partial<Spec>) {
  await checkDashboard(draft.base.name, { ...draft.spec, ...changes });
  edit(draft, changes);
}

export const yamlOf = async ({ base, spec, text }: Draft) =>
  text ?? (await checkDashboard(base.name, spec)).data.text;

export function SettingsDialog({ draft, onClose }: DraftDialogProps) {
  const { title, description, since, refresh, filters } = draft.spec;
  const { name } = draft.base;
  const current = { title, description, since, refresh, filters: filters.join(", ") };
  // Only what was typed, so that the other settings follow the dashboard.
  const typed = useDraft<Partial<typeof current>>(
    `settings ${name}`,
    {},
    `the settings of ${name}`,
  );
  const form = { ...current, ...typed.value };
  const { error, submit } = useAction();
  const bind = (key: keyof typeof form) => ({
    value: form[key],
    onChange: (value: string) => typed.change({ [key]: value }),
  });
  const end = ending(typed, onClose);
  const apply = () => editChecked(draft, { ...form, filters: splitNames(form.filters) }).then(end);
  return (
    <Dialog title="Dashboard settings" onClose={onClose}>
      <form class="stack" onSubmit={submit(apply)}>
        <Resumed draft={typed} />
        <Field label="Title" isFirst required {...bind("title")} />
        <Field label="Description" {...bind("description")} />
        <div class="form-row">
          <Field
            label="Default time range"
            required
            hint="Such as 15m, 6h, 7d or all."
            {...bind("since")}
          />
          <Field
            label="Refresh every"
            required
            hint="Such as 30s, 5m or off."
            {...bind("refresh")}
          />
        </div>
        <Field
          label="Filters"
          isCode
          placeholder="service, host"
          hint="Each field becomes a drop-down that narrows all panels. Variables are defined in the YAML."
          {...bind("filters")}
        />
        <Fault>{error && describeWithoutLine(error)}</Fault>
        <div class="buttons">
          <Button onClick={end}>Cancel</Button>
          <Button kind="primary">Apply</Button>
        </div>
      </form>
    </Dialog>
  );
}

export function YamlDialog({ draft, onClose }: DraftDialogProps) {
  const { name } = draft.base;
  const [current, setCurrent] = useState(draft.text);
  const typed = useDraft(`yaml ${name}`, { begun: current, text: current }, `the YAML of ${name}`);
  const { begun, text } = typed.value;
  const { error, run, submit } = useAction();
  useEffect(() => void run(() => yamlOf(draft).then(setCurrent)), []);
  const end = ending(typed, onClose);
  const apply = async () => {
    if (text === undefined) return;
    edit(draft, (await checkDashboard(name, text)).data.spec, text);
    end();
  };
  return (
    <Dialog title="Edit YAML" onClose={onClose}>
      <form class="stack" onSubmit={submit(apply)}>
        <Resumed draft={typed} />
        {current !== undefined && begun !== current && (
          <Conflict
            noun="dashboard"
            before={begun ?? ""}
            now={current}
            onKeep={() => typed.change({ begun: current })}
            onDiscard={typed.drop}
          />
        )}
        {text !== undefined && (
          <YamlEditor
            text={text}
            onChange={(changed) => typed.change({ text: changed })}
            faultyLine={lineOfError(error)}
          />
        )}
        <Fault>{error && describe(error)}</Fault>
        <div class="buttons">
          <Button onClick={end}>Cancel</Button>
          <Button kind="primary" disabled={begun !== current}>
            Apply
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

export async function createDashboard(name: string, spec: Partial<Spec>) {
  const saved = await saveDashboard(name, { ...spec, dashboard: name, title: name }, 0).catch(
    (error) => {
      const message = `a dashboard named ${name} already exists. Choose another name`;
      throw error.status === 412 ? new ApiError(412, { code: "EXISTS", message }) : error;
    },
  );
  return saved.data;
}

export const NEW_SPEC = { refresh: "30s" };

export function NewDashboardDialog({ onClose }: { onClose: () => void }) {
  const typed = useDraft("new-dashboard", "");
  const { value: name, set: setName } = typed;
  const { error, submit } = useAction();
  const create = async () => {
    beginEditing(await createDashboard(name.trim(), NEW_SPEC));
    typed.drop();
    go(pageAt("dashboards", { name: name.trim() }));
  };
  return (
    <Dialog title="New dashboard" onClose={onClose}>
      <form class="stack" onSubmit={submit(create)}>
        <Field label="Name" isFirst required value={name} onChange={setName} />
        <Fault>{error && describeWithoutLine(error)}</Fault>
        <div class="buttons">
          <Button onClick={ending(typed, onClose)}>Cancel</Button>
          <Button kind="primary">Create</Button>
        </div>
      </form>
    </Dialog>
  );
}

/** `reason` says why the draft cannot replace the original. */
export function CopyDialog({ draft, reason, onClose }: DraftDialogProps & { reason?: string }) {
  const original = draft.base.name;
  const typed = useDraft(`copy ${original}`, `${original} copy`);
  const { value: name, set: setName } = typed;
  const { error, run, submit } = useAction();
  const save = async () => {
    await createDashboard(name.trim(), draft.spec);
    go({ name: name.trim() });
    typed.drop();
    endEditing(original);
  };
  return (
    <Dialog title="Save a copy" onClose={onClose}>
      <form class="stack" onSubmit={submit(save)}>
        {reason && <p class="banner wary">{reason}</p>}
        <Field label="Name" isFirst required value={name} onChange={setName} />
        <Fault>{error && describeWithoutLine(error)}</Fault>
        <div class="buttons">
          {reason && (
            <Button onClick={() => run(async () => downloadYaml(original, await yamlOf(draft)))}>
              Download changed file
            </Button>
          )}
          <Button onClick={ending(typed, onClose)}>Cancel</Button>
          <Button kind="primary">Save copy</Button>
        </div>
      </form>
    </Dialog>
  );
}
