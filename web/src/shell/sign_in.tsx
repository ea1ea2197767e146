import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { apiKey, refusal } from "../api/http";
import { signIn } from "../state/session";
import { sentence } from "../ui/toast";

export function SignIn() {
  const [isMalformed, setMalformed] = useState(false);
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => input.current?.focus(), []);
  const onSubmit = (event: SubmitEvent) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget as HTMLFormElement);
    const key = String(form.get("key")).trim();
    if (/^[!-~]+$/.test(key)) signIn(key, form.has("remember"));
    else setMalformed(true);
  };
  return (
    <main class="sign-in">
      <form class="form" onSubmit={onSubmit}>
        <h1>Sign in to LynxDB</h1>
        <label>
          API key{" "}
          <input
            ref={input}
            name="key"
            type="password"
            class="mono"
            autocomplete="current-password"
            required
          />
        </label>
        <p role="alert" class="error">
          {isMalformed
            ? "That is no API key."
            : apiKey.value && sentence(refusal.value?.message ?? "")}
        </p>
        <label class="check">
          <input type="checkbox" name="remember" /> Stay signed in on this computer
        </label>
        <button type="submit" class="button primary">
          Sign in
        </button>
        <p class="faint">
          Whoever has the root key can make you one:{" "}
          <code>lynxdb keys create NAME --scope query</code>
        </p>
      </form>
    </main>
  );
}
