// A company's identity provider: the certified `oidc-provider`, over TLS, with accounts that a test can change.

import { execFileSync } from "node:child_process";
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { after } from "node:test";

import Provider from "oidc-provider";

import { temporaryDirectory } from "./process.mjs";

const LOGIN_FORM = '<form method="post"><input name="account"><button>Log in</button></form>';

/**
 * Starts a provider on another site than the consoles'. Call `register` with the console before signing in.
 * `accounts` maps names to `{ groups, disabled, lifetime, loginAge }`: the lifetime of ID tokens and the age of their
 * `auth_time` are in seconds.
 */
export async function startProvider() {
  const directory = temporaryDirectory();
  const [certificate, key, secretFile] = ["tls.crt", "tls.key", "secret"].map((name) => join(directory, name));
  const generate = [
    ..."req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=provider -days 2".split(" "),
    ...["-addext", "subjectAltName=IP:127.0.0.1"],
  ];
  execFileSync("openssl", [...generate, "-out", certificate, "-keyout", key], { stdio: "ignore" });
  const secret = `${randomUUID()}+/=`;
  writeFileSync(secretFile, `${secret}\n`);

  let oidc;
  const server = createServer({ cert: readFileSync(certificate), key: readFileSync(key) }, (request, response) => {
    if (!oidc || provider.isDown) return response.writeHead(503).end();
    if (request.url.startsWith("/interaction/")) return logIn(oidc, provider.accounts, request, response);
    return oidc.callback()(request, response);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  after(() => server.close().closeAllConnections());
  const provider = {
    url: `https://127.0.0.1:${server.address().port}`,
    certificate,
    secretFile,
    accounts: new Map(),
    /** Every token response, oldest first. */
    issued: [],
    isDown: false,
    register(site) {
      oidc = new Provider(provider.url, configuration(site, secret, provider.accounts));
      oidc.on("grant.success", (context) => provider.issued.push(context.body));
    },
  };
  return provider;
}

function configuration(site, secret, accounts) {
  const client = { client_id: "interlock", client_secret: secret, redirect_uris: [`${site.url}/sso/callback`] };
  return {
    clients: [{ ...client, grant_types: ["authorization_code", "refresh_token"] }],
    jwks: { keys: [generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" })] },
    cookies: { keys: [randomUUID()] },
    features: { devInteractions: { enabled: false } },
    pkce: { required: () => true },
    claims: { profile: ["preferred_username", "groups"] },
    // Otherwise those claims would be only in the UserInfo response.
    conformIdTokenClaims: false,
    issueRefreshToken: () => true,
    rotateRefreshToken: true,
    ttl: {
      ...Object.fromEntries(["AccessToken", "Grant", "Interaction", "RefreshToken", "Session"].map((it) => [it, 3600])),
      IdToken: (context) => accounts.get(context.oidc.account.accountId).lifetime ?? 3600,
    },
    findAccount(_, name) {
      const { groups, disabled } = accounts.get(name);
      return disabled ? undefined : { accountId: name, claims: () => ({ sub: name, preferred_username: name, groups }) };
    },
  };
}

/** The login page. An empty name cancels. */
async function logIn(oidc, accounts, request, response) {
  if (request.method === "GET") return response.writeHead(200, { "content-type": "text/html" }).end(LOGIN_FORM);
  const accountId = new URLSearchParams(await text(request)).get("account");
  if (!accountId) return oidc.interactionFinished(request, response, { error: "access_denied" });
  const grant = new oidc.Grant({ accountId, clientId: "interlock" });
  grant.addOIDCScope("openid profile");
  const login = { accountId, ts: Math.floor(Date.now() / 1000) - (accounts.get(accountId).loginAge ?? 0) };
  return oidc.interactionFinished(request, response, { login, consent: { grantId: await grant.save() } });
}
