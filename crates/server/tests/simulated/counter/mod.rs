//! A lender's node and the counter's server in virtual time, driven through the node's API.
//!
//! `world` runs both, `cases` turns steps into writes, and `lender` sends them. `seeded` draws histories
//! and a fault from a seed. `replays` and `resent_imports` try fixed histories on a restored node.

mod cases;
mod entries;
mod imports;
mod lender;
mod model;
mod outbox;
mod plan;
mod renewals;
mod replays;
mod resent_imports;
mod seeded;
mod world;
