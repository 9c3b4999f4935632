//! What must not leak, and the logs of who saw or did what.

mod audit_log;
mod canaries;
mod lender_names;
mod lookup_log;
