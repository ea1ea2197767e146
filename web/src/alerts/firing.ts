import type { Period } from "../api/alerts";

/** How many different alerts were firing at some point in each bucket. */
export function firingPerBucket(periods: Period[], times: number[], stepMs: number): number[] {
  const alerts = times.map(() => new Set<string>());
  for (const { labels, from, to } of periods) {
    const start = Date.parse(from);
    // An event rule's period is an instant.
    const end = to === null ? Infinity : Math.max(start + 1, Date.parse(to));
    const key = JSON.stringify(labels);
    times.forEach((time, i) => {
      if (start < time + stepMs && end > time) alerts[i]?.add(key);
    });
  }
  return alerts.map(({ size }) => size);
}
