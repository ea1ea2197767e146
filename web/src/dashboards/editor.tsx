// The buttons and dialogs of a dashboard that is being edited.
import { useState } from "preact/hooks";
import { type Dashboard, type PanelSpec, type Scope, saveDashboard } from "../api/dashboards";
import { asApiError } from "../api/http";
import { Button, Confirm, describeWithoutLine, Fault, useAction } from "../editing/controls";
import { counted } from "../format/number";
import { say, sentence } from "../ui/toast";
import { CopyDialog, editChecked, SettingsDialog, YamlDialog } from "./dialogs";
import { type Draft, endEditing, sourceOf, undo, withKeyOf } from "./draft";
import { PanelDialog } from "./panel_dialog";

const FROM_FILE =
  "This dashboard comes from a file, and the next lynxdb apply would overwrite your changes. Save a copy, or download the changed file and apply it.";
const CONFLICT =
  "Somebody else changed or deleted this dashboard while you were editing it. Save your version as a copy, download it, or cancel to see their change.";

interface EditorProps {
  draft: Draft;
  scope: Scope;
  /** The position of the panel whose form is open. One past the end adds a panel. */
  opened: number | null;
  onOpen: (index: number | null) => void;
  onSaved: (dashboard: Dashboard) => void;
  onConflict: () => void;
}

export function Editor({ draft, scope, opened, onOpen, onSaved, onConflict }: EditorProps) {
  const { base, spec, earlier } = draft;
  const [dialog, setDialog] = useState<"settings" | "yaml" | "discard" | null>(null);
  const [whyCopy, setWhyCopy] = useState("");
  const close = () => setDialog(null);
  const { error, run } = useAction();
  const discard = async () => endEditing(base.name);
  const save = async () => {
    if (earlier.length === 0) return discard();
    if (base.from_apply) return setWhyCopy(FROM_FILE);
    try {
      const { data } = await saveDashboard(base.name, sourceOf(draft), base.revision);
      onSaved(data);
      endEditing(base.name);
      say([`Saved ${data.spec.title}.`, ...data.warnings.map(sentence)].join(" "));
    } catch (thrown) {
      const { status, failure } = asApiError(thrown);
      if (failure.code === "MANAGED_BY_APPLY") setWhyCopy(FROM_FILE);
      else if (status === 412) setWhyCopy(CONFLICT);
      else throw thrown;
      onConflict();
    }
  };
  const applyPanel = (index: number, panel: PanelSpec) =>
    editChecked(draft, {
      panels: spec.panels.toSpliced(index, 1, withKeyOf(spec.panels[index], panel)),
    });
  return (
    <section class="edit-bar" aria-label="Editing">
      <Button onClick={() => onOpen(spec.panels.length)}>Add panel</Button>
      <Button onClick={() => setDialog("settings")}>Settings</Button>
      <Button onClick={() => setDialog("yaml")}>YAML</Button>
      <Button disabled={earlier.length === 0} onClick={() => undo(draft)}>
        Undo
      </Button>
      <span class="edit-advice">
        {base.builtin
          ? "Saving makes your own version of this built-in dashboard."
          : "Drag a panel's handles to move or resize it, or focus one and press the arrow keys."}
      </span>
      <Fault>{error && describeWithoutLine(error)}</Fault>
      <div class="buttons">
        <Button onClick={() => (earlier.length ? setDialog("discard") : discard())}>Cancel</Button>
        <Button kind="primary" onClick={() => run(save)}>
          Save
        </Button>
      </div>
      {opened !== null && (
        <PanelDialog
          of={{ name: base.name, panels: spec.panels }}
          panel={spec.panels[opened]}
          scope={scope}
          onApply={(panel) => applyPanel(opened, panel)}
          onClose={() => onOpen(null)}
        />
      )}
      {dialog === "settings" && <SettingsDialog draft={draft} onClose={close} />}
      {dialog === "yaml" && <YamlDialog draft={draft} onClose={close} />}
      {dialog === "discard" && (
        <Confirm title="Discard your changes?" verb="Discard" onConfirm={discard} onClose={close}>
          <p>This loses {counted(earlier.length, "unsaved change")}.</p>
        </Confirm>
      )}
      {whyCopy && <CopyDialog draft={draft} reason={whyCopy} onClose={() => setWhyCopy("")} />}
    </section>
  );
}
