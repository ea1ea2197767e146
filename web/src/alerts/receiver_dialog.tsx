// Creates or changes a receiver.
import type { ComponentProps } from "preact";
import { useState } from "preact/hooks";
import { loadReceiverText, type Receiver, type ReceiverText, saveReceiver } from "../api/receivers";
import { Button, describeWithoutLine, Fault, Field, useAction } from "../editing/controls";
import { useLoad } from "../state/load";
import { Dialog } from "../ui/dialog";
import { Failure } from "../ui/failure";
import { say, sentence } from "../ui/toast";
import { formOf, RECEIVER_TYPES, textOf } from "./receiver_form";

const TYPES = Object.entries(RECEIVER_TYPES).map(([type, { label }]) => [type, label] as const);

const FIELDS: Record<string, Omit<ComponentProps<typeof Field>, "value" | "onChange">> = {
  url: { label: "URL", hint: "An administrator must have allowed its host." },
  to: { label: "To", hint: "Addresses, separated by commas.", required: true },
  routing_key: { label: "Routing key", required: true },
  bot_token: { label: "Bot token", required: true },
  chat_id: { label: "Chat", required: true },
  token: { label: "Bearer token" },
  username: { label: "Username" },
  password: { label: "Password" },
  headers: { label: "Headers", rows: 2, placeholder: "X-Api-Key: value" },
  body: {
    label: "Body template",
    rows: 5,
    placeholder: '{"title": "{{ .rule }} is {{ .status }}"}',
    hint: "Without one, the body is that of Alertmanager's webhooks. Your team can read it.",
  },
  content_type: {
    label: "Type of the body",
    options: [
      ["", "JSON"],
      ["application/x-www-form-urlencoded", "Form"],
      ["text/plain", "Plain text"],
    ],
  },
};

interface Props {
  /** None for a new one. */
  receiver?: Receiver;
  onSaved: () => unknown;
  onClose: () => void;
}

function Form({ receiver, stored, onSaved, onClose }: Props & { stored: ReceiverText }) {
  // Not a draft, which would put the secrets into the browser's storage.
  const [form, setForm] = useState(() => formOf(stored.text));
  const bind = (key: string) => ({
    value: form[key] ?? "",
    onChange: (value: string) => setForm((newest) => ({ ...newest, [key]: value })),
  });
  const { error, submit } = useAction();
  const save = async () => {
    const address = receiver ?? { name: form.receiver?.trim() ?? "", team: form.team?.trim() };
    const { data } = await saveReceiver(address, { ...stored, text: textOf(form, stored.text) });
    await onSaved();
    say([`Saved ${address.name}.`, ...data.warnings.map(sentence)].join(" "));
    onClose();
  };
  return (
    <form class="stack" onSubmit={submit(save)}>
      {!receiver && <Field label="Name" isFirst required {...bind("receiver")} />}
      {!receiver && <Field label="Team" placeholder="Your own" {...bind("team")} />}
      <Field label="Type" options={TYPES} {...bind("type")} />
      {RECEIVER_TYPES[form.type ?? ""]?.keys.map((key) => (
        <Field key={key} label={key} isCode {...FIELDS[key]} {...bind(key)} />
      ))}
      <p class="soft">
        Secrets, and the path of a URL, cannot be read back. Leave {"<secret>"} in place to keep
        one. If you change the URL or the type, enter them again.
      </p>
      <Fault>{error && describeWithoutLine(error)}</Fault>
      <div class="buttons">
        <Button onClick={onClose}>Cancel</Button>
        <Button kind="primary">Save receiver</Button>
      </div>
    </form>
  );
}

function StoredForm(props: Props & { receiver: Receiver }) {
  const load = useLoad<ReceiverText>(({ signal }) => loadReceiverText(props.receiver, signal), []);
  const stored = load.data.value;
  return stored ? <Form {...props} stored={stored} /> : <Failure of={[load]} />;
}

export const ReceiverDialog = ({ receiver, ...props }: Props) => (
  <Dialog title={receiver ? `Receiver ${receiver.name}` : "New receiver"} onClose={props.onClose}>
    {receiver ? (
      <StoredForm {...props} receiver={receiver} />
    ) : (
      <Form {...props} stored={{ revision: 0, text: "" }} />
    )}
  </Dialog>
);
