// What is selected in the page, as a place in a field's text.
import { locate, type Selected } from "./pattern";

const VALUE_LENGTH_MAX = 500;

/** The selection of `range` in the part of `text` that `element` shows. */
export function selectedIn(
  element: Element,
  range: Range,
  text: string,
  from = 0,
): Selected | null {
  const [before, after] = [new Range(), new Range()];
  before.selectNodeContents(element);
  before.setEnd(range.startContainer, range.startOffset);
  after.selectNodeContents(element);
  after.setStart(range.endContainer, range.endOffset);
  const value = String(range);
  const found =
    value.length <= VALUE_LENGTH_MAX && locate(text, `${before}`, value, `${after}`, from);
  return found && found.start < found.end ? found : null;
}

export function selectedRange(): Range | null {
  const selection = getSelection();
  return selection?.rangeCount && !selection.isCollapsed ? selection.getRangeAt(0) : null;
}
