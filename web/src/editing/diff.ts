// What differs between two texts.

export type DiffLine = [sign: " " | "-" | "+", text: string];

const COMPARISONS_MAX = 4_000_000;

const linesOf = (text: string) => (text ? text.replace(/\n$/, "").split("\n") : []);

/** Keeps as many lines as possible. Texts of thousands of lines are shown as replaced whole. */
export function diffTexts(before: string, after: string): DiffLine[] {
  const [old, fresh] = [linesOf(before), linesOf(after)];
  const width = fresh.length + 1;
  if (old.length * width > COMPARISONS_MAX)
    return [...diffTexts(before, ""), ...diffTexts("", after)];
  const table = new Uint16Array((old.length + 1) * width);
  const common = (i: number, j: number) => table[i * width + j] ?? 0;
  for (let i = old.length - 1; i >= 0; i--)
    for (let j = fresh.length - 1; j >= 0; j--)
      table[i * width + j] =
        old[i] === fresh[j]
          ? common(i + 1, j + 1) + 1
          : Math.max(common(i + 1, j), common(i, j + 1));
  const lines: DiffLine[] = [];
  for (let i = 0, j = 0; i < old.length || j < fresh.length;) {
    const isRemoved =
      j === fresh.length || (i < old.length && common(i + 1, j) >= common(i, j + 1));
    const sign = old[i] === fresh[j] ? " " : isRemoved ? "-" : "+";
    lines.push([sign, (sign === "+" ? fresh[j] : old[i]) ?? ""]);
    if (sign !== "+") i++;
    if (sign !== "-") j++;
  }
  return lines;
}
