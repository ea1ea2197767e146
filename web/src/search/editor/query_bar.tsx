import type { EditorView } from "@codemirror/view";
import { effect } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";
import { givesEvents } from "../../spl/pipeline";
import { Icon, IconButton } from "../../ui/icon";
import { Menu } from "../../ui/menu";
import { fault } from "../loads";
import { ask, pastQueries, text } from "../question";
import { TimePicker } from "../time/time_picker";
import { zoomOut } from "../time/zoom";
import { createEditor, isEdited, setText } from "./editor";
import { markFault } from "./highlight";

let editor: EditorView | undefined;

export const focusQuery = () => editor?.focus();

/** Patterns stay open while a search is refined, but a new statistic wants to be seen. */
function run(q: string) {
  ask(q === text.peek() || givesEvents(q) ? { q } : { q, tab: "" });
  isEdited.value = false;
}

function History({ close }: { close: () => void }) {
  if (pastQueries.value.length === 0)
    return <p class="faint">Queries that you run are listed here.</p>;
  return (
    <div class="choices history mono">
      {pastQueries.value.map((q) => (
        <button
          key={q}
          type="button"
          class="clip"
          title={q}
          onClick={() => {
            run(q);
            close();
          }}
        >
          {q}
        </button>
      ))}
    </div>
  );
}

export function QueryBar() {
  const host = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (!host.current) return;
    const view = createEditor(host.current, run);
    editor = view;
    const ends = [
      effect(() => {
        setText(view, text.value);
        isEdited.value = false;
      }),
      effect(() => {
        const at = fault.value;
        view.dispatch({
          effects: markFault.of(view.state.doc.toString() === text.peek() ? at : null),
        });
      }),
    ];
    return () => {
      for (const end of ends) end();
      view.destroy();
    };
  }, []);
  return (
    <search class="query-bar">
      <div class="query">
        <div ref={host} class="editor" />
        <Menu class="icon-button" name="History" namesButton label={<Icon name="history" />}>
          {(close) => <History close={close} />}
        </Menu>
      </div>
      <TimePicker />
      <IconButton class="button" icon="zoomOut" label="Zoom out" onClick={zoomOut} />
      <button
        type="button"
        class="button primary"
        onClick={() => run(editor?.state.doc.toString() ?? "")}
      >
        Run
      </button>
    </search>
  );
}
