//! The member's unpaid OVERDUE flags, which show what a list renews and which loans it lacks.

use std::collections::BTreeMap;

use interlock_client::{Client, Error};
use interlock_record::Time;
use interlock_tables::{Cause, CauseKind};
use interlock_wire::{time, v1};

use super::Plan;
use crate::RowOutcome;
use crate::node::MAX_BATCH;

/// The latest live, unpaid OVERDUE flag of each loan.
#[derive(Default)]
pub(super) struct StandingFlags(BTreeMap<String, Flag>);

struct Flag {
    /// Its severity and applied measure, which order flags from the mildest.
    level: (i32, i32),
    observed_at: Option<Time>,
}

impl StandingFlags {
    pub(super) async fn read(node: &Client) -> Result<Self, Error> {
        const UNCURED_PERCENT: u32 = 100;
        let request = v1::ListFlagsRequest {
            live_only: true,
            all_feeds: true,
            limit: 1_000,
            ..Default::default()
        };

        let mut pages = node.pages(request);
        let mut flags = BTreeMap::new();
        while let Some(page) = pages.next().await? {
            // A trustee lists only repayments, so it neither renews a flag nor leaves one out.
            if page.is_trustee {
                break;
            }
            for flag in page.flags {
                let is_unpaid_overdue = flag.reason() == v1::Reason::Overdue
                    && flag.standing() != v1::Standing::Echo
                    && flag.cured >= UNCURED_PERCENT;
                if is_unpaid_overdue && !flag.case_ref.is_empty() {
                    let level = (flag.severity, flag.applied_measure);
                    let observed_at = flag.observed_at.and_then(|at| time(&at).ok());
                    flags
                        .entry(flag.case_ref)
                        .or_insert(Flag { level, observed_at });
                }
            }
        }
        Ok(Self(flags))
    }

    pub(super) fn loans(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str)
    }

    pub(super) fn has(&self, loan: &str) -> bool {
        self.0.contains_key(loan)
    }

    /// The severity and the applied measure of the loan's flag.
    pub(super) fn level(&self, loan: &str) -> Option<(i32, i32)> {
        self.0.get(loan).map(|it| it.level)
    }

    /// The loans that were flagged before this time and are not listed. Those of other complete lists than
    /// `own_list` are not expected.
    pub(super) async fn missing(
        self,
        node: &Client,
        before: Time,
        own_list: Option<&str>,
        is_listed: impl Fn(&str) -> bool,
    ) -> Result<Vec<String>, Error> {
        let absent = self
            .0
            .into_iter()
            .filter(|(loan, flag)| flag.observed_at < Some(before) && !is_listed(loan));
        let absent: Vec<String> = absent.map(|(loan, _)| loan).collect();

        let mut missing = Vec::new();
        for batch in absent.chunks(MAX_BATCH) {
            // A sold loan may keep its flag, but is rightly absent from the list. And an old flag may
            // cover later reports, so the date of the stored report decides.
            let stored = node
                .call(&v1::GetLoansRequest {
                    loans: batch.to_vec(),
                })
                .await?
                .loans;
            let is_accounted_for = |loan: &&v1::Loan| {
                let is_in_arrears =
                    loan.days_overdue > 0 || loan.status() == v1::LoanStatus::WrittenOff;
                let is_elsewhere = !loan.list.is_empty() && Some(&*loan.list) != own_list;
                loan.status() == v1::LoanStatus::Sold
                    || is_elsewhere
                    || loan.absence.as_ref().is_some_and(|it| it.ended)
                    || (is_in_arrears && loan.as_of.and_then(|at| time(&at).ok()) >= Some(before))
            };
            let known: Vec<_> = stored.iter().filter(is_accounted_for).collect();
            missing.extend(
                batch
                    .iter()
                    .filter(|loan| known.iter().all(|it| it.loan != **loan))
                    .cloned(),
            );
        }
        Ok(missing)
    }
}

impl Plan {
    /// Drops the warning that a repayment matches nothing, if an earlier list has reported it.
    pub(super) async fn accept_known_repayments(&mut self, node: &Client) -> Result<(), Error> {
        let mut ids: Vec<_> = self.queue.iter().map(|it| it.id).collect();
        ids.retain(|id| {
            self.input
                .rows
                .is(self.items.get(*id).row, CauseKind::NoMatch)
        });

        for batch in ids.chunks(MAX_BATCH) {
            let loans = batch
                .iter()
                .map(|id| self.items.key(*id).to_owned())
                .collect();
            let stored = node.call(&v1::GetLoansRequest { loans }).await?.loans;
            for loan in stored
                .iter()
                .filter(|it| it.status() == v1::LoanStatus::Settled)
            {
                if let Some(&id) = self.items.find(&loan.loan).first() {
                    self.set(id, RowOutcome::Applied, &Cause::NONE);
                }
            }
        }
        Ok(())
    }
}
