//! Connections to servers outside the consortium's own transport: a node's API, the identity provider,
//! webhook receivers and PostgreSQL. Peers and counters are verified by their keys, not here.

mod connector;
mod error;
pub mod http;
mod proxy;
pub mod tls;

pub use error::Error;
pub use proxy::Proxy;
