// The personal tokens of whoever is signed in.
import { useState } from "preact/hooks";
import { Button, Fault, Field, splitNames, useAction } from "../../editing/controls";
import { binder, ending, useDraft } from "../../state/use_draft";
import { Dialog } from "../../ui/dialog";
import { describe } from "../../ui/toast";
import { createToken, type Key, loadTokens, type NewKey, revokeToken } from "../api/access";
import { Action, When } from "../parts/cells";
import { Checks } from "../parts/checks";
import { Preview } from "../parts/dialogs";
import { Listing } from "../parts/listing";
import { LoadState } from "../parts/notes";
import { caller, closeDialog, may, openDialog, refresh, useCurrent } from "../state";
import { accessOf } from "./grants";
import { SCOPES } from "./key_dialogs";
import { NewSecret } from "./new_secret";

const LIFETIMES = [
  ["1d", "In a day"],
  ["7d", "In a week"],
  ["30d", "In 30 days"],
] as const;

function NewTokenDialog({ onCreated }: { onCreated: (token: NewKey) => void }) {
  const draft = useDraft("new-token", {
    description: "",
    lifetime: "7d",
    access: "",
    indexes: "",
    roles: [] as string[],
  });
  const { description, lifetime, access, indexes, roles } = draft.value;
  const { isBusy, error, submit } = useAction();
  const bind = binder(draft);
  const end = ending(draft, closeDialog);
  const grants = caller.data.value?.grants ?? [];
  const ownRoles = grants
    .filter(({ through }) => through.startsWith("role "))
    .map(({ through, can }) => [through.slice("role ".length), can.join(", ")] as const);
  const choices = [
    ["", "All of my rights"] as const,
    ...(ownRoles.length > 0 ? [["roles", "Some of my roles…"] as const] : []),
    ...(may("admin") || ownRoles.length < grants.length ? SCOPES : []),
  ];
  const hasScope = access !== "" && access !== "roles";
  const create = async () => {
    const { data } = await createToken({
      description: description.trim(),
      expires_in: lifetime,
      ...(access === "roles" && { roles }),
      ...(hasScope && { scope: access, indexes: splitNames(indexes) }),
    });
    onCreated(data);
    end();
    refresh();
  };
  return (
    <Dialog title="New personal token" onClose={closeDialog}>
      <form class="stack" onSubmit={submit(create)}>
        <div class="form-row">
          <Field label="Description" required isFirst {...bind("description")} />
          <Field label="Expires" options={LIFETIMES} {...bind("lifetime")} />
        </div>
        <Field label="Access" options={choices} {...bind("access")} />
        {access === "roles" && (
          <Checks
            label="Roles"
            options={ownRoles}
            chosen={roles}
            onChange={bind("roles").onChange}
          />
        )}
        {hasScope && <Field label="Indexes" placeholder="The same as mine" {...bind("indexes")} />}
        <Fault>{error && describe(error)}</Fault>
        <div class="buttons">
          <Button onClick={end}>Cancel</Button>
          <Button kind="primary" disabled={isBusy || (access === "roles" && roles.length === 0)}>
            Create token
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

const RevokeTokenDialog = ({ id, description }: Key) => (
  <Preview
    title={`Revoke the token ${description}?`}
    verb="Revoke"
    get={loadTokens}
    commit={() => revokeToken(id).then(() => `Revoked ${description}.`)}
  >
    {({ tokens }) => (
      <p>
        Its clients are refused at once. Last used:{" "}
        <When
          time={tokens.find((token) => token.id === id)?.last_used_at ?? null}
          otherwise="never"
        />
      </p>
    )}
  </Preview>
);

export function Tokens() {
  const load = useCurrent(loadTokens);
  const [created, setCreated] = useState<NewKey | null>(null);
  return (
    <>
      {created && (
        <NewSecret
          noun="token"
          name={created.description}
          token={created.token}
          onDone={() => setCreated(null)}
        />
      )}
      <LoadState load={load} />
      <Listing
        title="Your tokens"
        rows={load.data.value?.tokens}
        keyOf={({ id }) => id}
        empty="A token lets a script, logcli or a shipper act as you for up to 30 days."
        columns={[
          { name: "Description", cell: ({ description }) => <b>{description}</b> },
          { name: "Token", cell: ({ prefix }) => <code>{prefix}…</code> },
          { name: "Access", cell: (token) => accessOf(token) || "None any more" },
          {
            name: "Last used",
            cell: (token) => <When time={token.last_used_at} otherwise="Never" />,
          },
          { name: "Expires", cell: ({ expires_at }) => <When time={expires_at} /> },
        ]}
        tools={
          <Button
            kind="primary"
            onClick={() => openDialog(<NewTokenDialog onCreated={setCreated} />)}
          >
            New token
          </Button>
        }
        actions={(token) => (
          <Action
            verb="Revoke"
            of={token.description}
            isDangerous
            onClick={() => openDialog(<RevokeTokenDialog {...token} />)}
          />
        )}
      />
    </>
  );
}
