//! Replicas over a virtual network: whatever order, loss, duplication, partition and restart do to
//! records, the replicas come to agree, and their journals are true.
//!
//! A failure names its seed; `PROPTEST_CASES=1` and that seed repeat it.

// Small numbers made up for a test: none comes near the bounds of its type.
#![allow(
    clippy::cast_possible_truncation,
    clippy::cast_possible_wrap,
    clippy::cast_sign_loss
)]

mod absent_at_start;
mod acknowledging;
mod activities;
mod agreement;
mod amending;
mod approvals;
mod batched_rows;
mod both_final;
mod careful;
mod cases;
mod changes;
mod charter_conflicts;
mod charter_review;
mod clock_jumps;
mod clocks;
mod cost;
mod customers;
mod disputes;
mod documents;
mod drafts;
mod effects;
mod erased_repayments;
mod erasing;
mod forgetting;
mod forking;
mod import_undo;
mod indexes;
mod journal;
mod large_subjects;
mod late;
mod lateness;
mod lender;
mod liars;
mod limits;
mod loan_disputes;
mod loan_documents;
mod loan_grant_dates;
mod loan_history;
mod loan_intent;
mod loan_packing;
mod loan_quota;
mod loan_recalls;
mod loan_renewals;
mod loan_restores;
mod loans;
mod outcomes;
mod own_head;
mod people;
mod proving;
mod publishing;
mod rebuilding;
mod recalling;
mod recovering;
mod resuming;
mod retaining;
mod retention_world;
mod returning;
mod revisiting;
mod simulating;
mod trimming;
mod trust;
mod unanswered;
mod withholding;
mod world;
mod wrongful;
