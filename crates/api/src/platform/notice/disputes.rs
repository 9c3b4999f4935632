//! What a letter says about the borrower's disputes, and about how to open one.

use interlock_i18n::{Message, msg};
use interlock_record::{Span, StatementId, Time};
use interlock_wire::v1;

use super::{Notice, identifier, reason};
use crate::responses::instant;

/// How many digits of a flag's id tell it apart from a borrower's other flags.
const REFERENCE_DIGITS: usize = 8;
/// For how long a dispute's result opens the letter. Staff are reminded to tell it for the same time.
const RESULT_LEADS_FOR: Span = Span::from_days(90);

impl Notice<'_> {
    /// Whether the borrower is presumably asking about this dispute, and not about a later report or check.
    pub(super) fn is_current(&self, dispute: &v1::BorrowerDispute, now: Time) -> bool {
        let Some(closed_at) = instant(dispute.closed_at) else {
            return true;
        };
        let checked_at = self.part.last_check.as_ref().and_then(|it| it.at);
        let mut events = self
            .adverse()
            .map(|it| it.since)
            .chain([checked_at])
            .filter_map(instant);
        // A borrower whose case is reported again needs to hear why the dispute has not helped.
        let is_latest = dispute.reported_again_at.is_some() || events.all(|at| at <= closed_at);
        closed_at >= now.minus(RESULT_LEADS_FOR) && is_latest
    }

    /// What a dispute is about.
    fn disputed(&self, dispute: &v1::BorrowerDispute) -> Message {
        match &dispute.reporter {
            Some(reporter) if dispute.case_ref.is_empty() => {
                let id = StatementId::from_slice(&dispute.flag);
                let mut reference = id.map_or_default(|id| id.to_string());
                reference.truncate(REFERENCE_DIGITS);
                msg!(
                    notice_disputed_unnumbered,
                    reason = reason(dispute.reason()),
                    lender = reporter.name,
                    date = self.day(&dispute.reported_at.unwrap_or_default()),
                    reference,
                )
            }
            Some(reporter) => msg!(
                notice_disputed_report,
                reason = reason(dispute.reason()),
                lender = reporter.name,
                case = dispute.case_ref,
            ),
            None => msg!(notice_disputed_activities, count = dispute.activities),
        }
    }

    pub(super) fn pending_dispute(&self, dispute: &v1::BorrowerDispute) -> Message {
        let [since, deadline] =
            [dispute.since, dispute.deadline].map(|at| self.day(&at.unwrap_or_default()));
        msg!(
            notice_dispute_pending,
            about = self.disputed(dispute),
            since,
            deadline
        )
    }

    /// A dispute's state, and what the lender has reported since.
    pub(super) fn dispute(&self, dispute: &v1::BorrowerDispute) -> impl Iterator<Item = Message> {
        let about = match dispute.activities {
            0 if dispute.reason() == v1::Reason::Overdue => "ARREARS",
            0 => "FLAG",
            1 => "ACTIVITY",
            _ => "ACTIVITIES",
        };
        let again = dispute
            .reported_again_at
            .map(|at| msg!(notice_reported_again, about, date = self.day(&at)));
        let similar = dispute
            .similar_report_at
            .map(|at| msg!(notice_similar_report, about, date = self.day(&at)));

        std::iter::once(self.dispute_state(dispute)).chain(again.or(similar))
    }

    fn dispute_state(&self, dispute: &v1::BorrowerDispute) -> Message {
        if dispute.activities > 0
            && let Some(identifier) = identifier(dispute.shared_id_type())
        {
            let [since, deadline] =
                [dispute.since, dispute.deadline].map(|at| self.day(&at.unwrap_or_default()));
            return msg!(notice_identifier_disputed, identifier, since, deadline);
        }

        let about = self.disputed(dispute);
        let since = self.day(&dispute.received_at.or(dispute.since).unwrap_or_default());
        let shared = identifier(dispute.shared_id_type());
        if dispute.moot {
            return msg!(notice_dispute_moot, identifier = shared, about, since);
        }
        let Some(date) = dispute.closed_at.map(|at| self.day(&at)) else {
            let deadline = self.day(&dispute.deadline.unwrap_or_default());
            return match shared {
                Some(identifier) => {
                    msg!(
                        notice_shared_dispute_open,
                        identifier,
                        about,
                        since,
                        deadline
                    )
                }
                None => msg!(notice_dispute_open, about, since, deadline),
            };
        };

        let outcome = match dispute.outcome() {
            v1::Outcome::Rejected if dispute.retracted => "RETRACTED",
            outcome => outcome.as_str_name().trim_start_matches("OUTCOME_"),
        };
        let again = dispute.rests_until.map(|until| self.day(&until));
        let result = if dispute.reported_again_at.is_some() {
            msg!(notice_dispute_past_result, outcome, date)
        } else {
            msg!(notice_dispute_result, outcome, date)
        };
        match shared {
            Some(identifier) => {
                msg!(
                    notice_shared_dispute_closed,
                    identifier,
                    about,
                    since,
                    result,
                    again
                )
            }
            None => msg!(notice_dispute_closed, about, since, result, again),
        }
    }

    /// How to dispute what the letter mentions, where a dispute would open.
    pub(super) fn invitations(&self) -> Vec<Message> {
        let part = self.part;
        let mut lines = Vec::new();
        if let Some(at) = &part.disputes_resume_at
            && (self.adverse().next().is_some() || !part.activities.is_empty())
        {
            let time = self.local(at).strftime("%Y-%m-%d %H:%M").to_string();
            lines.push(msg!(notice_disputes_resume, time));
        }

        let disputable = (1u32..)
            .zip(self.adverse())
            .filter(|(_, reason)| reason.disputable);
        let items = disputable.map(|(number, _)| Message::verbatim(number.to_string()));
        if let Some(items) = Message::list(items, msg!(separator_items)) {
            let is_over =
                |it: &v1::BorrowerDispute| it.closed_at.is_some() && it.rests_until.is_none();
            let is_all = part
                .disputes
                .iter()
                .chain(&part.pending_disputes)
                .all(is_over)
                && self.adverse().all(|it| it.disputable);
            let which = msg!(notice_dispute_which, items = (!is_all).then_some(items));
            let within = msg!(
                notice_dispute_within,
                days = (part.answer_days > 0).then(|| msg!(days, count = part.answer_days))
            );
            lines.push(msg!(
                notice_how_to_dispute,
                which,
                lender = part.member_name,
                within
            ));
        } else if self.adverse().next().is_some() {
            lines.push(msg!(notice_ask_reporter));
        }

        if part
            .activities
            .iter()
            .any(|account| part.disputable_kinds.contains(&account.kind))
        {
            lines.push(msg!(notice_how_to_dispute_activity));
        }
        lines
    }
}
