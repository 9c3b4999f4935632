//! Settings of HTTP/2: windows, keep-alive and limits. Connections between nodes have the same at
//! both ends; the platform's API has some of its own.

use std::time::Duration;

use tonic::transport::{Endpoint, Server};

/// Bytes that may be on their way in one stream.
pub const STREAM_WINDOW: u32 = 4 << 20;
/// Bytes that may be on their way in all streams of a connection, so that a few streams that nobody
/// reads do not stall the others.
pub const CONNECTION_WINDOW: u32 = 16 << 20;
/// How often a connection is pinged, busy or not.
pub const KEEP_ALIVE_INTERVAL: Duration = Duration::from_secs(10);
/// How long the reply may take before the connection counts as broken.
pub const KEEP_ALIVE_TIMEOUT: Duration = Duration::from_secs(5);
/// Streams that a peer may have open at once in a connection.
pub const MAX_STREAMS: u32 = 64;
/// Bytes of headers that a peer may send with a request.
pub const MAX_HEADER_LIST: u32 = 16 << 10;

/// As [`STREAM_WINDOW`], for a platform's requests: they come from the same machine.
pub const API_STREAM_WINDOW: u32 = 256 << 10;
/// As [`CONNECTION_WINDOW`], for a platform's requests. The h2 crate charges each unread small frame
/// up to 256 bytes against half of this window, and closes the connection beyond that. A stream window
/// full of look-ups costs about 1.3 MiB, and one of empty messages 13 MiB.
pub const API_CONNECTION_WINDOW: u32 = 64 << 20;
/// Calls that a platform may have open at once in a connection. Clients make further ones wait, and
/// a look-up must not wait for writes.
pub const API_MAX_STREAMS: u32 = 512;

/// Applies the settings between nodes to a server.
pub fn with_limits(server: Server) -> Server {
    server
        .accept_http1(false)
        .initial_stream_window_size(STREAM_WINDOW)
        .initial_connection_window_size(CONNECTION_WINDOW)
        .http2_keepalive_interval(Some(KEEP_ALIVE_INTERVAL))
        .http2_keepalive_timeout(Some(KEEP_ALIVE_TIMEOUT))
        .max_concurrent_streams(MAX_STREAMS)
        .http2_max_header_list_size(MAX_HEADER_LIST)
}

/// Applies those between nodes to a client.
pub(super) fn with_client_limits(endpoint: Endpoint) -> Endpoint {
    endpoint
        .initial_stream_window_size(STREAM_WINDOW)
        .initial_connection_window_size(CONNECTION_WINDOW)
        .http2_keep_alive_interval(KEEP_ALIVE_INTERVAL)
        .keep_alive_timeout(KEEP_ALIVE_TIMEOUT)
        .keep_alive_while_idle(true)
        .http2_max_header_list_size(MAX_HEADER_LIST)
}
