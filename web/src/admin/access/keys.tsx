// API keys, or the caller's own rights if they may not see the keys.
import { useState } from "preact/hooks";
import type { Column } from "../../cluster/plain_table";
import { Button } from "../../editing/controls";
import { isToken, type Key, loadKeys, type NewKey } from "../api/access";
import { Action, Noted, State, When } from "../parts/cells";
import { Listing } from "../parts/listing";
import { LoadState, Notes } from "../parts/notes";
import { caller, may, openDialog, useCurrent, whyNot } from "../state";
import { RefusedClients, Sessions } from "./clients";
import { accessOf, Grants, GrantsDialog, Reach } from "./grants";
import { NewKeyDialog, RevokeDialog } from "./key_dialogs";
import { NewSecret } from "./new_secret";
import { EndOverlapDialog, OldSecrets, RotateDialog } from "./rotation";
import { Tokens } from "./tokens";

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
  {
    name: "Key",
    cell: (key) => (
      <>
        <code>{key.prefix}…</code>
        <OldSecrets {...key} />
      </>
    ),
  },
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
  const [created, setCreated] = useState<NewKey | null>(null);
  const keys = load.data.value?.keys;
  return (
    <>
      {created && (
        <NewSecret
          noun="key"
          name={created.name}
          token={created.token}
          onDone={() => setCreated(null)}
        />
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
              {key.state === "active" && (
                <Action
                  verb="Rotate"
                  of={key.name}
                  onClick={() =>
                    openDialog(<RotateDialog of={key} isOwn={isOwn(key)} onRotated={setCreated} />)
                  }
                />
              )}
              {!!key.old_secrets?.length && (
                <Action
                  verb="End overlap"
                  of={key.name}
                  isDangerous
                  onClick={() => openDialog(<EndOverlapDialog {...key} />)}
                />
              )}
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
      <p class="admin-footnote">"Last used" is updated hourly. </p>
    </>
  );
}

export function Keys() {
  const { mode, key, person, grants = [] } = caller.data.value ?? {};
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
      {person && key && !isToken(key) && <Tokens />}
      {may("audit") && (
        <>
          <Sessions />
          <RefusedClients />
        </>
      )}
    </>
  );
}
