import { effect, untracked } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import { now, refusal } from "../api/http";
import { ClusterPage } from "../cluster/cluster_page";
import { iso } from "../format/time";
import { firstView } from "../search/first_view";
import { text } from "../search/question";
import { SearchPage } from "../search/search_page";
import { adjust, isFirstVisit, place } from "../state/place";
import { indexes, isEmpty, storedRange, watchServer } from "../state/session";
import { Toast } from "../ui/toast";
import { Header, page } from "./header";
import { Help } from "./shortcuts";
import { SignIn } from "./sign_in";
import { Welcome } from "./welcome";
import "./shell.css";

let awaitsEvents = isFirstVisit;

/** Once it is known what is stored, makes sure that a newcomer sees it. */
function showFirstEvents() {
  const stored = indexes.data.value?.indexes;
  if (!stored || isEmpty.value) {
    awaitsEvents ||= isEmpty.value;
    return;
  }
  if (!awaitsEvents || place.peek().q !== "") return;
  awaitsEvents = false;
  untracked(() => {
    const view = firstView(stored, storedRange.value);
    // The first events may have come after the page did, or this computer's clock may be off.
    const isBehind = Math.abs(now() - Date.parse(place.value.at)) > 800;
    if (isBehind || Object.keys(view).length > 0) adjust({ ...view, at: iso(now()) });
  });
}

function SignedIn() {
  useLayoutEffect(watchServer, []);
  useLayoutEffect(() => effect(showFirstEvents), []);
  return (
    <>
      <Header />
      {page.value === "cluster" ? <ClusterPage /> : isEmpty.value ? <Welcome /> : <SearchPage />}
      <Help />
      <Toast />
    </>
  );
}

effect(() => {
  const name = page.value === "cluster" ? "Cluster" : text.value.trim().slice(0, 80);
  document.title = name ? `${name} · LynxDB` : "LynxDB";
});

export const App = () => (refusal.value ? <SignIn /> : <SignedIn />);
