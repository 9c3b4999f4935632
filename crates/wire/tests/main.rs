//! The integration tests of this crate. They share one binary, so that it is linked once.

mod compatibility;
mod diagnostics;
mod methods;
mod status_size;
