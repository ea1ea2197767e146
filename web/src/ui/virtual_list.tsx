// A list of any length, of which only the rows in sight are in the document.
import {
  elementScroll,
  observeElementOffset,
  observeElementRect,
  Virtualizer,
} from "@tanstack/virtual-core";
import type { ComponentChildren, HTMLAttributes } from "preact";
import { useCallback, useLayoutEffect, useMemo, useReducer, useRef } from "preact/hooks";

export interface ListHandle {
  reveal(index: number, align?: "auto" | "start" | "center"): void;
  focus(): void;
}

interface VirtualListProps {
  count: number;
  rowHeight: number;
  /** Rows may have other heights. */
  measure?: boolean;
  keyOf?: (index: number) => string | number;
  /** Of the element that scrolls. */
  attributes: HTMLAttributes<HTMLDivElement>;
  rowAttributes?: (index: number) => HTMLAttributes<HTMLDivElement>;
  /** Stays above the rows. */
  header?: ComponentChildren;
  headerHeight?: number;
  handle?: { current: ListHandle | null };
  onSight?: (lastIndex: number) => void;
  children: (index: number) => ComponentChildren;
}

export function VirtualList(props: VirtualListProps) {
  const { count, rowHeight, measure, keyOf, headerHeight = 0 } = props;
  const scroller = useRef<HTMLDivElement>(null);
  const [, redraw] = useReducer((turn: number) => turn + 1, 0);
  const options = {
    count,
    getScrollElement: () => scroller.current,
    estimateSize: () => rowHeight,
    // Only measured heights have to follow their rows when these move.
    getItemKey: useCallback(keyOf && measure ? keyOf : (index: number) => index, [
      measure && keyOf,
    ]),
    overscan: 5,
    scrollMargin: headerHeight,
    scrollPaddingStart: headerHeight,
    scrollToFn: elementScroll,
    observeElementRect,
    observeElementOffset,
    onChange: () => redraw(undefined),
  };
  const list = useMemo(() => new Virtualizer<HTMLDivElement, HTMLDivElement>(options), []);
  list.setOptions(options);
  useLayoutEffect(() => list._didMount(), []);
  useLayoutEffect(() => list._willUpdate());
  useLayoutEffect(() => {
    // It would remember the height of every row that a live tail ever had.
    if (list.itemSizeCache.size > (measure ? 2 * count + 1000 : 0)) list.measure();
  });

  if (props.handle)
    props.handle.current = {
      reveal: (index, align = "auto") =>
        index === 0 ? list.scrollToOffset(0) : list.scrollToIndex(index, { align }),
      focus: () => scroller.current?.focus(),
    };
  const items = list.getVirtualItems();
  const lastIndex = items.at(-1)?.index ?? 0;
  // After each drawing: other rows may have taken the place of as many.
  useLayoutEffect(() => props.onSight?.(lastIndex));

  return (
    <div ref={scroller} {...props.attributes}>
      {props.header}
      <div class="virtual" style={{ height: `${list.getTotalSize()}px` }}>
        {items.map(({ index, start }) => (
          <div
            key={keyOf ? keyOf(index) : index}
            data-index={index}
            ref={measure ? (row) => list.measureElement(row) : null}
            style={{ top: `${start - headerHeight}px`, height: measure ? "" : `${rowHeight}px` }}
            {...props.rowAttributes?.(index)}
          >
            {props.children(index)}
          </div>
        ))}
      </div>
    </div>
  );
}
