import type { Locator } from "playwright-core";

/** What a chart says of its current point, after the time. A time in another year has a comma. */
export const readingsOf = async (chart: Locator) =>
  (await chart.getAttribute("aria-valuetext"))?.split(/, (?!\d{4} \d\d:)/).slice(1);
