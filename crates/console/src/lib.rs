//! The web console for customer service, risk and compliance staff.
//!
//! It calls the node's API with the signed-in person's token, and has no rights, files or database
//! of its own. Pages are rendered on the server from `templates/`; `assets/` is compiled in.
//!
//! A request passes `guard` (host, origin, headers), then `staff` (session, roles, error pages),
//! and reaches a handler in `pages`.

mod assets;
mod config;
mod effect;
mod filters;
mod grant;
mod guard;
mod layout;
mod locale;
mod pages;
mod problem;
mod server;
mod session;
mod sign_in;
mod sso;
mod staff;
mod words;

pub use config::{Config, Transport};
pub use server::{Console, Error};
