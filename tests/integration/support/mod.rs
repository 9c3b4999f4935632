//! What the tests share: nodes, consortia, calls and other helpers.

pub(crate) mod calls;
pub(crate) mod console_session;
pub(crate) mod consortium;
pub(crate) mod governed;
pub(crate) mod hostile;
pub(crate) mod needles;
pub(crate) mod node;
pub(crate) mod process;
