//! Translates a node's diagnostics about its clock, signing and connections.

use interlock_i18n::{Message, msg};
use interlock_wire::v1::DiagnosticCode as Code;

use crate::view::DiagnosticView;

/// The catalogue's message for a diagnostic. Times stay in UTC.
///
/// `None` if the code has no entry or an argument is missing: show the node's sentence instead.
pub fn message(diagnostic: &DiagnosticView) -> Option<Message> {
    clock(diagnostic)
        .or_else(|| signing(diagnostic).map(|reason| with_wait(reason, diagnostic)))
        .or_else(|| connection(diagnostic))
        .or_else(|| borrower(diagnostic))
}

fn borrower(diagnostic: &DiagnosticView) -> Option<Message> {
    Some(match diagnostic.code {
        Code::CustomerUnknown => msg!(node_customer_unknown),
        Code::CustomerOutdated => msg!(node_customer_outdated),
        Code::CustomerUntyped => msg!(node_customer_untyped),
        Code::BorrowerMismatch => msg!(node_borrower_mismatch),
        Code::SharedIdentifier => msg!(node_shared_identifier),
        Code::BorrowerUnverified => msg!(node_borrower_unverified),
        Code::NothingCorrected => msg!(node_nothing_corrected),
        Code::DisputeMoot => msg!(node_dispute_moot),
        Code::LoanDisputeUpheld => msg!(node_loan_dispute_upheld),
        Code::LoanDisputeLapsed => msg!(node_loan_dispute_lapsed),
        Code::LoanFlaggedAfterDispute => msg!(node_loan_flagged_after_dispute),
        Code::LoanNotCounted if diagnostic.arg("at").is_some() => msg!(node_loan_uncounted),
        Code::LoanNotReinstated => msg!(node_loan_not_reinstated, needs = diagnostic.arg("needs")?),
        Code::LoanFlaggedAtNextReport => msg!(node_loan_flagged_at_next_report),
        Code::LoanReopened => msg!(node_loan_reopened),
        Code::LoanDisowned => msg!(node_loan_disowned),
        Code::LoanFlagsStay => msg!(node_loan_flags_stay),
        Code::LoanFieldIgnored => msg!(node_loan_field_ignored),
        Code::LoanNotShared => msg!(node_loan_not_shared),
        Code::LoanStaysShared => msg!(node_loan_stays_shared),
        Code::AppliedMeasureMissing => msg!(node_applied_measure_missing),
        Code::WouldLowerFlag => msg!(node_would_lower_flag),
        Code::LoanNotRepayment => msg!(node_loan_not_repayment),
        Code::LoanRepaymentUnmatched => msg!(node_loan_repayment_unmatched),
        Code::MeasureInterrupted => msg!(node_measure_interrupted),
        Code::ReviewNoCustomers => msg!(node_review_no_customers),
        Code::ReviewUnjudgedApplicants => {
            msg!(node_review_unjudged, number = diagnostic.arg("count")?)
        }
        Code::ReviewChangedChecks => msg!(
            node_review_changed_checks,
            stricter = diagnostic.arg("stricter")?,
            milder = diagnostic.arg("milder")?
        ),
        Code::ReviewSimulated => msg!(node_review_simulated),
        Code::ReviewNewPepper => msg!(node_review_new_pepper),
        Code::ReviewNewCounter => msg!(node_review_new_counter),
        Code::ReviewCounter => msg!(node_review_counter),
        Code::ReviewRecordsMissing => msg!(node_review_records_missing),
        Code::FlagNotRestored => msg!(node_flag_not_restored),
        Code::ImportRemovesCustomer => msg!(node_import_removes_customer),
        Code::ImportMovesLoan | Code::LoanBorrowerChanged => msg!(node_import_moves_loan),
        Code::OldPepperMissing => msg!(node_old_pepper_missing, epoch = diagnostic.arg("epoch")?),
        _ => return None,
    })
}

fn clock(diagnostic: &DiagnosticView) -> Option<Message> {
    let ahead: i64 = diagnostic.arg("ahead_micros")?.parse().ok()?;
    let ms = ahead.unsigned_abs() / 1_000;
    let seconds = format!("{}.{:03}", ms / 1_000, ms % 1_000);
    let offset = if ahead < 0 {
        msg!(node_clock_behind, seconds)
    } else {
        msg!(node_clock_ahead, seconds)
    };
    Some(match diagnostic.code {
        Code::ClockUncertain => msg!(node_clock_uncertain, offset),
        Code::ClockSkewed => msg!(node_clock_skewed, offset),
        Code::ClockBehindRecords => msg!(node_clock_behind_records, offset),
        Code::ClockUnconfirmed => msg!(node_clock_unconfirmed, offset),
        Code::ClockJumped => msg!(node_clock_jumped, offset),
        _ => return None,
    })
}

