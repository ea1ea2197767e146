// The ways to make a field. All the rest loads when text is first selected, or one is asked for.
import { signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import type { Row } from "../../api/values";
import { onDemand } from "../../ui/on_demand";
import { isLogql } from "../question";

const FieldMaker = onDemand(async () => (await import("./offer")).FieldMaker);

/** The event that the panel shows. */
export const openedRow: { current?: Row } = {};
/** The event to make a field from, while the dialog is open. */
export const sourceRow = signal<Row | null>(null);
const hasSelected = signal(false);

export function NewField() {
  useLayoutEffect(() => {
    const notice = () => {
      const selection = getSelection();
      if (!selection?.isCollapsed && selection?.anchorNode?.parentElement?.closest(".panes"))
        hasSelected.value = true;
    };
    document.addEventListener("selectionchange", notice);
    return () => {
      document.removeEventListener("selectionchange", notice);
      sourceRow.value = null;
    };
  }, []);
  return (hasSelected.value || sourceRow.value) && !isLogql.value ? <FieldMaker /> : null;
}
