// The last backup, an unfinished restore, and the commands for the rest.
import { useState } from "preact/hooks";
import { now, serverUrl } from "../../api/http";
import { Button, Field } from "../../editing/controls";
import { duration } from "../../format/number";
import { DAY_MS } from "../../format/time";
import { finishRestore, loadStorageStatus } from "../api/data";
import { Facts, When } from "../parts/cells";
import { Preview } from "../parts/dialogs";
import { LoadState, Notes, Snippet } from "../parts/notes";
import { caller, openDialog, useWatched } from "../state";
import { backupCommands } from "./backup_commands";
import { Deletions } from "./deletions";
import { Verify } from "./verify";

const EXAMPLE_LOCATION = "/mnt/backups/logs";
const RECENT_MS = 2 * DAY_MS;

const FinishDialog = () => (
  <Preview
    title="Finish the restore?"
    verb="Resume expiry"
    get={loadStorageStatus}
    commit={() => finishRestore().then(() => "The restore is finished.")}
  >
    {({ retention }) => (
      <>
        <Facts of={{ Retention: retention.configured }} />
        <Deletions title="Will be deleted" rows={retention.pending} isUndated />
        <Notes
          mood="bad"
          texts={[
            "Events beyond these limits are deleted after a grace period. Dropped indexes get no new one, so undo those drops first",
          ]}
        />
      </>
    )}
  </Preview>
);

function LastBackup({ time }: { time?: string }) {
  const ageMs = time ? now() - Date.parse(time) : Infinity;
  const age = ageMs < 120_000 ? "just now" : `${duration(ageMs)} ago`;
  return (
    <div class="tile">
      <h2>
        <i class={`dot ${ageMs < RECENT_MS ? "good" : "wary"}`} />
        {time ? `Last backup ${age}` : "No backup yet"}
      </h2>
      <p class="faint">
        {time ? (
          <>
            It has the events that were stored by <When time={time} />.
          </>
        ) : (
          "Replication does not protect against a deleted bucket or a mistake. Schedule the first command below."
        )}
      </p>
    </div>
  );
}

function Commands() {
  const [location, setLocation] = useState("");
  const commands = backupCommands(location.trim() || EXAMPLE_LOCATION, serverUrl());
  return (
    <div class="admin-card">
      <h2>On the command line</h2>
      <p class="faint">
        The server has no access to the backups. Run these on a machine that can reach both
        {caller.data.value?.key && (
          <>
            , after <code>lynxdb login</code> with an admin key
          </>
        )}
        .
      </p>
      <Field
        label="Location"
        placeholder={EXAMPLE_LOCATION}
        hint="A directory or s3://BUCKET/PREFIX. It only fills in the commands."
        isCode
        value={location}
        onChange={setLocation}
      />
      {Object.entries(commands).map(([label, text]) => (
        <div key={label} class="form-field">
          <span>{label}</span>
          <Snippet label={label} text={text} />
        </div>
      ))}
    </div>
  );
}

export function Backups() {
  const load = useWatched(loadStorageStatus);
  const status = load.data.value;
  return (
    <>
      <LoadState load={load} />
      {status?.restore && (
        <div class="banner wary admin-heading">
          <p>
            This server was restored from a backup. Nothing expires and no alerts are sent until you
            finish the restore.
          </p>
          <Button onClick={() => openDialog(<FinishDialog />)}>Finish restore</Button>
        </div>
      )}
      {status && <LastBackup time={status.last_backup} />}
      <Verify />
      <Commands />
    </>
  );
}
