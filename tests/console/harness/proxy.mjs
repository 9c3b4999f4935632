// A gRPC proxy between a console and its node, for responses that a healthy node of this version never gives.

import { once } from "node:events";
import { connect, createServer } from "node:http2";
import { buffer } from "node:stream/consumers";

import { reserveAddress } from "./process.mjs";

const PREFIX_BYTES = 5;
const HEADERS = { ":status": 200, "content-type": "application/grpc" };
const UNIMPLEMENTED = 12;
const UNAVAILABLE = 14;

/**
 * Forwards calls to a member's node until the test ends, and returns the proxy's URL.
 *
 * @param {object} faults
 * @param {string} [faults.unavailable] The name of a method that fails.
 * @param {string} [faults.unknown] The name of a method that the node seems to lack.
 * @param {object} [faults.added] By method, the short strings to add to its response, by field number up to 15.
 */
export async function startProxy(t, member, { unavailable, unknown, added = {} }) {
  const node = connect(member.address);
  const server = createServer().on("session", (session) => t.after(() => session.destroy()));
  t.after(() => {
    node.destroy();
    server.close();
  });
  const forward = async (stream, headers) => {
    const [method, request] = [headers[":path"].split("/").pop(), await buffer(stream.iterator({ destroyOnReturn: false }))];
    if (method === unavailable) return stream.respond({ ...HEADERS, "grpc-status": UNAVAILABLE }, { endStream: true });
    if (method === unknown) return stream.respond({ ...HEADERS, "grpc-status": UNIMPLEMENTED }, { endStream: true });
    const call = node.request(headers).end(request);
    const status = {};
    const keepStatus = (fields) => Object.assign(status, Object.fromEntries(Object.entries(fields).filter(([name]) => name.startsWith("grpc-"))));
    const body = await buffer(call.on("response", keepStatus).on("trailers", keepStatus));
    stream.respond(HEADERS, { waitForTrailers: true });
    stream.on("wantTrailers", () => stream.sendTrailers(status));
    stream.end(added[method] ? withStrings(body, added[method]) : body);
  };
  server.on("stream", (stream, headers) => forward(stream, headers).catch(() => stream.destroy()));
  const url = new URL(`http://${reserveAddress()}`);
  await once(server.listen(Number(url.port), url.hostname), "listening");
  return url.origin;
}

/** Appends Protobuf string fields to a framed message. */
function withStrings(frame, strings) {
  const fields = Object.entries(strings).map(([number, text]) => Buffer.from([(number << 3) | 2, text.length, ...Buffer.from(text)]));
  const longer = Buffer.concat([frame, ...fields]);
  longer.writeUInt32BE(longer.length - PREFIX_BYTES, 1);
  return longer;
}
