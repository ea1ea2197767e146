// What each person sets for themselves.
import { computed, effect, signal } from "@preact/signals";
import { stored } from "./stored";

export const utc = stored("utc", false);
export const wrap = stored("wrap", false);
/** A span such as "30s", or nothing. */
export const refreshEvery = stored("refresh", "", () => sessionStorage);

/** `Temporal` answers at once, where the browser has it. `Intl` has to start first. */
const localZone = () =>
  (globalThis as { Temporal?: { Now: { timeZoneId(): string } } }).Temporal?.Now.timeZoneId() ??
  Intl.DateTimeFormat().resolvedOptions().timeZone;
export const zone = computed(() => (utc.value ? "UTC" : localZone()));

const darkSystem = matchMedia("(prefers-color-scheme: dark)");
const systemTheme = signal(darkSystem.matches ? "dark" : "light");
darkSystem.addEventListener("change", () => {
  systemTheme.value = darkSystem.matches ? "dark" : "light";
});

const chosenTheme = stored("theme", "");
export const theme = computed(() => chosenTheme.value || systemTheme.value);

export function switchTheme() {
  const other = theme.value === "dark" ? "light" : "dark";
  chosenTheme.value = other === systemTheme.value ? "" : other;
}

effect(() => {
  document.documentElement.dataset.theme = theme.value;
});
