import { counted, rounded } from "../../format/number";
import type { Step } from "../api/ingest";

/** Each with the events that it acted on, of those that reached it. */
export const Steps = ({ steps }: { steps: Step[] }) => (
  <ol class="admin-steps" aria-label="Steps">
    {steps.map(({ pipeline, step, kind, events, matched, errors }) => (
      <li key={`${pipeline} ${step}`}>
        <b>{kind}</b> {rounded(matched)} of {rounded(events)}
        {errors > 0 && <span class="error">, {counted(errors, "error")}</span>}
      </li>
    ))}
  </ol>
);
