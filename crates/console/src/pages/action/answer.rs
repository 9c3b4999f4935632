//! What the answer to a dispute does to a loan, beyond the measures that its preview shows.

use interlock_client::term::wire;
use interlock_client::{Reason, v1};
use interlock_i18n::{Message, msg};
use interlock_record::{ActivityKind, DisputeGround, Outcome};

use super::effect::Effect;
use super::task::Choice;

/// Adds that to each answer that the form offers for `dispute`.
pub(super) fn explain(
    dispute: &v1::OpenDispute,
    choices: &mut [(Choice, Result<Effect, Message>)],
) {
    let is_activity = dispute.activity_kind != 0 || dispute.shared_id_type != 0;
    let is_count = dispute.activity_kind == wire(ActivityKind::Granted);
    let is_arrears = dispute.reason == wire(Reason::Overdue) && !dispute.case_ref.is_empty();
    let is_denial = [0, wire(DisputeGround::NotMine)].contains(&dispute.ground);

    for (choice, effect) in choices {
        let Ok(effect) = effect else {
            continue;
        };
        if choice.number == wire(Outcome::Corrected) && is_activity {
            choice.label = msg!(ui_answer_corrected_activity);
            effect
                .notes
                .extend(is_count.then(|| msg!(ui_answer_ends_count)));
        }
        if choice.number == wire(Outcome::Upheld) && (is_count || is_arrears) {
            effect.notes.push(if is_denial {
                msg!(ui_answer_denies)
            } else {
                msg!(ui_answer_blocks)
            });
        }
    }
}
