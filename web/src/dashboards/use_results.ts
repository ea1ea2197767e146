import { effect } from "@preact/signals";
import { useEffect, useMemo, useRef } from "preact/hooks";
import type { PanelSpec, Scope } from "../api/dashboards";
import { Results } from "./results";
import { pauseAfter } from "./scope";
import { sparklineQuery } from "./signals";

/** Once each, in the order of the panels. */
const queriesOf = (panels: PanelSpec[]) => [
  ...new Set(panels.flatMap((panel) => [panel.query || [], sparklineQuery(panel) ?? []].flat())),
];

/**
 * Loads when the question changes, and again a pause after each load has ended, so that a slow
 * dashboard still finishes. A hidden tab waits until it is shown.
 */
export function useResults(
  panels: PanelSpec[],
  scope: Scope,
  refresh = "off",
  onRefresh?: () => void,
) {
  const results = useMemo(() => new Results(), []);
  const queries = queriesOf(panels);
  const compared = queries.filter((each) =>
    panels.some(({ query, compare }) => compare && query === each),
  );
  const reload = useRef(() => {});
  reload.current = () => {
    onRefresh?.();
    results.load(queries, scope, compared);
  };
  // Moving a panel asks nothing new.
  const question = JSON.stringify([[...queries].sort(), [...compared].sort(), scope]);
  useEffect(() => {
    results.load(queries, scope, compared);
    return () => results.stop();
  }, [question]);
  useEffect(
    () =>
      effect(() => {
        const finished = results.finished.value;
        const pauseMs = finished && pauseAfter(finished.tookMs, refresh);
        if (results.busy.value || !pauseMs) return;
        const whenShown = () => {
          if (document.hidden)
            document.addEventListener("visibilitychange", whenShown, { once: true });
          else reload.current();
        };
        const timer = setTimeout(whenShown, pauseMs);
        return () => {
          clearTimeout(timer);
          document.removeEventListener("visibilitychange", whenShown);
        };
      }),
    [refresh],
  );
  return { results, reload: () => reload.current() };
}
