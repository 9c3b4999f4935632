//! Charter versions: founding a consortium, drafting the next version, and the checks and warnings
//! for those who sign or apply it.

mod change;
mod counter;
mod draft_check;
mod draft_name;
mod edit;
mod feed_version;
mod first;
mod hints;
mod late;
mod member;
mod new_policy;
mod newer_rules;
mod open_drafts;
mod pepper_notice;
mod signature_file;
mod signed_draft;
mod signers;
mod warnings;

pub mod schedule;

pub use change::{Change, changes};
pub use counter::{read_key_check, table_of};
pub use draft_check::{check_draft, check_received_draft};
pub use draft_name::{DraftName, HashPrefix};
pub use edit::{NextDocument, inline, is_deliberate_end, last_item, quota_item};
pub use feed_version::{last_head, with_feed};
pub use first::FirstCharter;
pub use hints::with_hints;
pub use late::{check_counter_date, check_date, late_option, warn_if_late};
pub use member::{MemberLine, QuotaLine};
pub use new_policy::{check_complete, check_first_policy, check_next_policy};
pub use newer_rules::{NewerRules, RulesSupport};
pub use open_drafts::{DeliveryProblems, OpenDraft, OpenDrafts};
pub use pepper_notice::{replaced_by, warn_of_early_pepper};
pub use signature_file::{
    DIFFERENT_LINE_ENDINGS, read_signature, why_ignored, with_swapped_line_endings,
};
pub use signed_draft::SignedDraft;
pub use signers::{file_steps, must_sign_beside, needed, with_member};
pub use warnings::{
    note_default_date, note_departure, note_superseding, warn_founders, warn_if_cut_off,
    warn_of_competition, warn_of_departures, warn_of_discarded, warn_of_other_versions,
    warn_of_policy, warn_of_signed_rivals,
};
