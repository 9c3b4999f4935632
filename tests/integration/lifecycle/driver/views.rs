//! Checks the look-up against the model, and the other views of a person against the look-up.

use interlock_wire::v1::{self, Measure};

use super::Driver;
use crate::lifecycle::cast::{Lender, PEOPLE, Person};
use crate::lifecycle::history::Op;
use crate::lifecycle::violation::{Check, Property};

impl Driver<'_> {
    /// One decision for each of `PEOPLE`.
    pub(super) async fn look_up(
        &self,
        lender: Lender,
    ) -> tonic::Result<Vec<v1::ApplicantDecision>> {
        let applicants = PEOPLE.map(|person| self.applicant(lender, person)).into();
        let request = v1::LookupRequest { applicants, partial: true, ..Default::default() };
        Ok(self.platform(lender).lookup(request).await?.into_inner().applicants)
    }

    pub(super) async fn check_views(&mut self, lender: Lender) -> tonic::Result<()> {
        for (person, decision) in PEOPLE.into_iter().zip(self.look_up(lender).await?) {
            let is_unchanged = self.check_lookup(lender, person, &decision);
            let is_bystander = self
                .op
                .loan()
                .is_some_and(|loan| loan.1 != person && self.model.borrower(loan) != person);
            // c1959f6 takes one identifier, which cannot name a person who is not a customer.
            let cannot_be_named = self.cluster.target.is_released
                && !self.is_customer(lender, person)
                && self.model.phone_flagged.is_some();
            if !(cannot_be_named || (is_bystander && is_unchanged)) {
                self.check_explanation(lender, person).await?;
                self.check_notice(lender, person).await?;
            }
            if self.op.is_maintenance() {
                self.check_new_watch(lender, person).await?;
            }
        }
        Ok(())
    }

    /// Returns whether the measure is the same as before the operation.
    fn check_lookup(
        &mut self,
        lender: Lender,
        person: Person,
        decision: &v1::ApplicantDecision,
    ) -> bool {
        let who = format!("{person:?} at {lender:?}");
        let (got, expected) = (decision.apply(), self.model.applied(lender, person));
        if !expected.contains(&got) {
            let repaid = got > *expected.end() && self.model.has_repaid(person);
            let property = if repaid { Property::RepaidIsUnrestricted } else { self.property() };
            self.fail(
                property,
                Check::Lookup,
                format!("{who}: got {got:?}, expected {expected:?}"),
            );
        }
        // This also holds where the model allows a range.
        let before = self.applied.insert((lender, person), got).unwrap_or_default();
        if self.op.is_maintenance() || matches!(self.op, Op::Retry(..) | Op::Respell(..)) {
            self.compare(Check::Lookup, &who, &got, &before);
        }
        got == before
    }

    async fn check_explanation(&self, lender: Lender, person: Person) -> tonic::Result<()> {
        let who = format!("{person:?} at {lender:?}");
        let subject = Some(self.document(lender, person).subject());
        let request = v1::ExplainRequest { subject, ..Default::default() };
        let explanation = self.platform(lender).explain(request).await?.into_inner();
        let measure = explanation.decision.unwrap_or_default().apply();
        self.compare(Check::Explanation, &who, &measure, &self.applied[&(lender, person)]);
        self.check_counts(&who, person, explanation.counts);

        let flags = explanation.flags.iter().filter(|flag| counts_as_arrears(flag));
        let mut got: Vec<_> = flags.map(|flag| (flag.issuer.as_str(), flag.severity())).collect();
        let mut expected: Vec<_> =
            self.model.flags(person).map(|(loan, flag)| (loan.0.name(), flag.severity)).collect();
        got.sort_unstable();
        expected.sort_unstable();
        self.compare(Check::Explanation, format!("the flags of {who}"), &got, &expected);
        Ok(())
    }

    pub(super) fn check_counts(
        &self,
        what: &str,
        person: Person,
        counts: Option<v1::ActivityCounts>,
    ) {
        let got = counts.map_or((0, 0), |it| (it.lenders as usize, it.loans as usize));
        self.compare(
            Check::Counts,
            format!("(lenders, loans) of {what}"),
            &got,
            &self.model.counts(person),
        );
    }

    async fn check_notice(&mut self, lender: Lender, person: Person) -> tonic::Result<()> {
        let (who, applied) = (format!("{person:?} at {lender:?}"), self.applied[&(lender, person)]);
        let subject = Some(self.document(lender, person).subject());
        let request =
            v1::GetNoticeRequest { subject, language: "en".to_owned(), ..Default::default() };
        let v1::GetNoticeResponse { text, borrower, .. } =
            self.platform(lender).get_notice(request).await?.into_inner();
        let notice = borrower.unwrap_or_default();
        self.compare(Check::Notice, &who, &notice.measure(), &applied);
        let is_free = text.lines().next().is_some_and(|line| line.contains("no restriction"));
        self.compare(
            Check::Notice,
            format!("{who} is told \"no restriction\""),
            &is_free,
            &(applied == Measure::None),
        );

        // While days pass, a measure may end and return unobserved.
        if let Some(before) = self.notices.insert((lender, person), notice.clone())
            && before.measure == notice.measure
            && notice.measure() != Measure::None
            && !matches!(self.op, Op::WaitDays(_))
        {
            let [got, expected] =
                [notice, before].map(|it| it.since.map(|since| since.to_string()));
            self.compare(
                Check::NoticeDates,
                format!("the start of the measure of {who}"),
                &got,
                &expected,
            );
        }
        Ok(())
    }

    pub(super) fn check_proof(&self, lender: Lender, person: Person) -> tonic::Result<()> {
        let (option, file) = (self.option(lender, person), format!("{}.proof", self.model.now));
        self.cluster
            .cli(lender, &format!("decision export {option} --names-lenders --out {file}"))?;
        let verdict =
            self.cluster.cli(lender, &format!("decision verify {file} --charter charter.toml"))?;
        let got = verdict["effective"]
            .as_str()
            .and_then(|it| Measure::from_str_name(&format!("MEASURE_{it}")));
        self.check_decided(Check::Proof, lender, person, got.expect("the verdict has a measure"));
        Ok(())
    }

    /// Checks a view of the consortium's measure. A customer's document also stands for the phone.
    pub(super) fn check_decided(&self, check: Check, lender: Lender, person: Person, got: Measure) {
        let mut expected = self.model.decided(person);
        if self.is_customer(lender, person) && self.model.phone_flagged.is_some() {
            expected =
                Measure::Review.max(*expected.start())..=Measure::Review.max(*expected.end());
        }
        if !expected.contains(&got) {
            let detail = format!("{person:?} at {lender:?}: got {got:?}, expected {expected:?}");
            self.fail(Property::AllViewsAgree, check, detail);
        }
    }

    /// A node that lacks the first pepper must say so.
    pub(super) async fn check_missing_pepper(&self, lender: Lender) -> tonic::Result<()> {
        for (person, decision) in PEOPLE.into_iter().zip(self.look_up(lender).await?) {
            if decision.complete {
                let what = format!("a look-up of {person:?} that claims to be complete");
                self.compare(
                    Check::MissingPepper,
                    what,
                    &decision.apply(),
                    &self.applied[&(lender, person)],
                );
            }
        }
        Ok(())
    }
}

pub(super) fn counts_as_arrears(flag: &v1::FlagAccount) -> bool {
    flag.reason() == v1::Reason::Overdue && flag.points > 0
}
