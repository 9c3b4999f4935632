//! The answers to a dispute, and what each does to a loan beyond the measures that its preview shows.

use interlock_client::term::wire;
use interlock_client::{Reason, v1};
use interlock_i18n::{Message, msg};
use interlock_record::{ActivityKind, DisputeGround, Outcome};

/// The label of an answer to `dispute`, and its warning.
pub(crate) fn wording(dispute: &v1::OpenDispute, outcome: Outcome) -> (Message, Option<Message>) {
    let is_activity = dispute.activity_kind != 0 || dispute.shared_id_type != 0;
    let is_count = dispute.activity_kind == wire(ActivityKind::Granted);
    let is_arrears = dispute.reason == wire(Reason::Overdue) && !dispute.case_ref.is_empty();
    let is_denial = [0, wire(DisputeGround::NotMine)].contains(&dispute.ground);

    let label = msg!(ui_choice_outcome, outcome);
    match outcome {
        Outcome::Corrected if is_activity => (
            msg!(ui_answer_corrected_activity),
            is_count.then(|| msg!(ui_answer_ends_count)),
        ),
        Outcome::Upheld if !is_count && !is_arrears => (label, None),
        Outcome::Upheld if is_denial => (label, Some(msg!(ui_answer_denies))),
        Outcome::Upheld => (label, Some(msg!(ui_answer_blocks))),
        _ => (label, None),
    }
}
