import { useLayoutEffect } from "preact/hooks";
import { type Result, runQuery } from "../api/search";
import { piped } from "../spl/pipeline";
import { type Load, useLoad } from "../state/load";
import { tabLoad } from "./loads";
import { askedAt, listedText, queryOf } from "./question";

/** Runs commands over the events that are found. The page's one line of notices speaks for it. */
export function useTabQuery(
  kind: string,
  commands: string,
  limit: number,
  events = listedText.value,
): Load<Result> {
  const query = { ...queryOf(piped(events, commands)), limit };
  const load = useLoad<Result>((watcher) => runQuery(kind, query, watcher), [query, askedAt.value]);
  useLayoutEffect(() => {
    tabLoad.value = load;
    return () => {
      if (tabLoad.peek() === load) tabLoad.value = null;
    };
  }, []);
  return load;
}
