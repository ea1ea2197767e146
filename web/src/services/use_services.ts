// Loads the overview. The patterns take longer, so they have a query of their own.
import { useEffect } from "preact/hooks";
import { now } from "../api/http";
import { type Fields, loadFields, rowsOf, runQuery } from "../api/search";
import type { Row } from "../api/values";
import { iso, spanMs } from "../format/time";
import { SERVICE_FIELDS } from "../search/events/origin";
import { FIELD_SAMPLE } from "../search/fields/field_data";
import { askedAt, range } from "../search/question";
import { type Loader, useLoad } from "../state/load";
import { adjust } from "../state/place";
import { refreshEvery, zone } from "../state/settings";
import {
  newPatternOf,
  newPatternQuery,
  SERVICES_MAX,
  serviceOf,
  volumeQuery,
} from "./service_queries";

/** `field` names the services. Empty: whichever usual one an event has. */
export function useServices(field: string) {
  const names = field ? [field] : SERVICE_FIELDS;
  const { from, to } = range.value;
  const times = { from: iso(from), to: iso(to), tz: zone.value };
  const inputs = [field, times, askedAt.value];
  const loader =
    <T>(kind: string, query: { q: string; from?: string }, read: (row: Row) => T): Loader<T[]> =>
    async ({ signal, onProgress }) => {
      const reply = await runQuery(
        kind,
        { ...times, ...query, limit: SERVICES_MAX },
        { signal, onProgress: ({ percent }) => onProgress({ percent }) },
      );
      return { ...reply, data: rowsOf(reply.data).map(read) };
    };
  const services = useLoad(
    loader("services", { q: volumeQuery(names, range.value) }, (row) => serviceOf(row, names)),
    inputs,
  );
  const patterns = useLoad(
    loader(
      "new-patterns",
      { q: newPatternQuery(names, range.value), from: iso(Math.max(0, 2 * from - to)) },
      newPatternOf,
    ),
    inputs,
  );
  const fields = useLoad<Fields>(
    ({ signal }) => loadFields({ ...times, q: "FROM *", sample: FIELD_SAMPLE }, signal),
    [times],
  );
  useEffect(() => {
    const pauseMs = spanMs(refreshEvery.value);
    if (!pauseMs) return;
    const timer = setInterval(() => {
      if (!services.busy.peek() && !patterns.busy.peek() && !document.hidden)
        adjust({ at: iso(now()) });
    }, pauseMs);
    return () => clearInterval(timer);
  }, [refreshEvery.value]);
  return { services, patterns, fields };
}
