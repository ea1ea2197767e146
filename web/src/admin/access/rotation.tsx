// Giving a key a new secret, and ending its old ones.
import { useState } from "preact/hooks";
import { Button, Fault, Field, useAction } from "../../editing/controls";
import { Dialog } from "../../ui/dialog";
import { describe } from "../../ui/toast";
import { endOverlap, type Key, loadKeys, type NewKey, rotateKey } from "../api/access";
import { When } from "../parts/cells";
import { Preview } from "../parts/dialogs";
import { Notes } from "../parts/notes";
import { closeDialog, refresh } from "../state";

const OVERLAPS = [
  ["1h", "In an hour"],
  ["24h", "In a day"],
  ["7d", "In a week"],
  ["30d", "In 30 days"],
  ["0", "At once"],
] as const;

const CUTS_OFF =
  "Clients with an old secret are refused at once, and some shippers then drop their events";

export const OldSecrets = ({ old_secrets = [] }: Partial<Key>) => (
  <>
    {old_secrets.map(({ prefix, expires_at }) => (
      <small key={prefix}>
        old secret {prefix}… ends <When time={expires_at} />
      </small>
    ))}
  </>
);

export function RotateDialog(props: { of: Key; isOwn: boolean; onRotated: (key: NewKey) => void }) {
  const [overlap, setOverlap] = useState("24h");
  const { isBusy, error, submit } = useAction();
  // The page would be signed out before it had shown the new secret.
  const options = OVERLAPS.filter(([value]) => !props.isOwn || value !== "0");
  const rotate = async () => {
    props.onRotated((await rotateKey(props.of.id, overlap)).data);
    closeDialog();
    refresh();
  };
  return (
    <Dialog title={`Rotate the key ${props.of.name}?`} onClose={closeDialog}>
      <form class="stack" onSubmit={submit(rotate)}>
        <p>It gets a new secret, and keeps its rights, its quota and all that it owns.</p>
        <Field
          label="The old secret ends"
          options={options}
          value={overlap}
          onChange={setOverlap}
        />
        <Notes mood="bad" texts={[overlap === "0" && CUTS_OFF]} />
        <Fault>{error && describe(error)}</Fault>
        <div class="buttons">
          <Button onClick={closeDialog}>Cancel</Button>
          <Button kind="primary" disabled={isBusy}>
            Rotate
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

export const EndOverlapDialog = ({ id, name }: Key) => (
  <Preview
    title={`End the old secrets of ${name}?`}
    verb="End now"
    get={loadKeys}
    commit={() => endOverlap(id).then(() => `Only the newest secret of ${name} works now.`)}
  >
    {({ keys }) => (
      <>
        <OldSecrets {...keys.find((key) => key.id === id)} />
        <Notes mood="bad" texts={[CUTS_OFF]} />
      </>
    )}
  </Preview>
);
