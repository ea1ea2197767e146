// A small chart without axes.

interface SparklineProps {
  label: string;
  values: (number | null)[];
  /** A custom property of the style sheet. */
  colour: string;
}

const HEIGHT = 30;

/** It includes zero, so that noise does not look like change. A missing value is a gap. */
export function Sparkline({ label, values, colour }: SparklineProps) {
  const known = values.filter((value) => value !== null);
  const [low, high] = [Math.min(0, ...known), Math.max(0, ...known)];
  let [line, area] = ["", ""];
  for (const [x, value] of values.entries()) {
    if (value === null) continue;
    const point = `${x} ${(HEIGHT * (1 - (value - low) / (high - low || 1))).toFixed(1)}`;
    const isFirst = values[x - 1] == null;
    line += isFirst ? `M${point}h0` : `L${point}`;
    area += `${isFirst ? `M${x} ${HEIGHT}` : ""}L${point}${values[x + 1] == null ? `V${HEIGHT}z` : ""}`;
  }
  return (
    <svg
      class="sparkline"
      role="img"
      aria-label={label}
      preserveAspectRatio="none"
      viewBox={`0 0 ${Math.max(1, values.length - 1)} ${HEIGHT}`}
      style={{ color: `var(${colour})` }}
    >
      <path d={area} />
      <path d={line} />
    </svg>
  );
}
