//! Checks a lender's own flags, loans and disputes against the model.

use std::collections::{BTreeMap, BTreeSet};

use interlock_wire::v1;
use interlock_wire::v1::loans_client::LoansClient;
use interlock_wire::v1::review_client::ReviewClient;

use super::Driver;
use super::loans::status_fields;
use super::views::counts_as_arrears;
use crate::lifecycle::cast::{Identifier, Lender, Loan, PEOPLE, Person, Spelling};
use crate::lifecycle::cluster::START;
use crate::lifecycle::model::{Account, Api, Sharing};
use crate::lifecycle::violation::{Check, Property};

/// A time of a response, in the model's terms.
pub(super) fn time(timestamp: Option<prost_types::Timestamp>) -> i64 {
    timestamp.unwrap_or_default().seconds - START
}

impl Driver<'_> {
    pub(super) async fn check_books(&self, lender: Lender) -> tonic::Result<()> {
        if !self.model.accounts.keys().any(|loan| loan.0 == lender) {
            return Ok(());
        }
        for person in PEOPLE {
            self.check_flags(lender, person).await?;
        }
        if self.model.api(lender) == Api::Reports {
            self.check_loans(lender).await?;
            for person in PEOPLE {
                let second = person.documents(Spelling::Canonical)[1];
                self.check_document(lender, person, second, |_| true)
                    .await?;
                let is_named = |it: &Account| it.has_new_passport;
                self.check_document(lender, person, person.new_passport(), is_named)
                    .await?;
            }
        }
        self.check_disputes(lender).await
    }

    async fn check_flags(&self, lender: Lender, person: Person) -> tonic::Result<()> {
        let subject = Some(self.document(lender, person).subject());
        let request = v1::GetFlagsRequest {
            subject,
            ..Default::default()
        };
        let flags = self
            .platform(lender)
            .get_flags(request)
            .await?
            .into_inner()
            .flags;
        let mut loans: BTreeMap<String, (Vec<_>, Vec<_>)> = BTreeMap::new();
        for flag in flags.into_iter().filter(counts_as_arrears) {
            let got = (
                flag.severity(),
                time(flag.observed_at),
                flag.disputed_since.is_some(),
            );
            loans.entry(flag.case_ref).or_default().0.push(got);
        }
        for (loan, flag) in self
            .model
            .flags(person)
            .filter(|(loan, _)| loan.0 == lender)
        {
            let expected = (
                flag.severity,
                flag.observed_at,
                self.model.is_disputed(loan),
            );
            let (got, wanted) = loans.entry(loan.number()).or_default();
            wanted.push(expected);
            if self.model.split.contains(&person) {
                // An earlier flag may stay on the old tag, unless it overstates the arrears.
                got.retain(|(severity, at, _)| {
                    *at >= flag.observed_at || *severity > flag.severity
                });
            }
        }
        for (number, (got, expected)) in loans
            .into_iter()
            .filter(|(_, (got, expected))| got != expected)
        {
            let is_other = self.op.loan().is_some_and(|loan| loan.number() != number);
            let property = if is_other {
                Property::LoansAreIndependent
            } else {
                self.property()
            };
            let what =
                format!("(severity, observed, disputed) of {person:?}'s {number} at {lender:?}");
            self.fail(
                property,
                Check::Flags,
                format!("{what}: got {got:?}, expected {expected:?}"),
            );
        }
        Ok(())
    }

    /// A reported loan is flagged under each further document that it names, and nothing else is.
    async fn check_document(
        &self,
        lender: Lender,
        person: Person,
        document: Identifier,
        is_named: fn(&Account) -> bool,
    ) -> tonic::Result<()> {
        let subject = Some(document.subject());
        let request = v1::GetFlagsRequest {
            subject,
            ..Default::default()
        };
        let mut flags = self
            .platform(lender)
            .get_flags(request)
            .await?
            .into_inner()
            .flags;
        flags.retain(|it| {
            it.points > 0 && it.reason() == v1::Reason::Overdue && !counts_as_arrears(it)
        });
        let got: BTreeSet<_> = flags.into_iter().map(|it| it.case_ref).collect();
        let own = || {
            self.model
                .flags(person)
                .map(|it| it.0)
                .filter(|loan| loan.0 == lender)
        };
        let most: BTreeSet<_> = own().map(Loan::number).collect();
        // A document that is new to a disputed loan waits, and so does one that only other calls have flagged.
        let is_due = |loan: &Loan| {
            let account = self.model.account(*loan);
            let is_reported = account
                .stored()
                .is_some_and(|it| account.flag_of(it) == account.flag);
            is_reported && is_named(&account) && !account.was_disputed
        };
        let least: BTreeSet<_> = own().filter(is_due).map(Loan::number).collect();
        let what = format!("whether {got:?} is between {least:?} and {most:?} under {document:?}");
        self.compare(
            Check::Documents,
            what,
            &(least.is_subset(&got) && got.is_subset(&most)),
            &true,
        );
        Ok(())
    }

    async fn check_loans(&self, lender: Lender) -> tonic::Result<()> {
        let own = self
            .model
            .accounts
            .iter()
            .filter(|(loan, _)| loan.0 == lender);
        let request = v1::GetLoansRequest {
            loans: own.clone().map(|(loan, _)| loan.number()).collect(),
        };
        let response = LoansClient::new(self.channel(lender))
            .get_loans(request)
            .await?;
        // Only the counter knows what other calls and disputes have done to a loan's entry.
        let known = |running| (self.model.sharing != Sharing::CounterDown).then_some(running);
        let got = response.get_ref().loans.iter();
        let got = got.map(|it| {
            (
                it.loan.clone(),
                (it.status(), it.days_overdue),
                time(it.as_of),
                known(it.running),
            )
        });
        let expected = own.filter_map(|(loan, account)| {
            let backfilled = account.backfilled.iter().max_by_key(|it| it.as_of);
            let report = account.stored().or(backfilled.copied())?;
            Some((
                loan.number(),
                status_fields(report.status),
                report.as_of,
                known(account.running.is_some()),
            ))
        });
        let what = format!("(loan, status, as of, running) at {lender:?}");
        self.compare::<Vec<_>>(Check::Loans, what, &got.collect(), &expected.collect());

        if let Some(loan) = self.op.loan().filter(|it| it.0 == lender)
            && let Some(stored) = response
                .get_ref()
                .loans
                .iter()
                .find(|it| it.loan == loan.number())
        {
            self.check_standing(loan, stored).await?;
        }
        Ok(())
    }

    pub(super) async fn own_disputes(&self, lender: Lender) -> tonic::Result<Vec<v1::OpenDispute>> {
        let request = v1::ListDisputesRequest {
            own_only: true,
            ..Default::default()
        };
        let mut client = ReviewClient::new(self.channel(lender));
        Ok(client.list_disputes(request).await?.into_inner().disputes)
    }

    async fn check_disputes(&self, lender: Lender) -> tonic::Result<()> {
        let listed = self.own_disputes(lender).await?.into_iter();
        let mut got: Vec<_> = listed.map(|it| (time(it.deadline), it.case_ref)).collect();
        // Disputes with the same deadline are listed in any order.
        got.chunk_by_mut(|one, other| one.0 == other.0)
            .for_each(<[_]>::sort);
        let open = self
            .model
            .open_disputes(lender)
            .filter(|(loan, ..)| loan.0 == lender);
        let mut expected: Vec<_> = open
            .map(|(loan, _, deadline)| (deadline, loan.number()))
            .collect();
        expected.sort();
        let what = format!("(deadline, loan) at {lender:?}");
        if !self.model.split.is_empty() {
            // A loan with a flag on two tags has a dispute on each.
            got.dedup();
        }
        self.compare(Check::Disputes, what, &got, &expected);
        Ok(())
    }
}
