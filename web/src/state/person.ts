// Who is using the page: their key, and forgetting them, in every tab, when they are gone.
import { effect, signal, untracked } from "@preact/signals";
import { ApiError, apiKey, hasAnswers, refusal } from "../api/http";
import { arrival } from "./journey";
import { BROWSER, forget, home, PREFIX, recall, reread, store, stored, TAB } from "./stored";

export const isArriving = signal(arrival !== null);
/** The page is about to load anew, and shows nothing meanwhile. */
export const isLeaving = signal(false);
/** The server's words, for the sign-in form. The key that would get them again is forgotten. */
export const whyKeyEnded = stored("ended", "", TAB);

/** Only a new page holds none of the answers that the last person got. */
function startAnew(keepsAddress: boolean) {
  isLeaving.value = true;
  if (keepsAddress) location.reload();
  else location.replace(location.pathname);
}

// A tab may be asleep, unloaded or on another site when its person goes. So the browser has a stamp
// that changes at each sign-out, and one that changes with the key that its tabs share. Each tab
// compares them with those that it saw last.
const STAMPS = ["signed-out", "shared-key"] as const;
type Stamp = (typeof STAMPS)[number];

const hasChanged = (stamp: Stamp) => recall(stamp, 0) !== recall(stamp, 0, TAB);
const note = (stamp: Stamp) => store(stamp, recall(stamp, 0), TAB);

function change(stamp: Stamp) {
  store(stamp, Math.random());
  note(stamp);
}

/** Forgets this tab's person if another tab has seen them go, and gives the stamp that says so. */
function catchUp() {
  const changed = STAMPS.find(
    (stamp) => hasChanged(stamp) && (stamp === "signed-out" || home() === BROWSER),
  );
  if (changed) forget(TAB);
  STAMPS.forEach(note);
  return changed;
}

const storedKey = () => recall("key", "", home()) || recall("session", "");

function followOtherTabs() {
  const changed = catchUp();
  if (changed && (hasAnswers || storedKey() !== apiKey.peek()))
    startAnew(!hasAnswers || changed === "shared-key");
  return changed;
}

catchUp();
apiKey.value = storedKey();
let isKeyShared = home() === BROWSER;
addEventListener("storage", followOtherTabs);
addEventListener("pageshow", followOtherTabs);

function forgetEverywhere(stamp: Stamp) {
  forget(TAB, BROWSER);
  change(stamp);
}

/** `name` is "session" for a key that a sign-in with the provider has made. */
export function takeKey(key: string, isShared: boolean, name: "key" | "session" = "key") {
  catchUp();
  if (isShared || (isKeyShared && apiKey.peek())) forgetEverywhere("shared-key");
  else forget(TAB);
  isKeyShared = isShared;
  store(name, key, isShared ? BROWSER : TAB);
  reread();
  whyKeyEnded.value = "";
  if (hasAnswers) startAnew(true);
  apiKey.value = key;
}

export function leave() {
  forgetEverywhere("signed-out");
  startAnew(false);
}

/** A proxy can name another person without any key changing. */
export function notePerson(person: string) {
  const isAnother = recall("person", person) !== person;
  if (isAnother) forgetEverywhere("shared-key");
  store("person", person);
  if (isAnother) startAnew(true);
}

// A tab in the background asks the server nothing, so it hears from the others.
const endings = new BroadcastChannel(PREFIX);
endings.onmessage = ({ data: [key, failure] }) => {
  if (key === apiKey.peek()) refusal.value ??= new ApiError(401, failure);
};

function endKey({ failure }: ApiError) {
  const key = apiKey.peek();
  if (followOtherTabs()) return;
  if (!isKeyShared || storedKey() !== key) forget(TAB);
  else if (key) forgetEverywhere("shared-key");
  else forget(TAB, BROWSER);
  if (key) whyKeyEnded.value = failure.message;
  endings.postMessage([key, failure]);
}

effect(() => {
  const error = refusal.value;
  // Neither a proxy that wants its password again nor a failed sign-in says that the key has ended.
  if (error?.status === 401 && error.failure.code !== "HTTP" && !isArriving.peek())
    untracked(() => endKey(error));
});
