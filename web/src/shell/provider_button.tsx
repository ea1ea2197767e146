import { useEffect } from "preact/hooks";
import { apiKey, asApiError, refusal } from "../api/http";
import { beginSignIn, type WaysIn } from "../api/people";
import { depart, departFrom, isSentToDepart } from "../state/journey";
import { firstPlace, isFirstVisit, place } from "../state/place";
import { providerSignOut } from "../state/session";

let departsAtOnce = isSentToDepart;

function signOutOfProvider() {
  const url = providerSignOut.value;
  providerSignOut.value = "";
  if (/^https?:/.test(url)) location.assign(url);
}

export function ProviderButton({ provider, page = "" }: WaysIn) {
  const onClick = async () => {
    // A first visit stays one, so that the page still chooses what to show.
    const hash = isFirstVisit && place.peek() === firstPlace ? "" : location.hash;
    if (!isSentToDepart && new URL(page).origin !== location.origin) return departFrom(page, hash);
    try {
      const { url, attempt } = (await beginSignIn()).data;
      depart(url, attempt, hash);
    } catch (error) {
      refusal.value = asApiError(error);
    }
  };
  useEffect(() => {
    if (departsAtOnce) onClick();
    departsAtOnce = false;
  }, []);
  return (
    <>
      <button type="button" class="button primary" onClick={onClick}>
        Sign in with {provider}
      </button>
      {providerSignOut.value && !apiKey.value && (
        <button type="button" class="button" onClick={signOutOfProvider}>
          Sign out of {provider}, too
        </button>
      )}
      <hr />
    </>
  );
}
