// The page that `lynxdb login` links to. The link names no terminal and the page sends the code
// nowhere, so someone who forges a link gains nothing.
import { asApiError, refusal, request } from "../api/http";
import type { WaysIn } from "../api/people";
import { terminalCode } from "../state/session";
import { Logo } from "../ui/logo";
import { ProviderButton } from "./provider_button";

/** A proxy has no sessions, so its people get a token that lasts as long as one. */
async function makeCode() {
  try {
    const body = { description: "lynxdb login", expires_in: "12h" };
    terminalCode.value = (await request<{ token: string }>("auth/tokens", { body })).data.token;
    refusal.value = null;
  } catch (error) {
    refusal.value = asApiError(error);
  }
}

const Code = () => (
  <>
    <label>
      Paste this code into your terminal{" "}
      <input
        class="mono"
        readOnly
        value={terminalCode.value}
        ref={(input) => input?.select()}
        onFocus={({ currentTarget }) => currentTarget.select()}
      />
    </label>
    <p>
      Whoever has the code can act as you. Paste it only where you ran <code>lynxdb login</code>{" "}
      yourself, for this server. Never send it to anyone.
    </p>
  </>
);

function Start({ ways }: { ways: WaysIn }) {
  if (ways.proxy)
    return (
      <button type="button" class="button primary" onClick={makeCode}>
        Show a code for my terminal
      </button>
    );
  if (ways.provider) return <ProviderButton {...ways} />;
  return <p>This server has no single sign-on. Give the terminal an API key instead.</p>;
}

export const TerminalLogin = ({ ways, trouble }: { ways: WaysIn; trouble: string }) => (
  <form class="form" onSubmit={(event) => event.preventDefault()}>
    <Logo />
    <h1>Sign in to LynxDB in a terminal</h1>
    <p role="alert" class="error">
      {trouble}
    </p>
    {terminalCode.value ? <Code /> : <Start ways={ways} />}
  </form>
);
