// The people who are signed in, and the clients that were turned away.
import { rounded } from "../../format/number";
import { sentence } from "../../ui/toast";
import {
  endSessionOf,
  isToken,
  type Key,
  loadGrants,
  loadRefusedClients,
  loadSessions,
} from "../api/access";
import { Action, Noted, When } from "../parts/cells";
import { Preview } from "../parts/dialogs";
import { Listing } from "../parts/listing";
import { LoadState, Prose } from "../parts/notes";
import { openDialog, useCurrent } from "../state";
import { accessOf, Grants, GrantsDialog } from "./grants";

const EndSessionDialog = ({ id, name }: Key) => (
  <Preview
    title={`Sign out ${name}?`}
    verb="End session"
    get={(signal) => loadGrants(signal, id)}
    commit={() => endSessionOf(id).then(() => `Ended the session of ${name}.`)}
  >
    {({ grants }) => (
      <>
        <Grants title="Rights of this session" grants={grants} />
        <p>
          Their personal tokens end too. They can sign in again unless you also remove them at your
          identity provider.
        </p>
      </>
    )}
  </Preview>
);

const EndTokenDialog = ({ id, name, description }: Key) => (
  <Preview
    title={`Revoke the token ${description} of ${name}?`}
    verb="Revoke"
    get={loadSessions}
    commit={() => endSessionOf(id).then(() => `Revoked ${description}.`)}
  >
    {() => <p>Its clients are refused at once. Their sessions and other tokens go on.</p>}
  </Preview>
);

export function Sessions() {
  const load = useCurrent(loadSessions);
  return (
    <>
      <LoadState load={load} />
      <Listing
        title="Signed-in people"
        rows={load.data.value?.sessions}
        keyOf={({ id }) => id}
        columns={[
          {
            name: "Person",
            cell: (key) => (
              <Noted note={isToken(key) && `token ${key.description}`}>
                <b>{key.name}</b>
              </Noted>
            ),
          },
          { name: "Access", cell: accessOf },
          { name: "Since", cell: ({ created_at }) => <When time={created_at} /> },
          { name: "Until", cell: ({ expires_at }) => <When time={expires_at} /> },
        ]}
        actions={(session) => (
          <>
            <Action
              verb="Explain"
              of={session.name}
              onClick={() => openDialog(<GrantsDialog of={session} />)}
            />
            <Action
              verb={isToken(session) ? "Revoke" : "Sign out"}
              of={isToken(session) ? `${session.description} of ${session.name}` : session.name}
              isDangerous
              onClick={() =>
                openDialog(
                  isToken(session) ? (
                    <EndTokenDialog {...session} />
                  ) : (
                    <EndSessionDialog {...session} />
                  ),
                )
              }
            />
          </>
        )}
      />
    </>
  );
}

export function RefusedClients() {
  const load = useCurrent(loadRefusedClients);
  return (
    <>
      <LoadState load={load} />
      <Listing
        title="Refused in the last 24 hours"
        rows={load.data.value?.refused}
        keyOf={(row) => JSON.stringify(row)}
        empty="No client was refused."
        columns={[
          {
            name: "Client",
            cell: ({ client, user_agent }) => (
              <Noted note={user_agent}>
                <b>{client}</b>
              </Noted>
            ),
          },
          { name: "Key", cell: ({ key }) => key || "–" },
          { name: "Wanted", cell: ({ wanted }) => wanted },
          {
            name: "Reason",
            cell: ({ reason, mode }) => (
              <Noted note={mode === "observe" && "Served anyway in observe mode"}>
                <Prose text={sentence(reason)} />
              </Noted>
            ),
          },
          { name: "Requests", isNumber: true, cell: ({ requests }) => rounded(requests) },
          { name: "Last", cell: ({ last_seen }) => <When time={last_seen} /> },
        ]}
      />
    </>
  );
}
