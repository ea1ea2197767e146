// Parts of the page that are fetched when they are first shown.
import { signal } from "@preact/signals";
import type { ComponentType } from "preact";
import { useEffect } from "preact/hooks";

export function onDemand<Props extends object>(fetchPart: () => Promise<ComponentType<Props>>) {
  const loaded = signal<{ Part: ComponentType<Props> } | "failed" | null>(null);
  const load = async () => {
    loaded.value = await fetchPart().then(
      (Part) => ({ Part }),
      () => "failed" as const,
    );
  };
  return (props: Props) => {
    useEffect(() => void load(), []);
    if (loaded.value === null) return <div class="stale" />;
    // Browsers remember a failed import, and after an upgrade the file is gone.
    if (loaded.value === "failed")
      return (
        <div class="placeholder" role="alert">
          <h2>This part of the page could not be loaded</h2>
          <p>The server is unreachable, or it was upgraded after you opened the page.</p>
          <button type="button" class="button" onClick={() => location.reload()}>
            Reload
          </button>
        </div>
      );
    return <loaded.value.Part {...props} />;
  };
}

/** For CSS imported `with { type: "text" }`, which then stays out of the first page's style sheet. */
export function addStyles(css: string) {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(css);
  document.adoptedStyleSheets.push(sheet);
}
