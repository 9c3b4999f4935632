//! Several nodes for one member, on a real PostgreSQL and behind a real HAProxy.

pub(crate) mod fixture;
mod safeguards;

mod ci {
    mod balancing;
    mod callers;
    mod console;
    mod database_faults;
    mod lookup_logs;
    mod mailbox;
    pub(super) mod membership;
    pub(super) mod outages;
    mod protection;
    mod reads;
    mod restores;
    mod rotations;
    mod serving;
    mod starting;
    mod storage;
}
