import { namesFailure, type Series, stack } from "../../chart/series";

/** Errors that reach this share of the tallest bar can be seen without help. */
const VISIBLE_SHARE = 0.5;

const peakOf = (values: Series["values"] = []) => Math.max(0, ...values.map((each) => each ?? 0));

/** The errors of each bucket, where the other events would flatten them to a hairline. */
export function errorStrip(series: Series[]): Series | undefined {
  const values = stack(series.filter(({ name }) => namesFailure(name))).at(-1) ?? [];
  const peak = peakOf(values);
  const isFlat = peak > 0 && peak < VISIBLE_SHARE * peakOf(stack(series).at(-1));
  return isFlat ? { name: "errors", colour: "--chart-error", values } : undefined;
}
