//! What the tests share: nodes, consortia, calls and other helpers.

pub(crate) mod approvals;
pub(crate) mod backups;
pub(crate) mod calls;
pub(crate) mod commands;
pub(crate) mod console_session;
pub(crate) mod consortium;
pub(crate) mod curl;
pub(crate) mod decisions;
pub(crate) mod doctor;
pub(crate) mod governed;
pub(crate) mod hostile;
pub(crate) mod metrics;
pub(crate) mod needles;
pub(crate) mod node;
pub(crate) mod process;
pub(crate) mod signer;
pub(crate) mod stepped_clock;
pub(crate) mod tokens;
