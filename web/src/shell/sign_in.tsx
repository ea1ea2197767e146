import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { apiKey, refusal } from "../api/http";
import { loadWaysIn, type WaysIn } from "../api/people";
import { useLoad } from "../state/load";
import { whyKeyEnded } from "../state/person";
import { place } from "../state/place";
import { signIn } from "../state/session";
import { Logo } from "../ui/logo";
import { sentence } from "../ui/toast";
import { ProviderButton } from "./provider_button";
import { TerminalLogin } from "./terminal_login";

function trouble() {
  const error = refusal.value;
  if (!error || error.failure.code === "AUTH_REQUIRED")
    return whyKeyEnded.value && sentence(whyKeyEnded.value);
  const { message, suggestion } = error.failure;
  return sentence(message) + (suggestion && error.status !== 401 ? ` ${sentence(suggestion)}` : "");
}

function Ways(ways: WaysIn) {
  const [isMalformed, setMalformed] = useState(false);
  const form = useRef<HTMLFormElement>(null);
  useLayoutEffect(() => form.current?.querySelector<HTMLElement>("button, input")?.focus(), []);
  const onSubmit = (event: SubmitEvent) => {
    event.preventDefault();
    const given = new FormData(event.currentTarget as HTMLFormElement);
    const key = String(given.get("key")).trim();
    if (/^[!-~]+$/.test(key)) signIn(key, given.has("remember"));
    else setMalformed(true);
  };
  return (
    <form ref={form} class="form" onSubmit={onSubmit}>
      <Logo />
      <h1>Sign in to LynxDB</h1>
      <p role="alert" class="error">
        {isMalformed ? "Invalid API key." : trouble()}
      </p>
      {ways.proxy && apiKey.value && (
        <button type="button" class="button primary" onClick={() => signIn("", false)}>
          Continue without the key
        </button>
      )}
      {ways.provider && <ProviderButton {...ways} />}
      <label>
        API key{" "}
        <input name="key" type="password" class="mono" autocomplete="current-password" required />
      </label>
      <label class="check">
        <input type="checkbox" name="remember" /> Stay signed in on this computer
      </label>
      <button type="submit" class={ways.provider ? "button" : "button primary"}>
        {ways.provider ? "Sign in with the key" : "Sign in"}
      </button>
      <p class="faint">
        An administrator with a root key can create one for you:{" "}
        <code>lynxdb keys create NAME --scope query</code>
      </p>
      <p class="faint">
        The server prints its root key at its first start, or writes it to <code>root.key</code> in
        its data directory or to <code>auth.root_key_file</code>.
      </p>
    </form>
  );
}

export function SignIn() {
  const { data, error } = useLoad(loadWaysIn, []);
  // A key may still work if the other ways could not be loaded.
  const ways: WaysIn | undefined = error.value ? { proxy: false } : data.value;
  if (ways && place.value.page === "login")
    return (
      <main class="sign-in">
        <TerminalLogin ways={ways} trouble={refusal.value ? trouble() : ""} />
      </main>
    );
  // Refused for the page's address or origin, which no key would change.
  if (ways && refusal.value?.status === 403 && !apiKey.value && !ways.proxy && !ways.provider)
    return (
      <main class="sign-in">
        <form class="form">
          <Logo />
          <h1>LynxDB refuses this page</h1>
          <p role="alert" class="error">
            {trouble()}
          </p>
        </form>
      </main>
    );
  return <main class="sign-in">{ways && <Ways {...ways} />}</main>;
}
