//! Recognises applications that were made with a stolen identity. Their devices keep the use.

use interlock_wire::counter::Entry;
use interlock_wire::v1::{ActivityKind, DisputeGround, Outcome, WithdrawCause};

/// Whether its lender has agreed that somebody else made an application in this person's name.
pub(crate) fn is_stolen(application: &Entry) -> bool {
    if application.is_retracted() {
        return application.is_disowned;
    }
    not_mine_outcome(application) == Some(Outcome::Upheld)
}

/// Call it before closing an entry. `DISPUTE_UPHELD` concedes a theft only if the borrower has claimed one,
/// and a later close as a mistake takes that back.
pub(crate) fn note_close(entry: &mut Entry, cause: WithdrawCause, now: i64) {
    if entry.kind() != ActivityKind::Applied || !entry.is_closed_by(cause) {
        return;
    }
    if cause == WithdrawCause::DisputeUpheld {
        entry.is_disowned =
            is_stolen(entry) || (not_mine_outcome(entry).is_some() && entry.is_true(now));
    } else if entry.is_disowned {
        // The node deletes a mistake's checks, and must not rebuild them from the answer.
        entry.is_disowned = false;
        entry.answer = None;
    }
}

/// Notes that the dispute for which an application was closed, that of a flag, had the ground `NOT_MINE`.
pub(crate) fn note_ground(entry: &mut Entry) {
    entry.is_disowned |=
        entry.kind() == ActivityKind::Applied && entry.cause() == WithdrawCause::DisputeUpheld;
}

fn not_mine_outcome(entry: &Entry) -> Option<Outcome> {
    let dispute = entry.dispute.as_ref()?;
    (dispute.ground() == DisputeGround::NotMine).then(|| dispute.outcome())
}

#[cfg(test)]
mod tests {
    use interlock_wire::counter::{Answer, EntryDispute};

    use super::*;

    #[test]
    fn a_close_concedes_only_a_not_mine_dispute_that_has_not_ended_otherwise() {
        for (ground, outcome, now, expected) in [
            (DisputeGround::NotMine, None, 9, true),
            (DisputeGround::NotMine, None, 10, false),
            (DisputeGround::NotMine, Some(Outcome::Upheld), 10, true),
            (DisputeGround::NotMine, Some(Outcome::Rejected), 10, true),
            (DisputeGround::NotMine, Some(Outcome::Corrected), 9, false),
            (DisputeGround::Unspecified, None, 9, false),
        ] {
            let dispute = Some(EntryDispute {
                ground: ground.into(),
                deadline: 10,
                answered_at: outcome.map(|_| 5),
                outcome: outcome.map_or(0, i32::from),
                ..EntryDispute::default()
            });
            let mut entry = Entry {
                kind: ActivityKind::Applied.into(),
                dispute,
                ..Entry::default()
            };
            note_ground(&mut entry);
            assert!(!entry.is_disowned, "it is not closed yet");
            note_close(&mut entry, WithdrawCause::DisputeUpheld, now);
            entry.set_cause(WithdrawCause::DisputeUpheld);
            (entry.closed_at, entry.answer) = (Some(now), Some(Answer::default()));
            note_close(&mut entry, WithdrawCause::Other, now);
            assert_eq!(is_stolen(&entry), expected, "{entry:?}");
            note_close(&mut entry, WithdrawCause::Error, now);
            assert_eq!(
                (is_stolen(&entry), entry.answer.is_none()),
                (false, expected)
            );
        }
    }
}
