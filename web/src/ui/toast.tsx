// A short word on what a click or key has done.
import { signal } from "@preact/signals";
import { type ApiError, asApiError } from "../api/http";
import { adviceForPage } from "../format/advice";

const said = signal("");
let timer: ReturnType<typeof setTimeout> | undefined;

export function say(text: string) {
  said.value = text;
  clearTimeout(timer);
  timer = setTimeout(
    () => {
      said.value = "";
    },
    2000 + 50 * text.length,
  );
}

/** The server's messages begin in lower case and have no full stop. */
export const sentence = (text: string) =>
  text.replace(/^[a-z](?=[a-z]*[ :,])/, (first) => first.toUpperCase()) +
  (/[.?!]$/.test(text) ? "" : ".");

export function describe({ failure: { message, suggestion = "", position } }: ApiError) {
  // A suggestion for a query may quote it.
  const advice = position === undefined ? adviceForPage(suggestion) : suggestion;
  return sentence(advice ? `${message} (${advice})` : message);
}

export const sayFailure = (error: unknown) => say(describe(asApiError(error)));

export function Toast() {
  return (
    <div role="status" class="toast">
      {said.value && <span>{said.value}</span>}
    </div>
  );
}
