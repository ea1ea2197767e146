import { useState } from "preact/hooks";
import { asApiError } from "../../api/http";
import { compact, counted } from "../../format/number";
import { copy } from "../../ui/clipboard";
import { Icon } from "../../ui/icon";
import { Menu } from "../../ui/menu";
import { say, sayFailure, sentence } from "../../ui/toast";
import { main } from "../loads";
import { hidesEvents, isLogql, queryOf } from "../question";
import { exportCommand } from "./export_command";
import { type Offer, offers } from "./shown";

export function DownloadMenu() {
  const [running, setRunning] = useState<{ rows: number; abort: AbortController } | null>(null);
  // The server refuses the whole result while nodes are missing.
  const [wasRefused, setRefused] = useState(false);
  const isPartial = wasRefused || main.value.meta.value.partial === true;
  const start = async ({ q, format, columns, order, prepare }: Offer) => {
    const abort = new AbortController();
    setRunning({ rows: 0, abort });
    try {
      const query = prepare ? await prepare(abort.signal) : queryOf(q);
      const { download } = await import("./download");
      const notes = isPartial ? ["Events may be missing."] : [];
      const rows = await download({
        query: isPartial ? { ...query, partial_results: true } : query,
        format,
        columns,
        order,
        signal: abort.signal,
        onRows: (rows) => setRunning({ rows, abort }),
        onEstimates: (estimates) => notes.push(...estimates.map((text) => sentence(text))),
      });
      say([`Downloaded ${counted(rows, "row")}.`, ...notes].join(" "));
      setRefused(false);
    } catch (error) {
      const { message, suggestion = "" } = asApiError(error).failure;
      if (suggestion.includes("partial_results")) {
        setRefused(true);
        say(`${sentence(message)} You can download a partial result instead.`);
      } else if (!abort.signal.aborted) sayFailure(error);
    }
    setRunning(null);
  };
  if (running)
    return (
      <button type="button" class="quiet" onClick={() => running.abort.abort()}>
        Cancel download ({compact(running.rows)} rows)
      </button>
    );
  return (
    <Menu name="Download" class="icon-button" namesButton label={<Icon name="download" />}>
      {(close) => (
        <div class="choices">
          {offers().map((offer) => (
            <button
              key={offer.name + offer.format}
              type="button"
              onClick={() => {
                close();
                start(offer);
              }}
            >
              {isPartial ? offer.name.replace("Full result", "Result") : offer.name} as{" "}
              {offer.format.toUpperCase()}
              {isPartial && " (partial)"}
            </button>
          ))}
          {!isLogql.value && !hidesEvents.value && (
            <button
              type="button"
              onClick={() => {
                close();
                copy(exportCommand(), "Command");
              }}
            >
              Copy command to export all matches
            </button>
          )}
        </div>
      )}
    </Menu>
  );
}
