// Panels in file order across twelve columns, and moving and resizing them.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { PanelSpec } from "../api/dashboards";
import type { Range } from "../format/time";
import { Icon, IconButton } from "../ui/icon";
import { COLUMNS, keyOf, moved, resized, withNewKey } from "./draft";
import { Panel } from "./panel";
import type { Results } from "./results";

const STEPS: Record<string, [x: number, y: number]> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
};
/** What one step of `height` adds in dashboards.css. */
const HEIGHT_STEP_PX = 130;

/** Follows the pointer until it is released. Escape cancels. */
function drag(
  start: PointerEvent,
  onMove: (event: PointerEvent) => void,
  onEnd: (keeps: boolean) => void,
) {
  if (start.button !== 0) return;
  start.preventDefault();
  (start.currentTarget as HTMLElement).focus();
  const listening = new AbortController();
  const { signal } = listening;
  const end = (keeps: boolean) => {
    listening.abort();
    onEnd(keeps);
  };
  addEventListener("pointermove", onMove, { signal });
  addEventListener("pointerup", () => end(true), { signal });
  addEventListener("pointercancel", () => end(false), { signal });
  addEventListener("keydown", ({ key }) => key === "Escape" && end(false), { signal });
}

interface GridProps {
  panels: PanelSpec[];
  results: Results;
  onZoom: (range: Range) => void;
  editor?: { onChange: (panels: PanelSpec[]) => void; onOpen: (index: number) => void };
}

export function Grid({ panels, results, onZoom, editor }: GridProps) {
  const grid = useRef<HTMLDivElement>(null);
  const [dragged, setDragged] = useState<{ index: number; onto?: number; panel?: PanelSpec }>();
  const [said, setSaid] = useState("");
  // A browser takes the focus from an element that is moved.
  const refocus = useRef<HTMLElement | null>(null);
  useLayoutEffect(() => {
    refocus.current?.focus();
    refocus.current = null;
  });
  const cells = () => [...(grid.current?.children ?? [])];

  const move = (index: number, to: number) => {
    if (to === index || to < 0 || to >= panels.length) return;
    refocus.current = document.activeElement as HTMLElement;
    editor?.onChange(moved(panels, index, to));
    setSaid(`Position ${to + 1} of ${panels.length}`);
  };
  const resize = (index: number, panel: PanelSpec) => {
    const { width, height } = panels[index] ?? panel;
    if (panel.width === width && panel.height === height) return;
    editor?.onChange(panels.with(index, panel));
    setSaid(`Width ${panel.width} of ${COLUMNS}, height ${panel.height}`);
  };
  const dragToMove = (start: PointerEvent, index: number) => {
    let onto = index;
    const onMove = ({ clientX, clientY }: PointerEvent) => {
      const under = document.elementFromPoint(clientX, clientY)?.closest(".panel-cell");
      if (under) onto = cells().indexOf(under);
      setDragged({ index, onto });
    };
    drag(start, onMove, (keeps) => {
      setDragged(undefined);
      if (keeps) move(index, onto);
    });
  };
  const dragToResize = (start: PointerEvent, index: number, before: PanelSpec) => {
    const columnPx = (grid.current?.clientWidth ?? COLUMNS) / COLUMNS;
    let panel = before;
    const onMove = ({ clientX, clientY }: PointerEvent) => {
      const width = before.width + (clientX - start.clientX) / columnPx;
      panel = resized(before, width, before.height + (clientY - start.clientY) / HEIGHT_STEP_PX);
      setDragged({ index, panel });
    };
    drag(start, onMove, (keeps) => {
      setDragged(undefined);
      if (keeps) resize(index, panel);
    });
  };
  const handle = (
    icon: "grip" | "resize",
    label: string,
    onDrag: (event: PointerEvent) => void,
    onStep: (x: number, y: number) => void,
  ) => (
    <button
      type="button"
      class={`icon-button ${icon}`}
      aria-label={label}
      title="Drag, or press the arrow keys"
      onPointerDown={onDrag}
      onKeyDown={(event) => {
        const step = STEPS[event.key];
        if (!step) return;
        event.preventDefault();
        onStep(...step);
      }}
    >
      <Icon name={icon} />
    </button>
  );
  const toolsOf = (panel: PanelSpec, index: number) =>
    editor && (
      <>
        <IconButton
          icon="edit"
          label={`Edit ${panel.title}`}
          onClick={() => editor.onOpen(index)}
        />
        <IconButton
          icon="copy"
          label={`Duplicate ${panel.title}`}
          onClick={() => editor.onChange(panels.toSpliced(index + 1, 0, withNewKey(panel)))}
        />
        <IconButton
          icon="close"
          label={`Remove ${panel.title}`}
          onClick={() => {
            refocus.current = grid.current;
            editor.onChange(panels.toSpliced(index, 1));
            setSaid(`Removed ${panel.title}`);
          }}
        />
      </>
    );
  const roleInDrag = (index: number) => {
    if (dragged?.onto === undefined) return "";
    if (index === dragged.index) return "lifted";
    return index !== dragged.onto ? "" : index < dragged.index ? "drop-before" : "drop-after";
  };
  return (
    <>
      <div ref={grid} class={`panels ${editor ? "editing" : ""}`} tabIndex={-1}>
        {panels.map((saved, index) => {
          const panel = (dragged?.index === index && dragged.panel) || saved;
          const { title, width, height } = panel;
          return (
            <div
              key={keyOf(panel, index)}
              class={`panel-cell ${width <= 3 ? "small" : ""} ${roleInDrag(index)}`}
              style={{ "--span": width, "--height": height }}
            >
              <Panel
                panel={panel}
                results={results}
                onZoom={onZoom}
                tools={toolsOf(panel, index)}
                grip={
                  editor &&
                  handle(
                    "grip",
                    `Move ${title}`,
                    (event) => dragToMove(event, index),
                    (x, y) => move(index, index + x + y),
                  )
                }
              />
              {editor &&
                handle(
                  "resize",
                  `Resize ${title}`,
                  (event) => dragToResize(event, index, panel),
                  (x, y) => resize(index, resized(panel, width + x, height + y)),
                )}
            </div>
          );
        })}
      </div>
      <p class="unseen" role="status">
        {said}
      </p>
    </>
  );
}
