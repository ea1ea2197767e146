// The fields of one event as the rows of a tree.
import {
  cell,
  cutFields,
  isSpelled,
  parseExact,
  type Row,
  textOf,
  type Value,
} from "../../api/values";
import type { JsonSteps } from "../../spl/pipeline";
import { messageField } from "../events/message";

/** A long text is several rows, so that only what is in sight is laid out. */
export const PIECE_LENGTH = 2000;
const JSON_LENGTH_MAX = 200_000;
const DEPTH_MAX = 24;

export interface TreeNode {
  path: string;
  label: string;
  /** The field that it is, or is in. */
  field?: string;
  /** Of a value inside JSON that a field holds as text: the way to it. */
  inJson?: JsonSteps;
  value?: Value;
  isCut?: boolean;
  /** Of a field that is a list, or JSON in a text. */
  isWhole?: boolean;
  /** A message or a stack trace: below its name, at the panel's full width. */
  isBlock?: boolean;
  children: TreeNode[];
}

export interface TreeRow {
  key: string;
  node: TreeNode;
  depth: number;
  text: string;
  isFirst: boolean;
  isLast: boolean;
}

function nested(value: Value): object | undefined {
  if (Array.isArray(value)) return value;
  if (typeof value !== "string" || value.length > JSON_LENGTH_MAX || !/^[[{]/.test(value)) return;
  try {
    return parseExact(value) as object;
  } catch {
    return;
  }
}

function partsOf(
  whole: object,
  path: string,
  depth: number,
  field: string,
  steps: JsonSteps | undefined,
): TreeNode[] {
  return Object.entries(whole).map(([label, part]) => {
    const node = { path: `${path}\n${label}`, label };
    const isBranch = typeof part === "object" && part !== null && !isSpelled(part);
    const inJson = steps && [...steps, Array.isArray(whole) ? null : label];
    if (!isBranch) return { ...node, field, inJson, value: part, children: [] };
    const children = depth < DEPTH_MAX ? partsOf(part, node.path, depth + 1, field, inJson) : [];
    return children.length
      ? { ...node, children }
      : { ...node, value: JSON.stringify(part), children };
  });
}

/** The message and texts of several lines come first, built-in fields last. Dots in names become levels. */
export function treeOf(row: Row, message = messageField(row)): TreeNode[] {
  const root: TreeNode = { path: "", label: "", children: [] };
  const branches = new Map<string, TreeNode>();
  const cut = cutFields(row);
  const isText = (name: string) => name === "_raw" || textOf(cell(row, name)).trim().includes("\n");
  const rank = (name: string) =>
    name === message ? -2 : name === "_raw" ? 2 : isText(name) ? -1 : name[0] === "_" ? 1 : 0;
  const ranks = new Map(Object.keys(row).map((name) => [name, rank(name)]));
  const names = Object.keys(row).filter((name) => name !== "_cut" && cell(row, name) !== null);
  for (const field of names.sort((a, b) => (ranks.get(a) ?? 0) - (ranks.get(b) ?? 0))) {
    const isBlock = field === message || isText(field);
    const labels = !isBlock && /^[^.]+(\.[^.]+){1,16}$/.test(field) ? field.split(".") : [field];
    let parent = root;
    for (const label of labels.slice(0, -1)) {
      const path = `${parent.path}${label}.`;
      const branch = branches.get(path) ?? { path, label, children: [] };
      if (!branches.has(path)) parent.children.push(branch);
      branches.set(path, branch);
      parent = branch;
    }
    const value = cell(row, field);
    const parts = field === "_raw" ? undefined : nested(value);
    const children = parts
      ? partsOf(parts, field, 0, field, Array.isArray(value) ? undefined : [])
      : [];
    const node = { path: `=${field}`, label: labels.at(-1) ?? "", field, value, children };
    parent.children.push({
      ...node,
      isCut: cut.includes(field),
      isWhole: true,
      isBlock: isBlock && children.length === 0,
    });
  }
  return root.children;
}

function piecesOf(text: string): string[] {
  const pieces: string[] = [];
  for (let at = 0; at < text.length;) {
    let end = at + PIECE_LENGTH;
    const lineEnd = end < text.length ? text.slice(at, end).lastIndexOf("\n") : -1;
    if (lineEnd > 0) end = at + lineEnd + 1;
    else if (/[\ud800-\udbff]/.test(text.charAt(end - 1))) end += 1;
    pieces.push(text.slice(at, end));
    at = end;
  }
  return pieces.length ? pieces : [""];
}

/** Beyond this, a row for each line would take too long to set up. */
const LINES_MAX = 5000;

function linesOf(text: string): string[] {
  const lines = text.trimEnd().split(/\r?\n/, LINES_MAX);
  return lines.length < LINES_MAX ? lines.flatMap(piecesOf) : piecesOf(text);
}

export function rowsOfTree(nodes: TreeNode[], closed: ReadonlySet<string>, depth = 0): TreeRow[] {
  return nodes.flatMap((node) => {
    const whole = node.value === null ? "null" : textOf(node.value ?? "");
    // The first row of a block is its name.
    const pieces =
      node.children.length || closed.has(node.path)
        ? [""]
        : node.isBlock
          ? ["", ...linesOf(whole)]
          : piecesOf(whole);
    const own = pieces.map((text, i) => ({
      key: `${node.path} ${i}`,
      node,
      depth,
      text,
      isFirst: i === 0,
      isLast: i === pieces.length - 1,
    }));
    return closed.has(node.path) ? own : own.concat(rowsOfTree(node.children, closed, depth + 1));
  });
}
