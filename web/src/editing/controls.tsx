// Form controls and page furniture that alerts and dashboards share.
import type { ComponentChildren } from "preact";
import { useId, useState } from "preact/hooks";
import { type ApiError, asApiError } from "../api/http";
import { Dialog } from "../ui/dialog";
import { describe } from "../ui/toast";
import "./styles";

interface FieldProps {
  label: string;
  value: string;
  onChange: (value: string) => void;
  /** On Enter, and on leaving it after a change. */
  onCommit?: () => void;
  hint?: string;
  /** Why the value will not do. It replaces the hint, and keeps the form from being sent. */
  fault?: string;
  placeholder?: string;
  required?: boolean;
  isCode?: boolean;
  /** Takes the focus when its dialog opens. */
  isFirst?: boolean;
  /** Makes it a text area. */
  rows?: number;
  /** Makes it a list of `[value, label]`. */
  options?: readonly (readonly [string, string])[];
  suggestions?: string[];
}

export function Field(props: FieldProps) {
  const { label, value, onChange, fault = "", options, rows, suggestions } = props;
  const hint = fault || props.hint;
  const id = useId();
  const common = {
    id,
    value,
    ref: (control: Pick<HTMLInputElement, "setCustomValidity"> | null) =>
      control?.setCustomValidity(fault),
    "aria-invalid": fault ? true : undefined,
    required: props.required,
    autofocus: props.isFirst,
    class: props.isCode ? "mono" : undefined,
    "aria-describedby": hint ? `${id}-hint` : undefined,
    onChange: props.onCommit,
    onInput: (event: Event) => onChange((event.currentTarget as HTMLInputElement).value),
  };
  const typed = { ...common, placeholder: props.placeholder, spellcheck: false };
  return (
    <div class="form-field">
      <label for={id}>{label}</label>
      {options ? (
        <select {...common}>
          {!options.some(([each]) => each === value) && <option value={value}>{value}</option>}
          {options.map(([each, name]) => (
            <option key={each} value={each}>
              {name}
            </option>
          ))}
        </select>
      ) : rows ? (
        <textarea {...typed} rows={rows} />
      ) : (
        <input {...typed} autocomplete="off" list={suggestions && `${id}-list`} />
      )}
      {suggestions && (
        <datalist id={`${id}-list`}>
          {suggestions.map((each) => (
            <option key={each} value={each} />
          ))}
        </datalist>
      )}
      {hint && (
        <small id={`${id}-hint`} class={fault ? "error" : undefined}>
          {hint}
        </small>
      )}
    </div>
  );
}

/** "host, service" as a list. */
export const splitNames = (text: string) =>
  text
    .split(",")
    .map((name) => name.trim())
    .filter(Boolean);

export function Button({
  children,
  onClick,
  kind = "",
  disabled,
}: {
  children: ComponentChildren;
  /** Without it, the button submits its form. */
  onClick?: () => void;
  kind?: "" | "primary" | "danger";
  disabled?: boolean;
}) {
  const type = onClick ? "button" : "submit";
  return (
    <button type={type} class={`button ${kind}`} disabled={disabled} onClick={onClick}>
      {children}
    </button>
  );
}

/** Runs one write at a time, and keeps its error. */
export function useAction() {
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState<ApiError | null>(null);
  const run = async (action: () => Promise<unknown>) => {
    if (isBusy) return;
    setBusy(true);
    setError(null);
    await action().catch((thrown) => setError(asApiError(thrown)));
    setBusy(false);
  };
  const submit = (action: () => Promise<unknown>) => (event: Event) => {
    event.preventDefault();
    run(action);
  };
  return { isBusy, error, run, submit };
}

/** A line number means nothing to somebody who is filling in a form. */
export const describeWithoutLine = (error: ApiError) =>
  describe(error).replace(/^.*?\bline \d+: (.)/i, (_, first) => first.toUpperCase());

export const Fault = ({ children }: { children: string | null | undefined | false }) => (
  <p role="alert" class="error fault">
    {children}
  </p>
);

export function Confirm(props: {
  title: string;
  verb: string;
  onConfirm: () => Promise<unknown>;
  onClose: () => void;
  children: ComponentChildren;
}) {
  const { error, run } = useAction();
  return (
    <Dialog title={props.title} onClose={props.onClose}>
      {props.children}
      <Fault>{error && describe(error)}</Fault>
      <div class="buttons">
        <Button onClick={props.onClose}>Cancel</Button>
        <Button kind="danger" onClick={() => run(() => props.onConfirm().then(props.onClose))}>
          {props.verb}
        </Button>
      </div>
    </Dialog>
  );
}
