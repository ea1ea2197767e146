// A real OpenID Connect provider on loopback. Its login page is a link for each account.
import { generateKeyPairSync } from "node:crypto";
import { createServer } from "node:http";
import Provider from "oidc-provider";
import { freePort } from "./server";

const GROUPS: Record<string, string[]> = { ana: ["crew"], bo: ["ops"], eve: ["guests"] };

/** Only userinfo has the address and the groups, as is the package's default. */
export async function startProvider(clients: object[]): Promise<string> {
  const port = await freePort();
  const issuer = `http://127.0.0.1:${port}`;
  const keys = [
    generateKeyPairSync("rsa", { modulusLength: 2048 }),
    generateKeyPairSync("ec", { namedCurve: "P-256" }),
  ];
  const provider = new Provider(issuer, {
    clients,
    jwks: { keys: keys.map(({ privateKey }) => privateKey.export({ format: "jwk" })) },
    cookies: { keys: ["of the test"] },
    claims: { openid: ["sub"], email: ["email"], groups: ["groups"] },
    ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
    findAccount: (_: unknown, id: string) => ({
      accountId: id,
      claims: () => ({ sub: id, email: `${id}@example.com`, groups: GROUPS[id] }),
    }),
    // Its own pages load a font from the internet.
    features: { devInteractions: { enabled: false }, rpInitiatedLogout: { enabled: false } },
    renderError: (context: { body: object }, error: object) => {
      context.body = error;
    },
  });
  const answer = provider.callback();
  const server = createServer(async (request, response) => {
    const url = new URL(request.url ?? "", issuer);
    if (!url.pathname.startsWith("/interaction/")) return answer(request, response);
    const accountId = url.searchParams.get("as");
    if (!accountId) {
      const links = Object.keys(GROUPS).map((name) => `<p><a href="?as=${name}">${name}</a>`);
      response.writeHead(200, { "Content-Type": "text/html" }).end(links.join(""));
      return;
    }
    const { params } = await provider.interactionDetails(request, response);
    const grant = new provider.Grant({ accountId, clientId: params.client_id });
    grant.addOIDCScope(params.scope);
    const consent = { grantId: await grant.save() };
    await provider.interactionFinished(request, response, { login: { accountId }, consent });
  });
  server.listen(port, "127.0.0.1").unref();
  server.on("connection", (socket) => socket.unref());
  return issuer;
}
