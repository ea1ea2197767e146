import { useMemo } from "preact/hooks";
import { loadRates, type Rates as Points } from "../api/cluster";
import { TimeChart } from "../chart/time_chart";
import { rounded } from "../format/number";
import { usePoll } from "../state/load";
import { LastKnown } from "../ui/last_known";

function Rate({ rates, of, title }: { rates: Points; of: "events" | "queries"; title: string }) {
  const data = useMemo(
    () => ({
      times: rates.points.map(({ time }) => Date.parse(time)),
      stepMs: rates.interval_seconds * 1000,
      series: [
        {
          name: `${of}/s`,
          colour: of === "events" ? "--chart-0" : "--chart-1",
          values: rates.points.map((point) => point[of]),
        },
      ],
    }),
    [rates],
  );
  return (
    <section>
      <h2>
        {title} <span class="faint">{rounded(rates.points.at(-1)?.[of] ?? 0)} now</span>
      </h2>
      <div class="rate">
        <TimeChart label={`${title} in the last hour`} data={data} kind="lines" />
      </div>
    </section>
  );
}

export function Rates() {
  const load = usePoll(loadRates, 10_000);
  const rates = load.data.value;
  const silent = load.meta.value.silent_nodes ?? [];
  if (!rates)
    return (
      load.error.value && (
        <div>
          <LastKnown of={[load]} />
        </div>
      )
    );
  return (
    <div>
      <LastKnown of={[load]} />
      <div class="pair">
        <Rate rates={rates} of="events" title="Events per second" />
        <Rate rates={rates} of="queries" title="Queries per second" />
      </div>
      {silent.length > 0 && (
        <p class="faint">These rates exclude {silent.join(", ")} (no response).</p>
      )}
    </div>
  );
}
