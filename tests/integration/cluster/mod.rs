//! Several nodes for one member, on a real PostgreSQL and behind a real HAProxy.

pub(crate) mod fixture;
mod older_releases;

mod ci {
    mod balancing;
    mod lookup_logs;
    pub(super) mod membership;
    mod outages;
    mod reads;
    mod serving;
    mod storage;
}
