// Single keys, and the dialog that lists them.
import { signal } from "@preact/signals";
import { SEARCH_KEYS } from "../search/keys";
import { place } from "../state/place";
import { stored } from "../state/stored";
import { Dialog } from "../ui/dialog";
import { onDemand } from "../ui/on_demand";

const HelpText = onDemand(async () => (await import("./help_text")).HelpText);

export const showsHelp = signal(false);
/** Speech input would press them by accident. */
export const usesLetters = stored("letters", true);

export function onShortcut(event: KeyboardEvent) {
  const target = event.composedPath()[0] as HTMLElement;
  const isTyping = target.isContentEditable || target.matches("input, select, textarea");
  if (isTyping || event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
  // A dialog's keys come here once the control that had the focus is gone.
  if (document.querySelector("dialog[open]")) return;
  if (event.key === "Enter" && target.matches("button, a")) return;
  if (event.key.length === 1 && !usesLetters.peek()) return;
  const key =
    place.peek().page === "search" &&
    Object.hasOwn(SEARCH_KEYS, event.key) &&
    SEARCH_KEYS[event.key];
  if (event.key === "?") showsHelp.value = true;
  else if (key) key.act();
  else return;
  event.preventDefault();
}

export function Help() {
  if (!showsHelp.value) return null;
  const close = () => {
    showsHelp.value = false;
  };
  return (
    <Dialog title="Shortcuts and help" onClose={close}>
      <HelpText />
    </Dialog>
  );
}
