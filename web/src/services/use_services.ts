// Loads the overview. The patterns take longer, so they have a query of their own.
import { useEffect, useState } from "preact/hooks";
import { now } from "../api/http";
import type { Watcher } from "../api/jobs";
import { type Fields, loadFields, rowsOf, runQuery } from "../api/search";
import { numberOf } from "../api/values";
import { iso, type Range, spanMs } from "../format/time";
import { SERVICE_FIELDS } from "../search/events/origin";
import { FIELD_SAMPLE } from "../search/fields/field_data";
import { askedAt, range } from "../search/question";
import { useLoad } from "../state/load";
import { adjust } from "../state/place";
import { refreshEvery, zone } from "../state/settings";
import {
  type NewPattern,
  newPatternOf,
  newPatternQuery,
  SERVICES_MAX,
  type Service,
  serviceOf,
  UNSAMPLED_MAX,
  volumeQuery,
  withEarlier,
} from "./service_queries";

interface NewPatterns {
  byService: Map<string, NewPattern>;
  isSampled: boolean;
}

async function loadRows(
  kind: string,
  q: string,
  { from, to }: Range,
  { signal, onProgress }: Watcher<never>,
) {
  const reply = await runQuery(
    kind,
    { q, from: iso(from), to: iso(to), tz: "UTC", limit: SERVICES_MAX },
    { signal, onProgress: ({ percent }) => onProgress?.({ percent }) },
  );
  return { ...reply, data: rowsOf(reply.data) };
}

async function hasManyEvents(within: Range, signal: AbortSignal) {
  const q = `FROM * | head ${UNSAMPLED_MAX + 1} | stats count`;
  const { data } = await loadRows("service-events", q, within, { signal });
  return (numberOf(data[0]?.count) ?? 0) > UNSAMPLED_MAX;
}

/** `field` names the services. Empty: whichever usual one an event has. */
export function useServices(field: string) {
  const names = field ? [field] : SERVICE_FIELDS;
  const { from, to } = range.value;
  const times = { from: iso(from), to: iso(to), tz: zone.value };
  const inputs = [field, times, askedAt.value];
  const services = useLoad<Service[]>(async (watcher) => {
    const reply = await loadRows(
      "services",
      volumeQuery(names, { from, to }),
      { from, to },
      watcher,
    );
    return { ...reply, data: reply.data.map((row) => serviceOf(row, names, { from, to })) };
  }, inputs);
  // Reading everything is expensive, so the choice does not carry over to another range.
  const [readsAllOf, setReadsAllOf] = useState("");
  const readsAll = readsAllOf === JSON.stringify(inputs);
  const patterns = useLoad<NewPatterns>(
    async (watcher) => {
      const both = withEarlier({ from, to });
      const isSampled = !readsAll && (await hasManyEvents(both, watcher.signal));
      const q = newPatternQuery(names, { from, to }, isSampled);
      const reply = await loadRows("new-patterns", q, both, watcher);
      const byService = new Map(reply.data.map((row) => newPatternOf(row, isSampled)));
      return { ...reply, data: { byService, isSampled } };
    },
    [inputs, readsAll],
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
  return { services, patterns, fields, readAll: () => setReadsAllOf(JSON.stringify(inputs)) };
}
