//! Looking statements up in the ledger: by id, by subject, by issuer; and whether they count.

mod disputes;
mod eligibility;
mod lender_names;
mod records;
mod subject_evidence;
mod targets;

pub use disputes::disputes_resume_at;
pub(crate) use disputes::touch_later_disputes;
pub use eligibility::Ineligible;
pub(crate) use eligibility::{Eligibility, Voids, check_eligibility, disputes_counted_before};
pub use lender_names::{event_names_lender, statement_names_lender};
pub(crate) use records::{RecalledSubjects, SearchLimits, recalled_subjects, subjects_flagged_in};
pub use subject_evidence::{SubjectEvidence, subject_evidence};
pub(crate) use subject_evidence::{add_evidence, subject_evidence_by};
pub use targets::subject_of;
pub(crate) use targets::{KnownStatement, Target, TargetKind, known_statement, put_target, target};
