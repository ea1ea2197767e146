// The way to a provider and back. The tab keeps the attempt's secret and the address that was asked
// for; neither passes through the provider, so nobody else can choose where the journey ends.
const NAME = "lynxdb:sign-in";
const ELSEWHERE = "?sign-in";

export function depart(url: string, attempt: string, hash: string) {
  sessionStorage.setItem(NAME, JSON.stringify({ attempt, hash }));
  location.assign(url);
}

/** What a tab keeps is its origin's alone, so a journey has to begin where it will end. */
export const departFrom = (page: string, hash: string) => location.assign(page + ELSEWHERE + hash);

export const isSentToDepart = location.search === ELSEWHERE;
if (isSentToDepart) history.replaceState(null, "", location.pathname + location.hash);

function comeBack() {
  const answer = location.search.slice(1);
  const said = new URLSearchParams(answer);
  if (!said.has("state") || !(said.has("code") || said.has("error"))) return null;
  let kept = { attempt: "", hash: "" };
  try {
    kept = JSON.parse(sessionStorage.getItem(NAME) ?? "");
    sessionStorage.removeItem(NAME);
  } catch {
    // The server says that the sign-in was not begun here.
  }
  history.replaceState(kept.hash ? "visited" : null, "", location.pathname + kept.hash);
  return { attempt: kept.attempt, answer };
}

/** What the provider has sent the browser back with. It is out of the address by now. */
export const arrival = comeBack();
