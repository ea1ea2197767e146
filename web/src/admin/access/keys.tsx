// API keys, or the caller's own rights if they may not see the keys.
import { useState } from "preact/hooks";
import type { Column } from "../../cluster/plain_table";
import { Button } from "../../editing/controls";
import { type Key, loadKeys, type NewKey } from "../api/access";
import { Action, Noted, State, When } from "../parts/cells";
import { Listing } from "../parts/listing";
import { LoadState, Notes, Snippet } from "../parts/notes";
import { caller, may, openDialog, useCurrent, whyNot } from "../state";
import { RefusedClients, Sessions } from "./clients";
import { accessOf, Grants, GrantsDialog, Reach } from "./grants";
import { NewKeyDialog, RevokeDialog } from "./key_dialogs";

const MOODS = { active: "good", expired: "wary", revoked: "" } as const;

const isOwn = ({ id }: Key) => id === caller.data.value?.key?.id;

const COLUMNS: Column<Key>[] = [
  {
    name: "Name",
    cell: (key) => (
      <Noted note={key.description}>
        <b>{key.name}</b> {isOwn(key) && <span class="badge">you</span>}
      </Noted>
    ),
  },
  { name: "Key", cell: ({ prefix }) => <code>{prefix}…</code> },
  { name: "State", cell: ({ state }) => <State mood={MOODS[state]}>{state}</State> },
  { name: "Access", cell: accessOf },
  {
    name: "Indexes",
    cell: (key) => (key.roles?.length ? <span class="faint">By role</span> : <Reach {...key} />),
  },
  { name: "Last used", cell: (key) => <When time={key.last_used_at} otherwise="Never" /> },
  { name: "Expires", cell: (key) => <When time={key.expires_at} otherwise="Never" /> },
];

function KeyList() {
  const load = useCurrent(loadKeys);
  const [showsRevoked, setShowsRevoked] = useState(false);
  // Not in a dialog, which a stray click would close.
  const [created, setCreated] = useState<NewKey | null>(null);
  const keys = load.data.value?.keys;
  return (
    <>
      {created && (
        <div class="admin-card secret" role="alert">
          <div class="admin-heading">
            <h2>Copy the key {created.name} now. It cannot be shown again.</h2>
            <Button onClick={() => setCreated(null)}>Done</Button>
          </div>
          <Snippet label="the new key" text={created.token} />
        </div>
      )}
      <LoadState load={load} />
      <Listing
        title="API keys"
        rows={keys?.filter(({ state }) => showsRevoked || state !== "revoked")}
        keyOf={({ id }) => id}
        columns={COLUMNS}
        tools={
          <>
            <label class="check-row">
              <input
                type="checkbox"
                checked={showsRevoked}
                onChange={() => setShowsRevoked(!showsRevoked)}
              />
              Show revoked
            </label>
            <Button
              kind="primary"
              onClick={() => openDialog(<NewKeyDialog onCreated={setCreated} />)}
            >
              New key
            </Button>
          </>
        }
        actions={(key) =>
          key.state !== "revoked" && (
            <>
              <Action
                verb="Explain"
                of={key.name}
                onClick={() => openDialog(<GrantsDialog of={key} />)}
              />
              {!isOwn(key) && (
                <Action
                  verb="Revoke"
                  of={key.name}
                  isDangerous
                  onClick={() => openDialog(<RevokeDialog doomed={key} keys={keys ?? []} />)}
                />
              )}
            </>
          )
        }
      />
      <p class="admin-footnote">
        "Last used" is updated hourly. To replace your own key, run{" "}
        <code>lynxdb keys rotate-root</code>.
      </p>
    </>
  );
}

export function Keys() {
  const { mode, grants = [] } = caller.data.value ?? {};
  return (
    <>
      <Notes
        texts={[
          mode === "observe" &&
            "Keys are not enforced yet. Once no legitimate client would be refused, set `auth.mode: enforce`",
        ]}
      />
      <Notes mood={mode === "off" ? "wary" : ""} texts={[whyNot("keys")]} />
      {may("keys") ? <KeyList /> : <Grants title="Your access" grants={grants} />}
      {may("audit") && (
        <>
          <Sessions />
          <RefusedClients />
        </>
      )}
    </>
  );
}
