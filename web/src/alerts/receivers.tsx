// The receivers that the caller's rules can notify, with their state.
import type { ComponentChild } from "preact";
import { useState } from "preact/hooks";
import { deleteReceiver, loadReceivers, type Receiver, testReceiver } from "../api/receivers";
import { Button, Confirm } from "../editing/controls";
import { counted } from "../format/number";
import { usePoll } from "../state/load";
import { LastKnown } from "../ui/last_known";
import { say, sayFailure } from "../ui/toast";
import { Rows, State, When } from "./parts";
import { ReceiverDialog } from "./receiver_dialog";
import { RECEIVER_TYPES } from "./receiver_form";
import { canEdit, POLL_MS } from "./state";

const ownerOf = ({ audience, team }: Receiver) =>
  team ?? (audience === undefined ? "Configuration file" : audience ? "Restricted keys" : "Server");

export function Receivers() {
  const load = usePoll(loadReceivers, POLL_MS);
  const [dialog, setDialog] = useState<ComponentChild>(null);
  const close = () => setDialog(null);
  const reload = () => load.start(({ signal }) => loadReceivers(signal));
  const edit = (receiver?: Receiver) =>
    setDialog(<ReceiverDialog receiver={receiver} onSaved={reload} onClose={close} />);
  const remove = (receiver: Receiver) =>
    setDialog(
      <Confirm
        title={`Delete ${receiver.name}?`}
        verb="Delete receiver"
        onConfirm={() => deleteReceiver(receiver).then(reload)}
        onClose={close}
      >
        <p>Its queued messages fail, and its secrets cannot be restored.</p>
      </Confirm>,
    );
  const test = (receiver: Receiver) =>
    testReceiver(receiver).then(({ data: { error } }) => {
      say(error ? `The test failed: ${error}` : `${receiver.name} accepted the test message.`);
      reload();
    }, sayFailure);
  const action = (verb: string, run: (receiver: Receiver) => unknown, receiver: Receiver) => (
    <button
      type="button"
      class="link"
      aria-label={`${verb} ${receiver.name}`}
      onClick={() => run(receiver)}
    >
      {verb}
    </button>
  );
  const all = load.data.value?.receivers;
  return (
    <section aria-label="Receivers">
      <LastKnown of={[load]} />
      {all?.length === 0 && <p class="soft">There are no receivers yet, so rules notify nobody.</p>}
      {!!all?.length && (
        <Rows class="" head={["Receiver", "Owner", "State", "Last delivery", "Actions"]}>
          {all.map((receiver) => (
            <tr key={`${receiver.audience} ${receiver.name}`}>
              <td class="whole">
                <b>{receiver.name}</b>{" "}
                <span class="faint">{RECEIVER_TYPES[receiver.type]?.label}</span>
                {receiver.error && <div class="error">{receiver.error}</div>}
              </td>
              <td class="tight">{ownerOf(receiver)}</td>
              <td class="tight">
                {receiver.state && <State state={receiver.state} />}
                {!!receiver.queued && ` ${counted(receiver.queued, "message")} queued`}
              </td>
              <td class="tight">
                {receiver.state && <When time={receiver.last_success ?? null} />}
              </td>
              <td class="tight">
                {canEdit() && (
                  <div class="row-actions">
                    {action("Test", test, receiver)}
                    {receiver.state && receiver.audience !== undefined && (
                      <>
                        {action("Edit", edit, receiver)}
                        {action("Delete", remove, receiver)}
                      </>
                    )}
                  </div>
                )}
              </td>
            </tr>
          ))}
        </Rows>
      )}
      {canEdit() && <Button onClick={() => edit()}>New receiver</Button>}
      {dialog}
    </section>
  );
}
