// The stored lookup tables.
import { useState } from "preact/hooks";
import { deleteLookup, type LookupTable, loadLookups, lookupAsCsv } from "../api/lookups";
import { type Column, PlainTable } from "../cluster/plain_table";
import { Button, Confirm } from "../editing/controls";
import { Link, searchFor } from "../editing/link";
import { Page } from "../editing/page";
import { bytes, counted, rounded } from "../format/number";
import { stamp } from "../format/time";
import { useLoad } from "../state/load";
import { canEditLookups, knowsRights } from "../state/session";
import { utc } from "../state/settings";
import { Failure } from "../ui/failure";
import { addStyles } from "../ui/on_demand";
import { sayFailure } from "../ui/toast";
import css from "./lookups.css" with { type: "text" };
import { columnsText, UploadDialog } from "./upload_dialog";

addStyles(css);

async function download(name: string) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(await lookupAsCsv(name));
  link.download = `${name}.csv`;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

const tableColumns = (onDelete: (table: LookupTable) => void): Column<LookupTable>[] => [
  {
    name: "Table",
    cell: ({ name, shared }) => (
      <>
        <Link class="link" to={searchFor({ q: `| inputlookup ${name}` })}>
          {name}
        </Link>
        {shared && <span class="faint"> shared</span>}
      </>
    ),
  },
  { name: "Columns", cell: (table) => <span class="clip">{columnsText(table)}</span> },
  { name: "Rows", isNumber: true, cell: ({ rows }) => rounded(rows) },
  { name: "Size", isNumber: true, cell: ({ size_bytes }) => bytes(size_bytes) },
  {
    name: "Updated",
    cell: ({ updated_at, updated_by }) =>
      stamp(Date.parse(updated_at), utc.value).slice(0, 16) +
      (updated_by ? ` by ${updated_by}` : ""),
  },
  {
    name: "Actions",
    cell: (table) => (
      <>
        <button
          type="button"
          class="link"
          aria-label={`Download ${table.name}`}
          onClick={() => download(table.name).catch(sayFailure)}
        >
          Download
        </button>{" "}
        <button
          type="button"
          class="link"
          hidden={!canEditLookups.value}
          aria-label={`Delete ${table.name}`}
          onClick={() => onDelete(table)}
        >
          Delete
        </button>
      </>
    ),
  },
];

export function LookupsPage() {
  const [changes, setChanges] = useState(0);
  const [isUploading, setUploading] = useState(false);
  const [doomed, setDoomed] = useState<LookupTable | null>(null);
  const load = useLoad<{ lookups: LookupTable[] }>(({ signal }) => loadLookups(signal), [changes]);
  const reload = () => setChanges((count) => count + 1);
  const tables = load.data.value?.lookups;
  return (
    <Page class="lookups">
      <div class="page-head">
        <h1>Lookups</h1>
        <div class="buttons">
          {canEditLookups.value ? (
            <Button kind="primary" onClick={() => setUploading(true)}>
              Upload CSV
            </Button>
          ) : (
            knowsRights.value && (
              <span class="faint">
                Read-only: changes need the scope admin, or a role that can edit.
              </span>
            )
          )}
        </div>
      </div>
      <Failure of={[load]} />
      {tables?.length === 0 && (
        <div class="placeholder">
          <h2>No lookup tables yet</h2>
          <p hidden={!canEditLookups.value}>
            Upload a CSV file, or end a search with <code>| outputlookup NAME</code>. Then add its
            columns to events with <code>| lookup NAME field</code>.
          </p>
        </div>
      )}
      {tables && tables.length > 0 && (
        <PlainTable
          label="Lookup tables"
          columns={tableColumns(setDoomed)}
          rows={tables}
          keyOf={({ name }) => name}
        />
      )}
      {isUploading && <UploadDialog onUploaded={reload} onClose={() => setUploading(false)} />}
      {doomed && (
        <Confirm
          title={`Delete ${doomed.name}?`}
          verb="Delete"
          onConfirm={() => deleteLookup(doomed).finally(reload)}
          onClose={() => setDoomed(null)}
        >
          <p>
            It has {counted(doomed.rows, "row")}. Searches, dashboards and alert rules that use it
            will fail.
          </p>
        </Confirm>
      )}
    </Page>
  );
}
