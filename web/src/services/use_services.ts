// Loads the overview. The patterns take longer, so they have a query of their own.
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { now } from "../api/http";
import type { Watcher } from "../api/jobs";
import { type Fields, loadFields, rowsOf, runQuery } from "../api/search";
import { numberOf } from "../api/values";
import { iso, type Range, spanMs } from "../format/time";
import { FIELD_SAMPLE } from "../search/fields/field_data";
import { loadEnds } from "../search/histogram/fitted";
import { askedAt, isAllTime, range } from "../search/question";
import { piped } from "../spl/pipeline";
import { useLoad } from "../state/load";
import { adjust } from "../state/place";
import { refreshEvery, zone } from "../state/settings";
import {
  eventsOf,
  type NewPattern,
  newPatternOf,
  newPatternQuery,
  SERVICES_MAX,
  type Service,
  type Source,
  serviceOf,
  UNSAMPLED_MAX,
  volumeQuery,
  withEarlier,
  withSilence,
} from "./service_queries";

interface NewPatterns {
  byService: Map<string, NewPattern>;
  isSampled: boolean;
}

export async function loadRows(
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

async function hasManyEvents(source: Source, within: Range, signal: AbortSignal) {
  const q = piped(eventsOf(source), `head ${UNSAMPLED_MAX + 1} | stats count`);
  const { data } = await loadRows("service-events", q, within, { signal });
  return (numberOf(data[0]?.count) ?? 0) > UNSAMPLED_MAX;
}

export function useServices(source: Source) {
  const { from, to } = range.value;
  const times = { from: iso(from), to: iso(to), tz: zone.value };
  const inputs = [source, times, askedAt.value];
  // "All time" may be mostly empty, which would squeeze the trends into one slot.
  const isAll = isAllTime.value;
  const fit = async (signal: AbortSignal) => {
    const ends = isAll && (await loadEnds({ ...times, q: eventsOf(source) }, signal));
    return ends && 2 * (ends.to - ends.from) < to - from ? ends : { from, to };
  };
  const shown = useRef({ from, to });
  const loadVolumes = async (
    kind: string,
    slots: Range,
    within: Range,
    watcher: Watcher<never>,
  ) => {
    if (within.from === within.to) return { data: [], meta: {}, bytes: 0 };
    const reply = await loadRows(kind, volumeQuery(source, slots), within, watcher);
    return { ...reply, data: reply.data.map((row) => serviceOf(row, slots)) };
  };
  const services = useLoad<Service[]>(async (watcher) => {
    const fitted = await fit(watcher.signal);
    const reply = await loadVolumes("services", fitted, fitted, watcher);
    shown.current = fitted;
    return reply;
  }, inputs);
  const earlier = useLoad<Service[]>(
    (watcher) =>
      loadVolumes(
        "earlier-services",
        { from, to },
        { ...withEarlier({ from, to }), to: from },
        watcher,
      ),
    inputs,
  );
  // Until both have arrived, the cards stay as they are, so that they don't jump.
  const all = useRef<Service[]>([]);
  const current = services.isBehind.value ? undefined : services.data.value;
  const before = earlier.busy.value ? undefined : !earlier.error.value && earlier.data.value;
  all.current = useMemo(
    () =>
      current && (before !== undefined || all.current.length === 0)
        ? withSilence(current, before || [], shown.current, now())
        : all.current,
    [current, before],
  );
  // Reading everything is expensive, so the choice does not carry over to another range.
  const [readsAllOf, setReadsAllOf] = useState("");
  const readsAll = readsAllOf === JSON.stringify(inputs);
  const patterns = useLoad<NewPatterns>(
    async (watcher) => {
      const fitted = await fit(watcher.signal);
      const both = withEarlier(fitted);
      const isSampled = !readsAll && (await hasManyEvents(source, both, watcher.signal));
      const q = newPatternQuery(source, fitted, isSampled);
      const reply = await loadRows("new-patterns", q, both, watcher);
      const byService = new Map(reply.data.map((row) => newPatternOf(row, isSampled)));
      return { ...reply, data: { byService, isSampled } };
    },
    [inputs, readsAll],
  );
  const fields = useLoad<Fields>(
    ({ signal }) =>
      loadFields({ ...times, q: eventsOf(source, "*"), sample: FIELD_SAMPLE }, signal),
    [times, source.in],
  );
  useEffect(() => {
    const pauseMs = spanMs(refreshEvery.value);
    if (!pauseMs) return;
    const timer = setInterval(() => {
      if (![services, earlier, patterns].some(({ busy }) => busy.peek()) && !document.hidden)
        adjust({ at: iso(now()) });
    }, pauseMs);
    return () => clearInterval(timer);
  }, [refreshEvery.value]);
  // Any of the queries may be the first to find a mistake in the filter.
  const isRefused =
    services.isBehind.value &&
    [earlier, patterns].some(({ busy, error }) => !busy.value && error.value?.status === 400);
  return {
    all: services.error.value || isRefused ? [] : all.current,
    services,
    earlier,
    patterns,
    fields,
    readAll: () => setReadsAllOf(JSON.stringify(inputs)),
  };
}
