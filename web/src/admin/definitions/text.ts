// Reads and changes the top-level keys of a definition, and keeps the rest, with its comments.
import {
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  parseDocument,
  Scalar,
  visit,
} from "yaml";

/** With this schema all values stay as written: the name 007 is not the number 7. */
const open = (text: string): Document => parseDocument(text, { schema: "failsafe" });

const NULL = /^(|~|null|Null|NULL)$/;

export interface Settings {
  /** Why the text is not a definition, or "". */
  problem: string;
  faultyLine?: number;
  list(key: string): string[];
  text(key: string): string;
}

export function settingsOf(text: string): Settings {
  const document = open(text);
  const [error] = document.errors;
  const faultyLine = error?.linePos?.[0].line;
  const resolved = (node: unknown) => (isAlias(node) ? node.resolve(document) : node);
  const list = (key: string) => {
    const node = resolved(document.get(key, true));
    return (isSeq(node) ? node.items.map(resolved) : [node])
      .filter(isScalar)
      .filter(({ type, value }) => type !== "PLAIN" || !NULL.test(String(value)))
      .map(({ value }) => String(value));
  };
  let problem = "";
  if (error) problem = `Line ${faultyLine} is not valid YAML.`;
  else if (document.contents && !isMap(document.contents))
    problem = "A definition consists of lines such as key: value.";
  return { problem, faultyLine, list, text: (key) => list(key).join(", ") };
}

function scalarOf(value: string) {
  const scalar = new Scalar(value);
  if (NULL.test(value)) scalar.type = "QUOTE_DOUBLE";
  return scalar;
}

/** Null removes the key. The text must have no `problem`. */
export function withSetting(text: string, key: string, value: string | string[] | null): string {
  const document = open(text);
  const old = document.get(key, true);
  // Other keys keep the values that they share with this one.
  if (isNode(old) && old.anchor)
    visit(document, {
      Alias: (_, alias) =>
        alias.resolve(document) === old
          ? document.createNode(old.toJS(document), { flow: true })
          : undefined,
    });
  if (value !== null) {
    const node = Array.isArray(value)
      ? document.createNode(value.map(scalarOf), { flow: true })
      : scalarOf(value);
    if (isNode(old)) node.comment = old.comment;
    document.set(key, node);
  } else if (document.has(key)) document.delete(key);
  if (isMap(document.contents)) document.contents.flow = false;
  return document.toString({ lineWidth: 0, flowCollectionPadding: false, verifyAliasOrder: false });
}
