//! The API as callers meet it: transports, tokens, paging, streams and bad input.

mod bad_input;
mod connections;
mod extreme_input;
mod failover;
mod idempotency;
mod json;
mod lists;
mod nginx;
mod oversized;
mod paging;
mod path_authority;
mod proxy_outages;
mod reason_trailer;
mod reflection;
mod retired_keys;
mod shared_stream;
mod streaming_lookup;
pub(crate) mod tls;
mod tokens;
mod watches;
