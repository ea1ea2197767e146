// The earlier versions of a definition, each of which can be loaded into its editor.
import { Button } from "../../editing/controls";
import { Dialog } from "../../ui/dialog";
import { type Definition, loadVersions } from "../api/definitions";
import { Action, When } from "../parts/cells";
import { Details } from "../parts/dialogs";
import { Listing } from "../parts/listing";
import { closeDialog, openDialog } from "../state";

const Replace = ({ revision, onAgree }: { revision: number; onAgree: () => void }) => (
  <Dialog title={`Replace your edits with revision ${revision}?`} onClose={closeDialog}>
    <p>What you typed is not saved, and will be lost.</p>
    <div class="buttons">
      <Button onClick={closeDialog}>Keep my edits</Button>
      <Button kind="danger" onClick={onAgree}>
        Replace
      </Button>
    </div>
  </Dialog>
);

interface Props {
  of: Definition;
  /** What the editor holds. */
  typed: string;
  onChoose: (text: string) => void;
}

export function Versions({ of, typed, onChoose }: Props) {
  const load = (revision: number, text: string, saved: { text: string }[]) => {
    const replace = () => {
      onChoose(text);
      closeDialog();
    };
    if (saved.some((each) => each.text === typed)) replace();
    else openDialog(<Replace revision={revision} onAgree={replace} />);
  };
  return (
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
              onClick={() => load(revision, text, [of, ...versions])}
            />
          )}
        />
      )}
    </Details>
  );
}
