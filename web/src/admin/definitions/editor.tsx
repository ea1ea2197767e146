// Edits a definition of any kind, as a form and as YAML side by side.
import { useState } from "preact/hooks";
import { Button, Fault } from "../../editing/controls";
import { Link } from "../../editing/link";
import { useUnsavedWarning } from "../../editing/page";
import { YamlEditor } from "../../editing/yaml_editor";
import { useLoad } from "../../state/load";
import { go } from "../../state/place";
import { type Definition, loadDefinitions, loadVersions } from "../api/definitions";
import { Action, When } from "../parts/cells";
import { Details } from "../parts/dialogs";
import { Listing } from "../parts/listing";
import { LoadState } from "../parts/notes";
import { closeDialog, openDialog } from "../state";
import { SettingsForm } from "./form";
import type { Kind } from "./kind";
import { PlanDialog } from "./plan_dialog";
import { settingsOf, withSetting } from "./text";

const LIST = { name: "" };

const Versions = ({ of, onChoose }: { of: Definition; onChoose: (text: string) => void }) => (
  <Details title={`History of ${of.name}`} get={(signal) => loadVersions(of, signal)}>
    {({ versions }) => (
      <Listing
        title="Earlier versions"
        rows={versions}
        keyOf={({ revision }) => revision}
        empty="There are no earlier versions."
        columns={[
          { name: "Text", cell: ({ text }) => <pre>{text}</pre> },
          { name: "Saved", cell: ({ saved_at }) => <When time={saved_at} /> },
          { name: "By", cell: ({ author }) => author || "–" },
        ]}
        actions={({ revision, text }) => (
          <Action
            verb="Load"
            of={`revision ${revision}`}
            onClick={() => {
              onChoose(text);
              closeDialog();
            }}
          />
        )}
      />
    )}
  </Details>
);

function Draft({ section, kind, stored }: { section: string; kind: Kind; stored: Definition }) {
  const [text, setText] = useState(stored.text);
  useUnsavedWarning(text !== stored.text);
  const settings = settingsOf(text);
  const name = stored.name || settings.text(kind.id);
  const review = (event: Event) => {
    event.preventDefault();
    openDialog(<PlanDialog kind={kind} edit={{ ...stored, name, text }} onDone={() => go(LIST)} />);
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
            <Button onClick={() => openDialog(<Versions of={stored} onChoose={setText} />)}>
              History
            </Button>
          )}
          <Button onClick={() => go(LIST)}>Cancel</Button>
          <Button kind="primary" disabled={!name && settings.problem !== ""}>
            Review and save
          </Button>
        </div>
      </div>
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
  // Loaded once: a newer revision would let the draft overwrite somebody else's change.
  const load = useLoad<{ definitions: Definition[] }>(
    ({ signal }) => loadDefinitions(id, signal),
    [],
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
