import { useCallback, useMemo, useState } from "preact/hooks";
import { type Row, textOf } from "../../api/values";
import { type Filter, withJsonFilter } from "../../spl/pipeline";

import { copy } from "../../ui/clipboard";
import { Icon, IconButton } from "../../ui/icon";
import { VirtualList } from "../../ui/virtual_list";
import { Marked } from "../events/event_line";
import { FilterButtons } from "../fields/filter_buttons";
import { columns, narrow, text, toggleColumn } from "../question";
import { rowsOfTree, type TreeNode, treeOf } from "./tree";

const FILTER_LENGTH_MAX = 500;

function Tools({ node }: { node: TreeNode }) {
  const { field, label, value, inJson } = node;
  if (value === undefined || field === undefined) return null;
  const apply =
    inJson && ((by: Filter) => narrow(withJsonFilter(text.peek(), { ...by, value }, inJson)));
  const written = textOf(value);
  const isLong = written.length > FILTER_LENGTH_MAX;
  const by = {
    field,
    value: isLong ? written.slice(0, FILTER_LENGTH_MAX).replace(/[\ud800-\udbff]$/, "") : value,
    isCut: isLong || node.isCut,
  };
  return (
    <span class="tools">
      {!Array.isArray(value) && value !== null && <FilterButtons by={by} apply={apply} />}
      {node.isWhole && (
        <IconButton
          icon="column"
          label={`Column ${field}`}
          pressed={columns.value.includes(field)}
          onClick={() => toggleColumn(field)}
        />
      )}
      {!node.isCut && (
        <IconButton
          icon="copy"
          label={`Copy ${node.isWhole ? field : label}`}
          onClick={() => copy(written, "Value")}
        />
      )}
    </span>
  );
}

interface FieldTreeProps {
  row: Row;
  onWhole: (field: string) => void;
}

export function FieldTree({ row, onWhole }: FieldTreeProps) {
  const [closed, setClosed] = useState<ReadonlySet<string>>(new Set());
  const [wanted, setWanted] = useState("");
  const tree = useMemo(() => {
    if (!wanted) return treeOf(row);
    const matches = Object.entries(row).filter(
      ([name, value]) =>
        name === "_cut" ||
        `${name} ${name === "_raw" ? "" : textOf(value)}`.toLowerCase().includes(wanted),
    );
    return treeOf(Object.fromEntries(matches));
  }, [row, wanted]);
  const rows = useMemo(() => rowsOfTree(tree, closed), [tree, closed]);
  const keyOf = useCallback((index: number) => rows[index]?.key ?? "", [rows]);
  const toggle = (path: string) => {
    const next = new Set(closed);
    if (!next.delete(path)) next.add(path);
    setClosed(next);
  };
  return (
    <>
      {(wanted || rows.length > 40) && (
        <input
          type="search"
          aria-label="Find in this event"
          placeholder="Find in this event"
          onInput={({ currentTarget }) => setWanted(currentTarget.value.toLowerCase())}
        />
      )}
      <VirtualList
        count={rows.length}
        rowHeight={24}
        measure
        keyOf={keyOf}
        attributes={{ class: "scroll tree" }}
        rowAttributes={() => ({ class: "node has-tools" })}
      >
        {(index) => {
          const each = rows[index];
          if (!each) return null;
          const { node, depth, isFirst, isLast } = each;
          const isOpen = !closed.has(node.path);
          return (
            <>
              <span class="name" style={{ paddingLeft: `${Math.min(depth, 6) * 12}px` }}>
                {node.children.length > 0 ? (
                  <button type="button" aria-expanded={isOpen} onClick={() => toggle(node.path)}>
                    <Icon name={isOpen ? "down" : "right"} />
                    {node.label}
                  </button>
                ) : (
                  isFirst && node.label
                )}
              </span>
              <span class="text">
                <Marked text={each.text} />
                {isLast && node.isCut && (
                  <button type="button" class="link" onClick={() => onWhole(node.field ?? "")}>
                    … Show all
                  </button>
                )}
              </span>
              {isFirst && <Tools node={node} />}
            </>
          );
        }}
      </VirtualList>
    </>
  );
}
