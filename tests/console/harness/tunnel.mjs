// An HTTP proxy for outbound connections.

import { once } from "node:events";
import { createServer } from "node:http";
import { connect } from "node:net";
import { pipeline } from "node:stream";
import { after } from "node:test";

/** Starts a proxy that opens tunnels only to the server at `url`, and counts them. */
export async function startTunnel(url) {
  const { host, hostname, port } = new URL(url);
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  after(() => server.close().closeAllConnections());
  const proxy = { url: `http://127.0.0.1:${server.address().port}`, tunnels: 0 };
  server.on("connect", (request, socket) => {
    if (request.url !== host) return socket.destroy();
    proxy.tunnels += 1;
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    return pipeline(socket, connect(Number(port), hostname), socket, () => socket.destroy());
  });
  return proxy;
}
