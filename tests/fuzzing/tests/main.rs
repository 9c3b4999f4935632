//! The integration tests of this crate. They share one binary, so that it is linked once.

mod corpus;
mod dependencies;
