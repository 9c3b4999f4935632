// Plain HTTP requests, for what a browser would not send.

import assert from "node:assert/strict";
import http from "node:http";
import https from "node:https";
import { text } from "node:stream/consumers";

/**
 * Sends one request to a console's listener, and follows no redirect. With `form` it is a POST. Host and Origin are
 * the console's own unless `headers` replaces them; `null` leaves a header out.
 */
export function request(site, path, { form, headers, ca, localAddress } = {}) {
  const own = { host: new URL(site.url).host };
  if (form) Object.assign(own, { origin: site.url, "content-type": "application/x-www-form-urlencoded" });
  const options = {
    method: form ? "POST" : "GET",
    headers: Object.fromEntries(Object.entries({ ...own, ...headers }).filter(([, value]) => value !== null)),
    agent: false,
    ca,
    localAddress,
  };
  return new Promise((resolve, reject) => {
    const respond = async (response) =>
      resolve({ status: response.statusCode, headers: response.headers, body: await text(response) });
    const sent = (ca ? https : http).request(`${ca ? "https" : "http"}://${site.listen}${path}`, options, respond);
    sent.on("error", reject).end(form && new URLSearchParams(form).toString());
  });
}

/** Signs in, and returns a function like `request` without its first parameter. It has the `setCookie` header. */
export async function startSession(site, token, options) {
  const { status, headers } = await request(site, "/sign-in", { ...options, form: { token } });
  assert.equal(status, 303);
  const [setCookie] = headers["set-cookie"];
  const cookie = setCookie.split(";")[0];
  const send = (path, more) => request(site, path, { ...options, ...more, headers: { cookie, ...more?.headers } });
  return Object.assign(send, { setCookie });
}
