// When a saved search runs by itself, who gets its result, and how its runs went.
import { useState } from "preact/hooks";
import { When } from "../../alerts/parts";
import { loadAlerts, type Overview } from "../../api/alerts";
import { request } from "../../api/http";
import type { SavedSearch } from "../../api/saved";
import { Button, Fault, Field, useAction } from "../../editing/controls";
import { counted } from "../../format/number";
import { useLoad } from "../../state/load";
import { canEdit, canEditAlerts, knowsRights } from "../../state/session";
import { Dialog } from "../../ui/dialog";
import { describe, say } from "../../ui/toast";
import { replaceSearch } from "./saved_changes";

const TAKES_REPORTS = ["email", "slack", "teams", "discord", "telegram", "webhook"];
const EXAMPLES = ["0 8 * * MON", "0 8 * * MON-FRI", "@hourly", "@daily", "@monthly"];

function Runs({ runs }: { runs: NonNullable<SavedSearch["runs"]> }) {
  return (
    <div role="status">
      {runs.next && (
        <p>
          Next run: <When time={runs.next} />
        </p>
      )}
      <p>
        Last run: <When time={runs.last} />
        {runs.failed ? ", failed" : runs.rows !== undefined && `, ${counted(runs.rows, "row")}`}
        {runs.running && ". It is running now."}
      </p>
      {runs.problem && <p class="error">This search {runs.problem}.</p>}
    </div>
  );
}

export function ScheduleDialog({ search, onClose }: { search: SavedSearch; onClose: () => void }) {
  const [schedule, setSchedule] = useState(search.schedule ?? "");
  const [tz, setZone] = useState(search.tz ?? Intl.DateTimeFormat().resolvedOptions().timeZone);
  const [notify, setNotify] = useState(search.notify ?? []);
  const known = useLoad<Overview>(({ signal }) => loadAlerts(signal), []).data.value?.receivers;
  const offered = (known ?? []).filter(({ type }) => TAKES_REPORTS.includes(type));
  const names = [...new Set([...offered.map(({ name }) => name), ...(search.notify ?? [])])];
  const { error, run, submit } = useAction();
  const finish = (message: string) => {
    say(message);
    onClose();
  };
  const save = () =>
    replaceSearch(search, { ...search, schedule, tz, notify }).then(() =>
      finish(`Scheduled ${search.name}.`),
    );
  const remove = () =>
    replaceSearch(search, { ...search, schedule: "" }).then(() =>
      finish(`Removed the schedule of ${search.name}.`),
    );
  const trigger = () =>
    request(`queries/${search.id}/trigger`, { method: "POST" }).then(() =>
      finish(`Started ${search.name}.`),
    );
  const toggle = (name: string) =>
    setNotify(notify.includes(name) ? notify.filter((each) => each !== name) : [...notify, name]);
  return (
    <Dialog title={`Schedule ${search.name}`} onClose={onClose}>
      <form class="stack" onSubmit={submit(save)}>
        <p class="mono whole">{search.q}</p>
        <p class="soft">
          Each run reads from {search.from || "the first event"} to {search.to || "now"}, with the
          rights of whoever saved the search last.
        </p>
        {search.runs && <Runs runs={search.runs} />}
        <Field
          label="Times"
          hint="Minute, hour, day, month and weekday, as in cron. 0 8 * * MON is Mondays at 08:00."
          isFirst
          isCode
          required
          suggestions={EXAMPLES}
          value={schedule}
          onChange={setSchedule}
        />
        <Field
          label="Time zone"
          placeholder="UTC"
          suggestions={Intl.supportedValuesOf("timeZone")}
          value={tz}
          onChange={setZone}
        />
        <fieldset class="form-field">
          <legend>Send the result to</legend>
          {names.map((name) => (
            <label key={name} class="check-row">
              <input
                type="checkbox"
                checked={notify.includes(name)}
                onChange={() => toggle(name)}
              />
              <span class="clip">{name}</span>
            </label>
          ))}
          {known && names.length === 0 && <p class="soft">No receiver takes reports.</p>}
        </fieldset>
        <Fault>{error && describe(error)}</Fault>
        {canEdit.value && canEditAlerts.value ? (
          <div class="buttons">
            {search.schedule && <Button onClick={() => run(remove)}>Remove schedule</Button>}
            {search.schedule && <Button onClick={() => run(trigger)}>Run now</Button>}
            <Button kind="primary">Save schedule</Button>
          </div>
        ) : (
          knowsRights.value && (
            <p class="faint">Read-only: schedules need a role that can edit and alert.</p>
          )
        )}
      </form>
    </Dialog>
  );
}
