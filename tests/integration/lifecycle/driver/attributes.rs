//! Checks scorecard attributes and the policy preview against the model.

use std::collections::BTreeSet;

use interlock_wire::v1::governance_client::GovernanceClient;
use interlock_wire::v1::{self, Measure, Severity};

use super::Driver;
use crate::lifecycle::cast::{Lender, PEOPLE, Person};
use crate::lifecycle::model::policy;
use crate::lifecycle::violation::Check;

impl Driver<'_> {
    /// `loans` is `None` where activity must be marked as unknown.
    pub(super) fn check_attributes(
        &self,
        lender: Lender,
        person: Person,
        got: Option<&v1::Attributes>,
        loans: Option<usize>,
    ) {
        let got = got.expect("everyone has an identity document");
        let what = |name: &str| format!("{name} of {person:?} at {lender:?}");
        let now = (
            got.running_loans as usize,
            got.activity_unknown,
            got.victim_marker,
        );
        let expected = (
            loans.unwrap_or(0),
            loans.is_none(),
            self.model.is_protected(person),
        );
        self.compare(
            Check::Attributes,
            what("(loans, unknown, victim marker)"),
            &now,
            &expected,
        );

        let flags = || {
            self.model
                .flags(person)
                .filter(|(loan, _)| !self.model.is_disputed(*loan))
        };
        let lenders: BTreeSet<Lender> = flags().map(|(loan, _)| loan.0).collect();
        let worst = flags()
            .map(|(_, flag)| flag.severity)
            .max()
            .unwrap_or(Severity::Unspecified);
        let arrears = (got.overdue_lenders as usize, got.worst_severity());
        // A rotation under rules 2 can leave a replaced flag on the old tag.
        if !self.model.split.contains(&person) {
            let expected = (lenders.len(), worst);
            self.compare(
                Check::Attributes,
                what("(lenders, severity)"),
                &arrears,
                &expected,
            );
        }
        let longest = got.overdue.last().expect("there are windows");
        let has_present = longest.lenders >= got.overdue_lenders;
        self.compare(
            Check::Attributes,
            what("the present in the history"),
            &has_present,
            &true,
        );
        if !self.model.split.contains(&person) {
            self.check_past(&what("the history"), person, got);
        }
    }

    fn check_past(&self, what: &str, person: Person, got: &v1::Attributes) {
        let at = self.model.now + 2 * policy::NOTICE_DELAY;
        let windows = got.overdue.iter().map(|it| {
            let got = (
                it.lenders as usize,
                it.overdue_months as usize,
                it.worst_severity(),
            );
            (got, self.model.window(person, it.months.into(), at))
        });
        let (windows, expected): (Vec<_>, Vec<_>) = windows.unzip();
        self.compare(
            Check::PastAttributes,
            format!("(days since, [(lenders, months, severity)]) in {what}"),
            &(got.days_since_overdue.map(i64::from), windows),
            &(self.model.days_since_overdue(person, at), expected),
        );
        let repaid = self.model.repaid_lenders(&self.before, person);
        self.compare(
            Check::PastAttributes,
            format!(
                "whether {:?} repaid lenders are {repaid:?} in {what}",
                got.repaid_lenders
            ),
            &got.repaid_lenders
                .is_some_and(|it| repaid.contains(&(it as usize))),
            &true,
        );
        for it in &got.overdue {
            self.compare(
                Check::PastAttributes,
                format!("the calendar months out of {} in {what}", it.months),
                &it.calendar_months.map(|months| months as usize),
                &Some(self.model.calendar_months(person, it.months.into(), at)),
            );
        }
    }

    /// Proposing the policy in force moves nobody, and misses nobody who is restricted.
    pub(super) async fn check_policy_preview(&self, lender: Lender) -> tonic::Result<()> {
        let policy = self.model.policy_text(self.model.thresholds);
        let mut client = GovernanceClient::new(self.channel(lender));
        let mut stream = client
            .preview_policy(v1::PreviewPolicyRequest { policy })
            .await?
            .into_inner();
        let mut moves = Vec::new();
        while let Some(part) = stream.message().await? {
            moves.extend(part.borrowers.iter().map(|it| (it.from(), it.to())));
        }
        let moved: Vec<_> = moves.iter().filter(|(from, to)| from != to).collect();
        self.compare(Check::PolicyPreview, "the moves", &moved, &Vec::new());
        let most = moves.iter().map(|it| it.0).max().unwrap_or(Measure::None);
        let least = PEOPLE
            .map(|it| *self.model.decided(it).start())
            .into_iter()
            .max();
        let what = format!("whether {most:?} is at least {least:?}");
        self.compare(Check::PolicyPreview, what, &(Some(most) >= least), &true);
        Ok(())
    }
}
