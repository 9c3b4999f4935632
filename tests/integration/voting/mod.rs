//! Votes on charter versions, in which each company works in its own directory.

mod changes;
pub(crate) mod company;
mod competing;
mod files;
mod slow;
mod warnings;

const MEMBERS: [&str; 3] = ["acme", "bolt", "cato"];
