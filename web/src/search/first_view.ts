import { now } from "../api/http";
import type { Index } from "../api/search";
import { iso, type Range, spanMs } from "../format/time";
import type { Place } from "../state/address";

const HOUR_MS = 3_600_000;

/** What to show somebody who has not asked for anything, so that they see events. */
export function firstView(indexes: Index[], stored: Range | null): Partial<Place> {
  const view: Partial<Place> = indexes.some(({ name }) => name !== "main") ? { q: "FROM *" } : {};
  if (!stored) return view;
  if (stored.from > now()) return { ...view, from: "all" };
  if (stored.to > now() - HOUR_MS) return view;
  const from = ["-24h", "-7d"].find((each) => stored.to > now() - (spanMs(each.slice(1)) ?? 0));
  return {
    ...view,
    ...(from
      ? { from }
      : { from: iso(Math.max(stored.from, stored.to - 24 * HOUR_MS)), to: iso(stored.to + 1000) }),
  };
}
