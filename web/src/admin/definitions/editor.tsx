// Edits a definition of any kind, as a form and as YAML side by side.
import { useEffect } from "preact/hooks";
import { Conflict } from "../../editing/conflict";
import { Button, Fault } from "../../editing/controls";
import { Resumed } from "../../editing/drafts";
import { Link } from "../../editing/link";
import { YamlEditor } from "../../editing/yaml_editor";
import { useLoad } from "../../state/load";
import { go } from "../../state/place";
import { ending, useDraft } from "../../state/use_draft";
import { type Definition, loadDefinitions } from "../api/definitions";
import { LoadState } from "../parts/notes";
import { dialog, openDialog } from "../state";
import { SettingsForm } from "./form";
import type { Kind } from "./kind";
import { PlanDialog } from "./plan_dialog";
import { settingsOf, withSetting } from "./text";
import { Versions } from "./versions";

const LIST = { name: "" };

function Draft({ section, kind, stored }: { section: string; kind: Kind; stored: Definition }) {
  const base = { text: stored.text, revision: stored.revision };
  const draft = useDraft(
    `definition ${kind.id}/${stored.name}`,
    { base, text: stored.text },
    stored.name ? `the ${kind.noun} ${stored.name}` : `a new ${kind.noun}`,
  );
  const { text, base: begun } = draft.value;
  const setText = (typed: string) => draft.change({ text: typed });
  const leave = ending(draft, () => go(LIST));
  const isOvertaken = begun.revision !== stored.revision;
  // A save went through after its dialog was closed.
  const isSaved = isOvertaken && text === stored.text;
  useEffect(() => void (isSaved && draft.drop()), [isSaved]);
  const settings = settingsOf(text);
  const name = stored.name || settings.text(kind.id);
  const review = (event: Event) => {
    event.preventDefault();
    const edit = { ...stored, revision: begun.revision, name, text };
    openDialog(<PlanDialog kind={kind} edit={edit} onDone={leave} />);
  };
  const form = (
    <SettingsForm kind={kind} hasName={stored.name !== ""} text={text} onChange={setText} />
  );
  const yaml = (
    <div class="form-field">
      <span>YAML</span>
      <YamlEditor text={text} onChange={setText} faultyLine={settings.faultyLine} />
      <Fault>{settings.problem}</Fault>
      <small>
        This text also works as a file for <code>lynxdb apply</code>.
      </small>
    </div>
  );
  return (
    <form class="admin-body" onSubmit={review}>
      <div class="page-head">
        <Link class="crumb" to={LIST}>
          {section}
        </Link>
        <h1>{stored.name || `New ${kind.noun}`}</h1>
        <div class="buttons">
          {stored.revision > 0 && (
            <Button
              onClick={() => openDialog(<Versions of={stored} typed={text} onChoose={setText} />)}
            >
              History
            </Button>
          )}
          <Button onClick={leave}>Cancel</Button>
          <Button kind="primary" disabled={!name && settings.problem !== ""}>
            Review and save
          </Button>
        </div>
      </div>
      <Resumed draft={draft} />
      {isOvertaken && !isSaved && (
        <Conflict
          noun={kind.noun}
          before={begun.revision ? begun.text : ""}
          now={stored.revision ? stored.text : null}
          onKeep={() => draft.change({ base })}
          onDiscard={draft.drop}
        />
      )}
      <div class="admin-halves">
        <div class="stack">
          {form}
          {kind.Aside && yaml}
        </div>
        {kind.Aside ? <kind.Aside text={text} /> : yaml}
      </div>
    </form>
  );
}

export function Editor({ name, ...props }: { section: string; kind: Kind; name: string }) {
  const { id, template = "" } = props.kind;
  // Again around each review, which is where a change by somebody else comes to light.
  const load = useLoad<{ definitions: Definition[] }>(
    ({ signal }) => loadDefinitions(id, signal),
    [dialog.value === null],
  );
  if (!load.data.value) return <LoadState load={load} />;
  const blank = { kind: id, name, revision: 0, text: withSetting("", id, name) + template };
  return (
    <Draft
      {...props}
      stored={load.data.value.definitions.find((each) => each.name === name) ?? blank}
    />
  );
}
