//! Local state: acts of this member's people, its overlay of the policy, simulated mode, and the
//! audit log. None of it ever leaves the node.
//!
//! Only [`ApplyInputs::apply`] combines the decision with local acts: an override comes first, then an
//! exemption, then the decision as far as it needs no confirmation or has one.

mod act;
mod apply;
mod approval;
mod audit;
mod borrower;
mod identifier;
mod moves;
mod overlay;
mod person;
mod profile;
mod registration;
mod settings;
mod since;

pub use act::{ActKind, ActTarget, ActionError, ActionOutcome, ManualAction};
pub(crate) use apply::LEAST_GUARDED;
pub use apply::{Applied, AppliedReason, ApplyInputs, LEAST_BRAKED, MAX_OVERRIDE, Proposal};
pub use approval::{APPROVAL_LIFETIME, DISPUTE_TIMEOUT, MAX_PENDING_APPROVALS};
pub use audit::{AuditDetail, AuditEntry, append_audit};
pub use borrower::{MAX_PRINCIPAL_REASONS, PrincipalReason, Reports, TagReports};
pub use identifier::{IdentifierTags, preference_key};
pub(crate) use identifier::{read_tags, tag_bytes};
pub(crate) use moves::Account;
pub use moves::{MAX_MOVE_EXAMPLES, MeasureMoves, MoveGroup};
pub use overlay::Overlay;
pub use person::{Actor, InvalidActor};
pub use profile::{Profile, TagRows};
pub use registration::{
    ActionFate, ActionMove, ActionMoves, Registration, RegistrationKind, RegistrationWarning,
};
pub use settings::{
    BrakeSettings, CounterUse, LoanSettings, LocalSettings, Mode, RetentionSettings,
};
