//! Which build of the program this is.

/// The commit that it was built from, as `build.rs` found it.
pub(crate) const COMMIT: &str = env!("INTERLOCK_COMMIT");

/// The version and the commit, such as `0.1.0 (1a2b3c4)`.
pub(crate) const LONG: &str = concat!(
    env!("CARGO_PKG_VERSION"),
    " (",
    env!("INTERLOCK_COMMIT"),
    ")"
);
