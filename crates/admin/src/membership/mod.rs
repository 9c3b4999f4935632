//! Becoming a member: a node's directory with its keys and its configuration, a consortium of one's own, and the way into
//! one that exists.
//!
//! A [`NewMember`] founds a consortium or asks to join one. A [`Newcomer`] takes the further steps of joining.

mod configuration;
mod files;
mod founding;
mod level;
mod new_files;
mod new_member;
mod newcomer;
mod owner;
mod received;
mod request;
mod step;

pub use self::configuration::{Settings, recommended_tables};
pub use self::files::NodeFiles;
pub use self::founding::first_policy;
pub use self::level::Level;
pub use self::new_member::{MemberDetails, NewMember};
pub use self::newcomer::{Newcomer, read_chain};
pub use self::request::JoinRequest;
pub use self::step::Step;
