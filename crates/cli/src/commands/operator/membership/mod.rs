//! Becoming a member: a node's directory with its keys and its configuration, a consortium of one's own, and the way into
//! one that exists.

mod configuration;
mod files;
mod init;
mod join;
mod level;
mod new_files;
mod new_member;
mod newcomer;
mod owner;
mod questions;
mod received;
mod request;
mod step;
mod values;

pub(in crate::commands) use configuration::recommended_tables;
pub(crate) use init::Init;
pub(crate) use join::Join;
pub(super) use level::node_of;
pub(super) use new_member::check_system;
pub(in crate::commands) use request::JoinRequest;
