import type { DiffLine } from "./diff";

const CLASSES = { " ": undefined, "-": "removed", "+": "added" };

export const DiffView = ({ lines }: { lines: DiffLine[] }) => (
  <div class="diff mono">
    {lines.map(([sign, text], i) => (
      <div key={i} class={CLASSES[sign]}>{`${sign}\u00a0${text}`}</div>
    ))}
  </div>
);
