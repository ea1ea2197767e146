// Values with a unit, such as a panel's.
import { bytes, compact, duration, rounded } from "./number";

const MS_PER = new Map([
  ["ns", 1e-6],
  ["us", 1e-3],
  ["ms", 1],
  ["s", 1000],
]);
export const UNITS = [...MS_PER.keys(), "bytes", "percent"];

function time(ms: number): string {
  if (ms >= 1000) return duration(ms);
  if (ms >= 1 || ms === 0) return `${rounded(ms)} ms`;
  return ms >= 1e-3 ? `${rounded(ms * 1e3)} µs` : `${rounded(ms * 1e6)} ns`;
}

export function formatFor(unit: string | undefined): ((value: number) => string) | undefined {
  if (!unit) return undefined;
  const scale = MS_PER.get(unit);
  const format = (size: number) => {
    if (scale) return time(size * scale);
    if (unit === "bytes") return bytes(size);
    return unit === "percent"
      ? `${rounded(size)}%`
      : `${(size < 1e4 ? rounded : compact)(size)} ${unit}`;
  };
  return (value) => (value < 0 ? `-${format(-value)}` : format(value));
}
