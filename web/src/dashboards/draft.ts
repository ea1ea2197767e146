// A dashboard while it is being edited. Nothing is stored until it is saved.
import type { Dashboard, PanelSpec, Source, Spec } from "../api/dashboards";
import { pageAt } from "../editing/link";
import { formatAddress, parseAddress } from "../state/address";
import { draftOf, drafts, dropDraft, keepDraft } from "../state/drafts";

const UNDO_STEPS = 50;
export const COLUMNS = 12;
export const HEIGHT_MAX = 4;

/** Follows a panel through edits and moves. As a symbol it is left out of JSON. */
const KEY = Symbol();
type Keyed = PanelSpec & { [KEY]?: number };
let lastKey = 0;

export const keyOf = (panel: Keyed, index: number) => panel[KEY] ?? index;

/** For a panel that is new, or a copy. */
export const withNewKey = (panel: PanelSpec): Keyed => ({ ...panel, [KEY]: --lastKey });

/** For a panel from a form, which replaces `old` if there is one. */
export const withKeyOf = (old: Keyed | undefined, panel: PanelSpec): Keyed => ({
  ...panel,
  [KEY]: old?.[KEY] ?? --lastKey,
});

interface Version {
  spec: Spec;
  /** The YAML exactly as it was typed, until the next change with a form or the mouse. */
  text?: string;
}

export interface Draft extends Version {
  base: Dashboard;
  earlier: Version[];
}

export const draftIdOf = (name: string) => `dashboard ${name}`;

export const dashboardDraft = (name: string) => draftOf<Draft>(draftIdOf(name));

const keep = (draft: Draft) =>
  keepDraft(draftIdOf(draft.base.name), {
    value: draft,
    title: draft.earlier.length > 0 ? `the dashboard ${draft.spec.title}` : undefined,
    address: formatAddress({ ...parseAddress(""), ...pageAt("dashboards"), name: draft.base.name }),
  });

const keyed = (spec: Spec): Spec => ({
  ...spec,
  panels: spec.panels.map((panel, i) => ({ [KEY]: i, ...panel })),
});

export const beginEditing = (base: Dashboard) =>
  keep({ base, spec: keyed(base.spec), text: base.text, earlier: [] });

// A reload has taken the panels' keys.
for (const [id, { value }] of Object.entries(drafts.peek()))
  if (id.startsWith(draftIdOf("")))
    keep({ ...(value as Draft), spec: keyed((value as Draft).spec) });

export const endEditing = (name: string) => dropDraft(draftIdOf(name));

/** Saving then replaces `base`. That is a change in itself, even if the draft has no other. */
export function rebase({ earlier, spec, text }: Draft, base: Dashboard) {
  keep({ base, spec, text, earlier: earlier.length > 0 ? earlier : [{ spec, text }] });
}

export function edit({ base, earlier, ...before }: Draft, changes: Partial<Spec>, text?: string) {
  const spec = keyed({ ...before.spec, ...changes });
  keep({ base, spec, text, earlier: [...earlier, before].slice(-UNDO_STEPS) });
}

export function undo({ base, earlier }: Draft) {
  const last = earlier.at(-1);
  if (last) keep({ base, ...last, earlier: earlier.slice(0, -1) });
}

export const sourceOf = ({ text, spec }: Draft): Source => text ?? spec;

export function moved<T>(items: T[], from: number, to: number): T[] {
  const rest = items.filter((_, i) => i !== from);
  const at = Math.max(0, Math.min(rest.length, to));
  return [...rest.slice(0, at), ...items.slice(from, from + 1), ...rest.slice(at)];
}

export const resized = (panel: PanelSpec, width: number, height: number): PanelSpec => ({
  ...panel,
  width: Math.max(1, Math.min(COLUMNS, Math.round(width))),
  height: Math.max(1, Math.min(HEIGHT_MAX, Math.round(height))),
});