fn signing(diagnostic: &DiagnosticView) -> Option<Message> {
    let arg = |name| diagnostic.arg(name);
    Some(match diagnostic.code {
        Code::FeedRetired => {
            msg!(
                node_feed_retired,
                charter_version = arg("charter_version")?,
                feed = arg("feed")?
            )
        }
        Code::FeedForked => {
            msg!(
                node_feed_forked,
                feed = arg("feed")?,
                sequence = arg("sequence")?
            )
        }
        Code::SignerFailed => msg!(node_signer_failed, error = arg("error")?),
        Code::CharterFileOutdated => msg!(node_charter_file_outdated),
        Code::KeyInUse => msg!(node_key_in_use, sequence = arg("sequence")?),
        Code::OwnRecordReplaced => msg!(node_own_record_replaced, sequence = arg("sequence")?),
        Code::OwnRecordsMissing => {
            msg!(
                node_own_records_missing,
                sequence = arg("sequence")?,
                stored = arg("stored")?
            )
        }
        Code::OwnRecordsClaimed => msg!(
            node_own_records_claimed,
            peer = arg("peer")?,
            sequence = arg("sequence")?,
            stored = arg("stored")?,
            until = arg("until")?
        ),
        Code::AwaitingAllMembers => msg!(node_awaiting_all_members, members = arg("members")?),
        Code::AwaitingPeers => msg!(
            node_awaiting_peers,
            answered = arg("answered")?,
            needed = arg("needed")?,
            groups = arg("groups")?
        ),
        Code::LastRecordInFuture => {
            msg!(
                node_last_record_in_future,
                now = arg("now")?,
                until = arg("until")?
            )
        }
        _ => return None,
    })
}

/// Adds when the node will sign without the absent members, if it says so.
fn with_wait(reason: Message, diagnostic: &DiagnosticView) -> Message {
    match diagnostic
        .arg("more_groups")
        .zip(diagnostic.arg("wait_seconds"))
    {
        Some(("0", seconds)) => msg!(node_signs_in, reason, seconds),
        Some((groups, seconds)) => msg!(node_signs_after, reason, seconds, groups),
        None => reason,
    }
}

fn connection(diagnostic: &DiagnosticView) -> Option<Message> {
    let arg = |name| diagnostic.arg(name);
    Some(match diagnostic.code {
        Code::CannotListen => {
            msg!(
                node_cannot_listen,
                address = arg("address")?,
                error = arg("error")?
            )
        }
        Code::PeerUnreachable => msg!(node_peer_unreachable, reason = arg("reason")?),
        Code::PeerError => msg!(node_peer_error, reason = arg("reason")?),
        Code::PeerLeft => msg!(node_peer_left),
        Code::PeerFeedRetired => msg!(node_peer_feed_retired),
        Code::PeerMoved => msg!(node_peer_moved),
        Code::PeerClosed => msg!(node_peer_closed),
        Code::PeerNoHello => msg!(node_peer_no_hello),
        Code::PeerTimeout => msg!(node_peer_timeout),
        Code::ShuttingDown => msg!(node_shutting_down),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use interlock_i18n::Language;
    use interlock_types::clock::ClockProblem;
    use interlock_types::not_signing::{NotSigning, RemainingWait};
    use interlock_wire::Diagnose as _;
    use interlock_wire::v1::Diagnostic;

    use super::*;

    fn translate(diagnostic: Diagnostic) -> Option<Message> {
        message(&DiagnosticView::from_wire(Some(diagnostic))?)
    }

    #[test]
    fn arguments_from_the_node_are_filled_in() {
        let groups = vec!["bolt".to_owned()];
        for (cause, language, expected) in [
            (
                NotSigning::Clock(ClockProblem::Apart(-1_500_000)),
                Language::English,
                "is 1.500 s behind",
            ),
            (
                NotSigning::Clock(ClockProblem::Uncertain(2_000_000)),
                Language::Chinese,
                "快 2.000 秒",
            ),
            (
                NotSigning::AwaitingPeers {
                    answered: 1,
                    needed: 2,
                    groups,
                    fallback: Some(RemainingWait {
                        more_groups: 0,
                        wait_seconds: 7,
                    }),
                },
                Language::English,
                "1 of 2 groups have answered; waiting for bolt; otherwise it signs in 7 s",
            ),
        ] {
            let text = translate(cause.diagnostic())
                .expect(expected)
                .text(language);
            assert!(text.contains(expected), "{text}");
        }
    }

    #[test]
    fn unknown_codes_and_bad_arguments_have_no_message() {
        for diagnostic in [
            Diagnostic {
                code: 9_999,
                ..Default::default()
            },
            Code::FeedForked.with("feed", "acme/1"),
            Code::ClockSkewed.with("ahead_micros", "soon"),
        ] {
            assert_eq!(translate(diagnostic.clone()), None, "{diagnostic:?}");
        }
    }
}
