import { counted } from "../../format/number";
import { elapsed, type Lane, type Step } from "./lanes";

interface LaneChartProps {
  lanes: Lane[];
  totalMs: number;
  firstError: Step | undefined;
  cursor: number;
  onChoose: (at: number) => void;
}

/** A lane is a button for its first error or event. A pointer can choose any of its marks. */
export function LaneChart({ lanes, totalMs, firstError, cursor, onChoose }: LaneChartProps) {
  const share = (ms: number) => `${totalMs ? (100 * ms) / totalMs : 0}%`;
  const markClass = (step: Step) =>
    `${step.isError ? "failed" : ""} ${step === firstError ? "first" : ""} ${step.at === cursor ? "chosen" : ""}`;
  return (
    <section class="lanes" aria-label="Services">
      <div class="service-lane axis faint" aria-hidden="true">
        <span class="track">
          {(totalMs ? [0, 0.5, 1] : [0]).map((part) => (
            <span key={part}>{elapsed(part * totalMs)}</span>
          ))}
        </span>
      </div>
      {lanes.map(({ service, steps }) => {
        const [from, to] = [steps[0]?.ms ?? 0, steps.at(-1)?.ms ?? 0];
        const errors = steps.filter((step) => step.isError);
        const choose = ({ target }: MouseEvent) =>
          onChoose(Number((target as HTMLElement).dataset.at ?? (errors[0] ?? steps[0])?.at));
        return (
          <button key={service} type="button" class="service-lane" onClick={choose}>
            <span class="clip" title={service}>
              {service}
            </span>
            <span class="track">
              <span class="stretch" style={{ left: share(from), width: share(to - from) }} />
              {steps.map((step) => (
                <i
                  key={step.at}
                  data-at={step.at}
                  class={markClass(step)}
                  style={{ left: share(step.ms) }}
                />
              ))}
            </span>
            <span class="sum faint clip">
              {counted(steps.length, "event")}
              {to > from && ` in ${elapsed(to - from)}`}
              {errors.length > 0 && (
                <span class="failure">, {counted(errors.length, "error")}</span>
              )}
            </span>
          </button>
        );
      })}
    </section>
  );
}
