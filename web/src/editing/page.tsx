import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { UnsavedDrafts } from "./drafts";
import "./styles";

/** When a change of `mode` has removed the control with the focus, `successor` takes it. */
export function useFocusAfter(mode: unknown, successor: string) {
  const last = useRef(mode);
  useEffect(() => {
    if (last.current !== mode && document.activeElement === document.body)
      document.querySelector<HTMLElement>(successor)?.focus();
    last.current = mode;
  }, [mode]);
}

/** Give it a `key` for each view: it takes the focus when the link that led here has gone. */
export function Page({ children, ...rest }: { class: string; children: ComponentChildren }) {
  const main = useRef<HTMLElement>(null);
  useEffect(() => {
    if (document.activeElement === document.body) main.current?.focus();
  }, []);
  return (
    <main ref={main} class="page scroll" tabIndex={-1}>
      <UnsavedDrafts />
      <div class={rest.class}>{children}</div>
    </main>
  );
}
