// A company's identity provider: the certified `oidc-provider`, over TLS, with accounts that a test can change.

import { execFileSync } from "node:child_process";
import { generateKeyPairSync, randomUUID, sign } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { after } from "node:test";

import Provider from "oidc-provider";

import { temporaryDirectory } from "./process.mjs";

const LOGIN_FORM = '<form method="post"><input name="account"><button>Log in</button></form>';
const SIGNING_KEY = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey;

/**
 * Starts a provider on another site than the consoles'. Call `register` with the console before signing in.
 * `accounts` maps names to `{ groups, disabled, lifetime, loginAge, backdating, claims, onRenewal }`. The lifetime of ID
 * tokens, the age of their `auth_time` and their backdating are in seconds. `onRenewal` may change the response to a
 * successful renewal.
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
    if (request.url === "/token" && provider.failure) {
      const [status, body] = provider.failure;
      return response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
    }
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
    /** If set, the `[status, body]` with which the token endpoint answers. */
    failure: undefined,
    /** The account of every valid refresh token that was revoked. */
    revoked: [],
    register(...sites) {
      oidc = new Provider(provider.url, configuration(sites, secret, provider.accounts));
      oidc.on("grant.success", (context) => provider.issued.push(context.body));
      oidc.use(async (context, next) => {
        await next();
        const token = context.oidc?.entities.RefreshToken;
        if (!token || context.status !== 200) return;
        if (context.oidc.route === "revocation" && !token.consumed) provider.revoked.push(token.accountId);
        const { backdating, onRenewal } = provider.accounts.get(token.accountId);
        if (backdating && context.oidc.route === "token") {
          context.body.id_token = backdate(context.body.id_token, backdating);
          // Entra's v1 endpoints also send this number as a string.
          context.body.expires_in = String(context.body.expires_in);
        }
        if (context.oidc.params.grant_type === "refresh_token") onRenewal?.(context);
      });
    },
  };
  return provider;
}

/** Moves the start of an ID token back and keeps its expiry, as Microsoft Entra ID does. */
function backdate(token, seconds) {
  const [header, payload] = token.split(".");
  const claims = JSON.parse(Buffer.from(payload, "base64url"));
  const iat = claims.iat - seconds;
  const signed = `${header}.${Buffer.from(JSON.stringify({ ...claims, iat, nbf: iat })).toString("base64url")}`;
  return `${signed}.${sign("sha256", Buffer.from(signed), SIGNING_KEY).toString("base64url")}`;
}

function configuration(sites, secret, accounts) {
  const callbacks = sites.map((site) => `${site.url}/sso/callback`);
  const client = { client_id: "interlock", client_secret: secret, redirect_uris: callbacks };
  return {
    clients: [{ ...client, grant_types: ["authorization_code", "refresh_token"] }],
    jwks: { keys: [SIGNING_KEY.export({ format: "jwk" })] },
    cookies: { keys: [randomUUID()] },
    features: {
      devInteractions: { enabled: false },
      revocation: { enabled: true, allowedPolicy: (_, caller, token) => token.clientId === caller.clientId },
    },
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
      const { groups, disabled, claims } = accounts.get(name);
      if (disabled) return undefined;
      return { accountId: name, claims: () => ({ sub: name, preferred_username: name, groups, ...claims }) };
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
