//! Charter drafts, votes and new versions.

mod amendments;
mod charter_conflicts;
mod charter_review;
mod drafts;
