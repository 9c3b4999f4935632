//! Groups a member's open disputes by the complaint that opened them.

use std::collections::BTreeMap;

use interlock_record::{Span, Time, hex};
use interlock_wire::v1;
use sha2::{Digest as _, Sha256};

use crate::view::time;
use crate::{Client, Error};

const REFERENCE_BYTES: usize = 6;
/// The node's largest page of disputes.
const PAGE_SIZE: u32 = 1_000;

/// The open disputes that one lender forwarded for one borrower at one time.
///
/// One call disputes all applications and loans, so these have the same opening time. Flags are
/// disputed one by one, so those of one day (UTC) form a complaint of their own.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct Complaint {
    /// Twelve hexadecimal digits, which stay the same while its disputes are answered.
    pub reference: String,
    /// At least one dispute, in the order in which the applications were made and the loans granted.
    pub disputes: Vec<v1::OpenDispute>,
}

impl Complaint {
    /// Groups the disputes that this member must answer. The complaints keep the order of the list.
    pub fn group(disputes: impl IntoIterator<Item = v1::OpenDispute>) -> Vec<Self> {
        let mut complaints = Vec::new();
        let mut places = BTreeMap::new();
        for dispute in disputes.into_iter().filter(|it| it.own) {
            let reference = Self::reference_of(&dispute);
            let place = *places.entry(reference.clone()).or_insert(complaints.len());
            if place == complaints.len() {
                complaints.push(Self {
                    reference,
                    disputes: Vec::new(),
                });
            }
            complaints[place].disputes.push(dispute);
        }

        for complaint in &mut complaints {
            complaint
                .disputes
                .sort_by_cached_key(|it| (time(it.activity_at), it.case_ref.clone()));
        }
        complaints
    }

    /// The reference of the complaint that a dispute belongs to.
    pub fn reference_of(dispute: &v1::OpenDispute) -> String {
        // A customer's loans may be under different documents.
        let borrower = match &dispute.customers[..] {
            [customer] => format!("customer {customer}"),
            _ => format!("tag {}", hex(&dispute.subject)),
        };
        let since = time(dispute.since).map_or(0, Time::micros);
        let opened = if is_of_flag(dispute) {
            format!("day {}", since.div_euclid(Span::from_days(1).micros()))
        } else {
            format!("instant {since}")
        };

        let key = [borrower, dispute.forwarder_name.clone(), opened].join("\0");
        hex(&Sha256::digest(key)[..REFERENCE_BYTES])
    }

    /// The first dispute, which has the borrower and the forwarder of all.
    pub fn first(&self) -> &v1::OpenDispute {
        &self.disputes[0]
    }

    /// Whether it is about flags, and not about applications and loans.
    pub fn is_of_flags(&self) -> bool {
        is_of_flag(self.first())
    }

    /// When its first dispute was opened.
    pub fn since(&self) -> Option<Time> {
        self.disputes.iter().filter_map(|it| time(it.since)).min()
    }

    /// The nearest deadline.
    pub fn deadline(&self) -> Option<Time> {
        self.disputes
            .iter()
            .filter_map(|it| time(it.deadline))
            .min()
    }
}

impl Client {
    /// The complaints that this member must answer, with the nearest deadline first.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn complaints(&self) -> Result<Vec<Complaint>, Error> {
        let request = v1::ListDisputesRequest {
            own_only: true,
            limit: PAGE_SIZE,
            ..Default::default()
        };
        let disputes = self.all(request, |page| page.disputes).await?;
        Ok(Complaint::group(disputes))
    }

    /// The complaint with this reference, unless all of its disputes are closed.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn complaint(&self, reference: &str) -> Result<Option<Complaint>, Error> {
        let mut all = self.complaints().await?.into_iter();
        Ok(all.find(|it| it.reference.eq_ignore_ascii_case(reference)))
    }
}

/// An application or loan has no reason.
const fn is_of_flag(dispute: &v1::OpenDispute) -> bool {
    dispute.reason != 0
}

#[cfg(test)]
mod tests {
    use super::*;

    fn loan(number: &str, seconds: i64) -> v1::OpenDispute {
        v1::OpenDispute {
            own: true,
            subject: vec![1; 32],
            forwarder_name: "Bolt".to_owned(),
            case_ref: number.to_owned(),
            since: Some(prost_types::Timestamp { seconds, nanos: 0 }),
            ..Default::default()
        }
    }

    fn flag(number: &str, seconds: i64) -> v1::OpenDispute {
        v1::OpenDispute {
            reason: v1::Reason::Overdue.into(),
            ..loan(number, seconds)
        }
    }

    #[test]
    fn disputes_are_grouped_by_borrower_forwarder_and_opening_time() {
        let of_customer = |number, tag| v1::OpenDispute {
            subject: vec![tag; 32],
            customers: vec!["C-1".to_owned()],
            ..loan(number, 0)
        };
        let complaints = Complaint::group([
            loan("b", 0),
            flag("flag", 0),
            loan("later", 1),
            v1::OpenDispute {
                subject: vec![2; 32],
                ..loan("other borrower", 0)
            },
            v1::OpenDispute {
                forwarder_name: "Coil".to_owned(),
                ..loan("other forwarder", 0)
            },
            v1::OpenDispute {
                own: false,
                ..loan("other lender", 0)
            },
            of_customer("card", 3),
            of_customer("passport", 4),
            loan("a", 0),
            flag("same day", 600),
            flag("next day", 86_400),
        ]);

        let numbers = |complaint: &Complaint| {
            let all = complaint.disputes.iter().map(|it| it.case_ref.as_str());
            all.collect::<Vec<_>>().join(", ")
        };
        let expected = [
            "a, b",
            "flag, same day",
            "later",
            "other borrower",
            "other forwarder",
            "card, passport",
            "next day",
        ];
        assert_eq!(complaints.iter().map(numbers).collect::<Vec<_>>(), expected);

        let rest = Complaint::group([flag("same day", 600)]);
        assert_eq!(rest[0].reference, complaints[1].reference);
    }
}
