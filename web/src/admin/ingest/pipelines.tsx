// Pipelines, with what each step has done.
import { loadSteps } from "../api/ingest";
import type { Kind } from "../definitions/kind";
import { DefinitionList, useDefinitions } from "../definitions/list";
import { Tags } from "../parts/cells";
import { LoadState, Notes } from "../parts/notes";
import { useWatched } from "../state";
import { LiveTest } from "./live_test";
import { Steps } from "./steps";

export const PIPELINE: Kind = {
  id: "pipeline",
  noun: "pipeline",
  needs: "admin",
  template: `# Without match, it runs on all events.
# match: _index=web
steps:
  - mask: email
  # - mask: {field: password}
  # - parse: message
  # - run: rex "took (?<ms>\\d+)ms"
  # - drop: uri="/health"
  # - route: {when: level=debug, index: debug}
  # - route: {when: namespace=*, index: "app-{{namespace}}"}
`,
  Aside: LiveTest,
};

export function Pipelines() {
  const load = useWatched(loadSteps);
  const { steps = [], problems } = load.data.value ?? {};
  return (
    <>
      <LoadState load={load} />
      <Notes mood="bad" texts={problems} />
      <DefinitionList
        title="Active pipelines"
        of={useDefinitions(PIPELINE)}
        empty="No pipelines yet. You can try one on your own events before you save it."
        columns={[
          {
            name: "Runs on",
            cell: ({ settings }) => <Tags names={settings.list("match")} otherwise="All events" />,
          },
          {
            name: "Steps",
            cell: ({ name }) => <Steps steps={steps.filter(({ pipeline }) => pipeline === name)} />,
          },
        ]}
      />
      {steps.length > 0 && (
        <p class="admin-footnote">
          A step counts the events that it acted on, of those that reached it. The counts restart
          when a node does or the pipeline changes.
        </p>
      )}
    </>
  );
}
