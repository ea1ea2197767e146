// A button that opens a small panel below itself.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";

interface MenuProps {
  label: ComponentChildren;
  /** Of the panel, and of the button where its label is no text. */
  name: string;
  namesButton?: boolean;
  class?: string;
  children: (close: () => void) => ComponentChildren;
}

export function Menu({ label, name, namesButton, children, ...rest }: MenuProps) {
  const [isOpen, setOpen] = useState(false);
  const button = useRef<HTMLButtonElement>(null);
  const panel = useRef<HTMLDivElement>(null);
  const close = () => {
    setOpen(false);
    button.current?.focus();
  };

  useLayoutEffect(() => {
    const element = panel.current;
    const anchor = button.current;
    if (!element || !anchor) return;
    const { right, bottom } = anchor.getBoundingClientRect();
    // Its content may still be loading.
    const align = () => {
      element.style.left = `${Math.max(8, right - element.offsetWidth)}px`;
    };
    const observer = new ResizeObserver(align);
    observer.observe(element);
    align();
    element.style.top = `${bottom + 6}px`;
    element.style.maxHeight = `${innerHeight - bottom - 16}px`;
    (element.querySelector<HTMLElement>("button, input") ?? element).focus();
    const leave = ({ target }: Event) => {
      if (!element.contains(target as Node) && !anchor.contains(target as Node)) setOpen(false);
    };
    const listening = new AbortController();
    for (const type of ["pointerdown", "focusin"])
      document.addEventListener(type, leave, { signal: listening.signal });
    return () => {
      observer.disconnect();
      listening.abort();
    };
  }, [isOpen]);

  const onKeyDown = (event: KeyboardEvent) => {
    event.stopPropagation();
    if (event.key === "Escape") close();
  };
  return (
    <>
      <button
        type="button"
        ref={button}
        class={rest.class ?? "quiet"}
        aria-label={namesButton ? name : undefined}
        title={name}
        aria-haspopup="dialog"
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
      >
        {label}
      </button>
      {isOpen && (
        <div
          ref={panel}
          class="menu"
          role="dialog"
          aria-label={name}
          tabIndex={-1}
          onKeyDown={onKeyDown}
        >
          {children(close)}
        </div>
      )}
    </>
  );
}
