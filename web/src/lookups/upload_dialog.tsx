// Shows how the server reads a CSV file, and what it would replace, before storing it.
import { useState } from "preact/hooks";
import { ApiError, asApiError } from "../api/http";
import { type LookupChange, type LookupTable, putLookup } from "../api/lookups";
import { Button, Fault, Field, useAction } from "../editing/controls";
import { counted } from "../format/number";
import { visitor } from "../state/session";
import { ending, useDraft } from "../state/use_draft";
import { Dialog } from "../ui/dialog";
import { describe, say } from "../ui/toast";
import { nameForFile } from "./table_name";

export const columnsText = ({ columns, column_count }: LookupTable) =>
  columns.join(", ") +
  (column_count > columns.length ? ` and ${column_count - columns.length} more` : "");

export function UploadDialog(props: { onUploaded: () => void; onClose: () => void }) {
  const [file, setFile] = useState<File | null>(null);
  const [isNamed, setNamed] = useState(false);
  const typed = useDraft("lookup-name", "");
  const name = typed.value || (file && !isNamed ? nameForFile(file.name) : "");
  const [shared, setShared] = useState(false);
  const [preview, setPreview] = useState<LookupChange | null>(null);
  const { isBusy, error, run, submit } = useAction();

  const check = async (table: string, csv: File) => {
    const { data } = await putLookup(table, csv, { dry_run: true });
    setPreview(data);
    if (data.before?.shared) setShared(true);
  };
  const choose = (chosen: File | undefined) => {
    setPreview(null);
    setFile(chosen ?? null);
    setNamed(false);
    const table = chosen && (typed.value || nameForFile(chosen.name));
    if (table) run(() => check(table, chosen));
  };
  const setName = (value: string) => {
    setNamed(true);
    typed.set(value);
  };
  const end = ending(typed, props.onClose);
  // The name may have changed since the preview.
  const checked = preview?.after.name === name.replace(/\.csv(\.gz)?$/, "") ? preview : null;
  const proceed = async () => {
    if (!file) return;
    if (!checked) return check(name, file);
    const reply = await putLookup(name, file, { shared }, checked.before).catch(async (thrown) => {
      if (asApiError(thrown).status !== 412) throw thrown;
      await check(name, file);
      const message = `somebody else has just changed ${name}, so nothing was stored. Check the preview again`;
      throw new ApiError(412, { code: "CONFLICT", message });
    });
    const { after } = reply.data;
    say(`Stored ${counted(after.rows, "row")} in ${after.name}.`);
    props.onUploaded();
    end();
  };

  return (
    <Dialog title="Upload a lookup table" onClose={props.onClose}>
      <form class="stack" onSubmit={submit(proceed)}>
        <label class="form-field">
          <span>CSV file</span>
          <input
            type="file"
            accept=".csv,.tsv,.txt,.gz"
            required
            disabled={isBusy}
            onChange={({ currentTarget }) => choose(currentTarget.files?.[0])}
          />
        </label>
        <Field
          label="Table name"
          value={name}
          onChange={setName}
          hint="Letters from A to Z, digits, _, . and -."
          required
          isCode
        />
        {visitor.data.value?.key && (
          <label class="check-row">
            <input type="checkbox" checked={shared} onChange={() => setShared(!shared)} />
            Let keys that are restricted to some indexes or sources read it
          </label>
        )}
        <p role="status">
          {checked &&
            `${counted(checked.after.rows, "row")} with the columns ${columnsText(checked.after)}.`}
          {checked?.before && ` This replaces the current ${counted(checked.before.rows, "row")}.`}
        </p>
        <Fault>{error && describe(error)}</Fault>
        <div class="buttons">
          <Button onClick={end}>Cancel</Button>
          <Button kind={checked?.before ? "danger" : "primary"} disabled={isBusy}>
            {!checked ? "Check" : checked.before ? "Replace" : "Upload"}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
