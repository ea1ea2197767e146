import type { ApiError } from "../api/http";

export const lineOfError = (error: ApiError | null) =>
  error?.failure.line ?? Number(/\bline (\d+)/.exec(error?.message ?? "")?.[1]);

/** Plain text with line numbers, since errors name lines. Tab leaves it, as in any form. */
export function YamlEditor(props: {
  text: string;
  onChange: (text: string) => void;
  faultyLine?: number;
}) {
  const lines = props.text.split("\n");
  return (
    <div class="yaml-editor mono">
      <div class="gutter" aria-hidden="true">
        {lines.map((_, i) => (
          <div key={i} class={i + 1 === props.faultyLine ? "faulty" : undefined}>
            {i + 1}
          </div>
        ))}
      </div>
      <textarea
        aria-label="YAML"
        wrap="off"
        spellcheck={false}
        rows={Math.max(12, lines.length + 1)}
        value={props.text}
        onInput={({ currentTarget }) => props.onChange(currentTarget.value)}
      />
    </div>
  );
}

export function downloadYaml(name: string, text: string) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([text], { type: "application/yaml" }));
  link.download = `${name}.yaml`;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
