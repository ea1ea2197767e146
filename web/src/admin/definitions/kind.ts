// All that the list and the editor need to know about a kind of definition.
import type { ComponentType } from "preact";
import type { Need } from "../rights";

/** A top-level key of the document, as a control of the form. */
export interface Setting {
  key: string;
  label: string;
  hint?: string;
  placeholder?: string;
  /** How the list words a value. */
  shown?: (text: string) => string;
  /** Makes it a text area. */
  rows?: number;
  isCode?: boolean;
  isList?: boolean;
  /** `[value, label]`: a drop-down, or check boxes for a list. */
  options?: readonly (readonly [string, string])[];
}

export interface Kind {
  /** As in `/api/v1/definitions/{kind}`. It is also the key that holds the name. */
  id: string;
  noun: string;
  /** To change one. */
  needs: Need;
  /** The text of a new one, below its name. */
  template?: string;
  nameHint?: string;
  /** Without them there is only the YAML. */
  settings?: Setting[];
  /** Shown beside the editor. */
  Aside?: ComponentType<{ text: string }>;
}

/** Within the open section. Without a name, for a new definition. */
export const editorAt = (kind: string, name = "") => ({ name: `${kind}/${name}` });
