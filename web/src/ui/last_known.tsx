// The one way to say that a load has failed, and that what is on screen is from before.
import { now } from "../api/http";
import { moment } from "../format/time";
import type { Load } from "../state/load";
import { utc } from "../state/settings";
import css from "./last_known.css" with { type: "text" };
import { addStyles } from "./on_demand";
import { describe } from "./toast";

addStyles(css);

type Watched = Pick<Load<unknown>, "error" | "answeredAt">;

/** Speaks for the first of the loads that has failed. */
export function LastKnown({ of }: { of: Watched[] }) {
  const load = of.find(({ error }) => error.value);
  if (!load?.error.value) return null;
  return (
    <p role="alert" class="last-known">
      {describe(load.error.value)}
      {load.answeredAt > 0 &&
        ` Showing the last known state, from ${moment(load.answeredAt, now(), utc.value)}.`}
    </p>
  );
}
