// Why a load has failed, and the way to repeat it.
import type { Load } from "../state/load";
import { describe } from "./toast";

/** Asking again would get the same answer. */
const FINAL = [400, 403, 404];

/** Speaks for the first of the loads that has failed, and repeats all that have. */
export function Failure({ of }: { of: Pick<Load<unknown>, "error" | "again">[] }) {
  const failed = of.filter(({ error }) => error.value);
  const error = failed[0]?.error.value;
  if (!error) return null;
  return (
    <span class="error" role="alert">
      {describe(error)}{" "}
      {!FINAL.includes(error.status) && (
        <button type="button" class="link" onClick={() => failed.map((load) => load.again())}>
          Try again
        </button>
      )}
    </span>
  );
}
