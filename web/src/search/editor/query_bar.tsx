import { effect, untracked } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";
import { deferred } from "../../state/deferred";
import { Icon, IconButton } from "../../ui/icon";
import { Menu } from "../../ui/menu";
import { pastedId } from "../event/trace";
import { fault, main } from "../loads";
import { ask, draft, isLogql, pastQueries, tabFor, text, typedText } from "../question";
import { follow } from "../request/follow";
import { IndexPicker } from "../scope/index_picker";
import { TimePicker } from "../time/time_picker";
import { shiftRange, zoomOut } from "../time/zoom";
import { DialectMenu } from "./dialect_menu";
import type { Editor } from "./editor";

/** Setting up CodeMirror takes as long as all the rest, so a quick first answer is drawn before it. */
const library = deferred(() => import("./editor"));
const ANSWER_WAIT_MS = 300;
const FRAME_MS = 16;

let editor: Editor | undefined;

export async function focusQuery() {
  await library.load();
  editor?.focus();
}

function loadAfterAnswer() {
  const timer = setTimeout(library.load, ANSWER_WAIT_MS);
  const end = effect(() => {
    if (main.value.data.value) requestAnimationFrame(() => setTimeout(library.load, FRAME_MS));
  });
  return () => {
    clearTimeout(timer);
    end();
  };
}

function run(q: string) {
  ask({ q, ...tabFor(q), ...(q !== text.peek() && { above: "" }) });
  editor?.show(q);
  const id = pastedId(q);
  if (id) follow(id);
}

function History({ close }: { close: () => void }) {
  if (pastQueries.value.length === 0) return <p class="faint">Your recent queries appear here.</p>;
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

function keepInStep(shown: Editor) {
  editor = shown;
  // The draft outlives a visit to another page.
  let kept = draft.peek();
  const ends = [
    effect(() => shown.setLogql(isLogql.value)),
    effect(() => {
      const asked = text.value;
      shown.show(kept ?? asked);
      kept = null;
    }),
    effect(() => {
      const at = fault.value;
      shown.underline(shown.text() === text.peek() ? at : null);
    }),
  ];
  return () => {
    for (const end of ends) end();
    shown.destroy();
    editor = undefined;
  };
}

export function QueryBar() {
  const host = useRef<HTMLDivElement>(null);
  useLayoutEffect(
    () =>
      effect(() => {
        const { createEditor } = library.module.value ?? {};
        const element = host.current;
        if (!createEditor || !element) return loadAfterAnswer();
        return untracked(() => keepInStep(createEditor(element, run)));
      }),
    [],
  );
  return (
    <search class="query-bar">
      <IndexPicker />
      <div class="query">
        <div ref={host} class="editor" onPointerUp={() => editor || focusQuery()}>
          {/* Seen until the editor's shadow root hides it. */}
          <div class="stand-in">{text.peek()}</div>
        </div>
        <DialectMenu />
        <Menu class="icon-button" name="History" namesButton label={<Icon name="history" />}>
          {(close) => <History close={close} />}
        </Menu>
      </div>
      <div class="joined">
        <IconButton class="button" icon="left" label="Earlier" onClick={() => shiftRange(-1)} />
        <TimePicker />
        <IconButton class="button" icon="right" label="Later" onClick={() => shiftRange(1)} />
      </div>
      <IconButton class="button" icon="zoomOut" label="Zoom out" onClick={zoomOut} />
      <button type="button" class="button primary" onClick={() => run(typedText())}>
        Run
      </button>
    </search>
  );
}
