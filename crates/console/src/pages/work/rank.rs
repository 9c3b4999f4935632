//! The order of the work list.

use interlock_client::Time;
use interlock_record::Span;

use super::item::WorkItem;
use super::{Kind, Stage};

/// A deadline within this period is close.
const DUE_SOON: Span = Span::from_days(3);

/// The parts of the list, from the top. Minor requests come in hundreds, so they have parts of their own.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Urgency {
    DueSoon,
    MinorDueSoon,
    DueLater,
    MinorDueLater,
    Remedy,
    Review,
    Tell,
    Loan,
    Declined,
    Waiting,
    Closed,
}

impl WorkItem {
    pub(super) fn is_due_soon(&self, now: Time) -> bool {
        self.deadline
            .is_some_and(|(at, _)| at <= now.plus(DUE_SOON))
    }

    /// The sort key. Within a part, the nearest deadline or the oldest item comes first, but of
    /// closed items the newest.
    pub(super) fn rank(&self, now: Time) -> (Urgency, i64) {
        let at = self
            .deadline
            .map(|(at, _)| at)
            .or(self.since)
            .map_or(0, Time::micros);
        let urgency = match (self.stage(), self.kind) {
            _ if self.is_declined() => Urgency::Declined,
            (Stage::Closed, _) => Urgency::Closed,
            (Stage::Waiting, _) => Urgency::Waiting,
            (_, Kind::Remedies) => Urgency::Remedy,
            (_, Kind::Reviews) => Urgency::Review,
            (_, Kind::Tell) => Urgency::Tell,
            (_, Kind::Loans) => Urgency::Loan,
            _ => match (self.is_due_soon(now), self.is_minor) {
                (true, false) => Urgency::DueSoon,
                (true, true) => Urgency::MinorDueSoon,
                (false, false) => Urgency::DueLater,
                (false, true) => Urgency::MinorDueLater,
            },
        };
        (
            urgency,
            if self.stage() == Stage::Closed {
                -at
            } else {
                at
            },
        )
    }
}

#[cfg(test)]
mod tests {
    use interlock_i18n::Message;

    use super::super::item::{Expiry, ItemState};
    use super::*;

    #[test]
    fn items_are_ranked_by_deadline_but_minor_requests_bury_nothing() {
        let now = Time::from_micros(1_800_000_000_000_000).expect("a valid time");
        let item = |kind, state, days, expiry: Option<Expiry>| WorkItem {
            state,
            since: Some(now.minus(Span::from_days(days))),
            deadline: expiry.map(|it| (now.plus(Span::from_days(days)), it)),
            ..WorkItem::new(kind, None, &[], Message::verbatim(""))
        };
        let decided = |outcome: &str| ItemState::Decided(outcome.to_owned());
        let request = |days| {
            item(
                Kind::Approvals,
                ItemState::Open,
                days,
                Some(Expiry::RequestExpires),
            )
        };
        let dispute = |days| {
            item(
                Kind::Disputes,
                ItemState::Open,
                days,
                Some(Expiry::RecordLapses),
            )
        };
        let items = [
            request(2),
            dispute(3),
            WorkItem {
                is_minor: true,
                ..request(1)
            },
            dispute(5),
            request(6),
            dispute(17),
            WorkItem {
                is_minor: true,
                ..request(4)
            },
            item(Kind::Remedies, ItemState::Open, 1, None),
            item(Kind::Reviews, ItemState::Braked, 9, None),
            item(Kind::Reviews, ItemState::Open, 8, None),
            item(Kind::Tell, ItemState::Open, 30, None),
            item(Kind::Loans, ItemState::Open, 40, None),
            item(Kind::Approvals, decided("APPROVAL_REJECTED"), 5, None),
            item(
                Kind::Disputes,
                ItemState::Answered,
                1,
                Some(Expiry::RecordLapses),
            ),
            item(Kind::Approvals, decided("APPROVAL_GRANTED"), 1, None),
            item(Kind::Approvals, decided("APPROVAL_TIMED_OUT"), 2, None),
        ];
        for (index, pair) in items.windows(2).enumerate() {
            assert!(pair[0].rank(now) < pair[1].rank(now), "item {index}");
        }
    }
}
