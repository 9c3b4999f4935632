//! `interlock init` and `interlock join`.

mod init;
mod join;
mod member_args;
mod questions;
mod values;

pub(crate) use init::Init;
pub(crate) use join::Join;
