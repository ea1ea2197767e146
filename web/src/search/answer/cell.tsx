import { isSpelled, textOf, type Value } from "../../api/values";
import { rounded } from "../../format/number";
import { stamp } from "../../format/time";
import { utc } from "../../state/settings";
import { ClippedName, isLongName } from "../../ui/clipped_name";
import { isFailure } from "../failure";

const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$/;
/** A port, a status or an id is no amount, and gets no separators. */
const COMPUTED = /^(count|total|sum|percent)|\(|_count$/i;

/** Rounded for reading, exact on hover. */
export function Cell({
  name,
  value,
  isMeasure,
  isLabel,
  format = rounded,
}: {
  name: string;
  value: Value;
  isMeasure?: boolean;
  /** It names a bar. */
  isLabel?: boolean;
  format?: (value: number) => string;
}) {
  const exact = textOf(value);
  let shown = exact.slice(0, 300);
  if (typeof value === "number" && (isMeasure || !Number.isInteger(value) || COMPUTED.test(name)))
    shown = format(value);
  else if (isSpelled(value) && isMeasure) shown = format(Number(exact));
  else if (TIME.test(exact))
    shown = stamp(Date.parse(exact), utc.value).replace(/\.000$/, "") || exact;
  if (isLabel && shown === exact && isLongName(exact)) return <ClippedName name={exact} />;
  return (
    <span
      class={
        value === null ? "clip faint" : !isMeasure && isFailure(name, exact) ? "clip error" : "clip"
      }
      title={exact}
    >
      {value === null ? "–" : shown}
    </span>
  );
}
