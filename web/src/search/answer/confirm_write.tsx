// Takes the place of the results when the server asks before a query writes. Only the button here
// sends the consent, so links, refreshes and side requests never write.
import { useEffect, useMemo } from "preact/hooks";
import { request } from "../../api/http";
import { askAsJob } from "../../api/jobs";
import { asSaved } from "../../api/saved";
import { type Result, rowsOf, VALUE_BYTES } from "../../api/search";
import { cell, textOf } from "../../api/values";
import { PlainTable } from "../../cluster/plain_table";
import { Load } from "../../state/load";
import { describe } from "../../ui/toast";
import { main } from "../loads";
import { queryOf, text } from "../question";

const SHOWN_ROWS = 100;

function Rows({ result }: { result: Result }) {
  const rows = rowsOf(result);
  const names = [...new Set(rows.flatMap((row) => Object.keys(row)))];
  return (
    <PlainTable
      label="Result of the query"
      columns={names.map((name) => ({
        name,
        cell: (at: number) => textOf(cell(rows[at] ?? {}, name)),
      }))}
      rows={rows.map((_, at) => at)}
      keyOf={(at) => at}
    />
  );
}

/** Give it the query as its `key`. */
export function ConfirmWrite() {
  const write = useMemo(() => new Load<Result>(), []);
  useEffect(() => () => write.stop(), []);
  const run = () => {
    const query = queryOf(text.peek());
    const saved = asSaved(query.q);
    const body = { ...query, q: saved.q, limit: SHOWN_ROWS, max_value_bytes: VALUE_BYTES };
    const headers = { ...saved.headers, "X-Allow-Writes": "true" };
    const ask = (options: object) => request("query", { body: { ...body, ...options }, headers });
    // As a job from the start: a slow plain request would be sent a second time.
    write.start((watcher) => askAsJob({ kind: "write", ask, limit: SHOWN_ROWS }, watcher));
  };
  const error = write.error.value;
  const result = write.busy.value || error ? undefined : write.data.value;
  return (
    <div class="scroll">
      <div class="placeholder">
        <h2>{result ? "Done: the data is written" : "This query writes data"}</h2>
        <p>
          <code>{main.value.error.value?.failure.message}</code>
        </p>
        <p role="status" class={error ? "error" : ""}>
          {write.busy.value && "Running…"}
          {!write.busy.value && error && describe(error)}
          {result && write.meta.value.hints?.join(" ")}
          {result?.has_more && ` Showing the first ${SHOWN_ROWS} rows.`}
        </p>
        <button
          type="button"
          class="button"
          disabled={write.busy.value || main.value.busy.value}
          onClick={run}
        >
          {result ? "Write again" : "Run and write"}
        </button>
      </div>
      {result && <Rows result={result} />}
    </div>
  );
}
