// Creating and revoking a key.
import { useState } from "preact/hooks";
import { Button, Fault, Field, splitNames, useAction } from "../../editing/controls";
import { binder, ending, useDraft } from "../../state/use_draft";
import { Dialog } from "../../ui/dialog";
import { describe } from "../../ui/toast";
import { createKey, type Key, loadRulesOfKey, type NewKey, revokeKey } from "../api/access";
import { useDefinitions } from "../definitions/list";
import { Facts, When } from "../parts/cells";
import { Checks } from "../parts/checks";
import { Preview } from "../parts/dialogs";
import { LoadState, Notes } from "../parts/notes";
import { closeDialog, refresh } from "../state";
import { accessOf } from "./grants";
import { ROLE } from "./roles";

export const SCOPES = [
  ["ingest", "ingest: send events"],
  ["query", "query: search, and edit dashboards"],
  ["alerts", "alerts: query, and change alert rules"],
  ["admin", "admin: everything except keys"],
] as const;

const ACCESS = [...SCOPES, ["root", "root: everything"], ["roles", "Choose roles…"]] as const;

const LIFETIMES = [
  ["", "Never"],
  ["1d", "In a day"],
  ["30d", "In 30 days"],
  ["90d", "In 90 days"],
  ["1y", "In a year"],
] as const;

function RoleChoice(props: { chosen: string[]; onChange: (roles: string[]) => void }) {
  const { load, rows } = useDefinitions(ROLE);
  if (!rows) return <LoadState load={load} />;
  if (rows.length === 0) return <p>There are no roles yet. Create one under Roles and teams.</p>;
  return (
    <Checks
      label="Roles"
      options={rows.map(({ name, settings }) => [name, settings.text("can")])}
      {...props}
    />
  );
}

export function NewKeyDialog({ onCreated }: { onCreated: (key: NewKey) => void }) {
  const draft = useDraft("new-key", {
    name: "",
    description: "",
    access: "ingest",
    indexes: "",
    sources: "",
    lifetime: "",
    roles: [] as string[],
  });
  const form = draft.value;
  const { roles } = form;
  const { isBusy, error, submit } = useAction();
  const bind = binder(draft);
  const end = ending(draft, closeDialog);
  const rights = () => {
    if (form.access === "roles") return { roles };
    if (form.access === "root") return { root: true };
    return {
      scope: form.access,
      indexes: splitNames(form.indexes),
      sources: splitNames(form.sources),
    };
  };
  const create = async () => {
    const { data } = await createKey({
      name: form.name.trim(),
      description: form.description,
      expires_in: form.lifetime || undefined,
      ...rights(),
    });
    onCreated(data);
    end();
    refresh();
  };
  const lacksRoles = form.access === "roles" && roles.length === 0;
  return (
    <Dialog title="New API key" onClose={closeDialog}>
      <form class="stack" onSubmit={submit(create)}>
        <div class="form-row">
          <Field label="Name" required isFirst {...bind("name")} />
          <Field label="Expires" options={LIFETIMES} {...bind("lifetime")} />
        </div>
        <Field label="Description" {...bind("description")} />
        <Field label="Access" options={ACCESS} {...bind("access")} />
        {form.access === "roles" && <RoleChoice chosen={roles} onChange={bind("roles").onChange} />}
        {"scope" in rights() && (
          <div class="form-row">
            <Field
              label="Indexes"
              placeholder="All"
              hint="Such as web-*, billing"
              {...bind("indexes")}
            />
            <Field
              label="Sources"
              placeholder="All"
              hint="Such as filebeat-*"
              {...bind("sources")}
            />
          </div>
        )}
        <Fault>{error && describe(error)}</Fault>
        <div class="buttons">
          <Button onClick={end}>Cancel</Button>
          <Button kind="primary" disabled={isBusy || lacksRoles}>
            Create key
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

export function RevokeDialog({ doomed, keys }: { doomed: Key; keys: Key[] }) {
  const [heir, setHeir] = useState("");
  const heirs = keys
    .filter(
      ({ id, state, scope }) =>
        id !== doomed.id && state === "active" && scope !== "ingest" && scope !== "query",
    )
    .map(({ id, name, prefix }) => [id, `Give them to ${name} (${prefix}…)`] as const);
  return (
    <Preview
      title={`Revoke the key ${doomed.name}?`}
      verb="Revoke"
      get={(signal) => loadRulesOfKey(doomed.id, signal)}
      commit={() => revokeKey(doomed.id, heir || undefined).then(() => `Revoked ${doomed.name}.`)}
    >
      {({ groups }) => (
        <>
          <Facts
            of={{
              Key: <code>{doomed.prefix}…</code>,
              Access: accessOf(doomed),
              "Last used": <When time={doomed.last_used_at} otherwise="Never" />,
              "Alert rules":
                groups.map(({ group, team }) => (team ? `${group} (${team})` : group)).join(", ") ||
                "None",
            }}
          />
          {groups.length > 0 && (
            <Field
              label="Its alert rules"
              options={[["", "Pause them"], ...heirs]}
              value={heir}
              onChange={setHeir}
            />
          )}
          <Notes
            mood="bad"
            texts={[
              "This cannot be undone. Its clients are refused at once, and some shippers then drop their events",
            ]}
          />
        </>
      )}
    </Preview>
  );
}
