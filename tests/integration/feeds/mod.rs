//! The end of a feed: key rotation, voided records, and what a retired node is told.

mod retired;
mod rotation;
mod voided;

const MEMBERS: [&str; 3] = ["acme", "bolt", "cato"];
const SIGNERS: [&str; 2] = ["acme", "bolt"];
