// A titled table. It gets a filter when it is long, and turns into cards in a narrow window.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { type Column, PlainTable } from "../../cluster/plain_table";
import { Button } from "../../editing/controls";
import { rounded } from "../../format/number";

const FILTER_FROM_ROWS = 12;
const PAGE_ROWS = 50;

interface ListingProps<T> {
  title: string;
  /** Undefined while they load. */
  rows: T[] | undefined;
  columns: (Column<T> | false)[];
  keyOf: (row: T) => string | number;
  actions?: false | ((row: T) => ComponentChildren);
  /** Without it, an empty listing is left out. */
  empty?: ComponentChildren;
  tools?: ComponentChildren;
  /** The server has already filtered the rows. */
  isFiltered?: boolean;
}

const mentions = (value: unknown, words: string): boolean =>
  typeof value === "string"
    ? value.toLowerCase().includes(words)
    : Object.values(value ?? {}).some((each) => mentions(each, words));

export function Listing<T>({ title, rows, actions, empty, tools, ...props }: ListingProps<T>) {
  const [filter, setFilter] = useState("");
  const [wantedPage, setPage] = useState(0);
  if (!rows || (rows.length === 0 && !empty)) return null;
  const found = filter ? rows.filter((row) => mentions(row, filter.trim().toLowerCase())) : rows;
  const pages = Math.ceil(found.length / PAGE_ROWS);
  const page = Math.min(wantedPage, pages - 1);
  const columns: Column<T>[] = props.columns
    .filter((column) => column !== false)
    .map((column) => ({
      ...column,
      cell: (row) => <div data-label={column.name}>{column.cell(row)}</div>,
    }));
  if (actions)
    columns.push({
      name: "Actions",
      isNumber: true,
      cell: (row) => <div class="admin-actions">{actions(row)}</div>,
    });
  return (
    <div class="admin-listing">
      <div class="admin-heading">
        <h2>
          {title} {rows.length > 1 && <span class="faint">{rounded(rows.length)}</span>}
        </h2>
        {!props.isFiltered && (filter || rows.length >= FILTER_FROM_ROWS) && (
          <input
            type="search"
            placeholder="Filter"
            aria-label={`Filter: ${title}`}
            value={filter}
            onInput={({ currentTarget }) => {
              setFilter(currentTarget.value);
              setPage(0);
            }}
          />
        )}
        {tools}
      </div>
      {found.length > 0 ? (
        <PlainTable
          label={title}
          columns={columns}
          rows={found.slice(page * PAGE_ROWS, (page + 1) * PAGE_ROWS)}
          keyOf={props.keyOf}
        />
      ) : (
        <div class="admin-empty">
          <p>{rows.length > 0 ? "Nothing matches the filter." : empty}</p>
        </div>
      )}
      {pages > 1 && (
        <div class="buttons">
          <span class="faint">
            Page {page + 1} of {pages}
          </span>
          <Button disabled={page === 0} onClick={() => setPage(page - 1)}>
            Previous
          </Button>
          <Button disabled={page === pages - 1} onClick={() => setPage(page + 1)}>
            Next
          </Button>
        </div>
      )}
    </div>
  );
}
