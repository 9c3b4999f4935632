//! Checks the look-up against the model, and the other views of a person against the look-up.

use interlock_wire::v1::{self, Measure};

use super::Driver;
use crate::lifecycle::cast::{Lender, PEOPLE, Person};
use crate::lifecycle::history::Op;
use crate::lifecycle::model::Relationship;
use crate::lifecycle::violation::{Check, Property};
use crate::support::calls::lookup_request;
use crate::support::commands::CONSENT;

impl Driver<'_> {
    /// One decision for each of `PEOPLE`.
    pub(super) async fn look_up(
        &self,
        lender: Lender,
    ) -> tonic::Result<Vec<v1::ApplicantDecision>> {
        let full = self
            .platform(lender)
            .lookup(self.lookup_request(lender))
            .await?
            .into_inner();
        if lender == Lender::Acme || self.op.is_maintenance() {
            self.check_brief(lender, &full.applicants).await?;
        }
        self.check_short_path(lender, &full.applicants).await?;
        Ok(full.applicants)
    }

    pub(super) fn lookup_request(&self, lender: Lender) -> v1::LookupRequest {
        let applicants = PEOPLE.map(|person| self.applicant(lender, person)).into();
        v1::LookupRequest {
            applicants,
            partial: true,
            attributes: true,
            allow_unknown_activity: self.model.uses_counter(),
            ..lookup_request()
        }
    }

    /// A look-up with attributes reads the store. One without may be answered from the filter of tags.
    /// Bolt asks over a stream.
    async fn check_short_path(
        &self,
        lender: Lender,
        full: &[v1::ApplicantDecision],
    ) -> tonic::Result<()> {
        let (mut platform, request) = (self.platform(lender), self.lookup_request(lender));
        let short = v1::LookupRequest {
            attributes: false,
            ..request.clone()
        };
        let short = if lender == Lender::Bolt {
            let question = v1::StreamLookupRequest {
                id: 1,
                lookup: Some(short),
            };
            let mut answers = platform
                .stream_lookup(tokio_stream::once(question))
                .await?
                .into_inner();
            answers
                .message()
                .await?
                .and_then(|it| it.answer)
                .unwrap_or_default()
                .applicants
        } else {
            platform.lookup(short).await?.into_inner().applicants
        };
        let without_attributes = |answers: &[v1::ApplicantDecision]| -> Vec<_> {
            answers
                .iter()
                .map(|it| v1::ApplicantDecision {
                    attributes: None,
                    ..it.clone()
                })
                .collect()
        };
        let mut expected = without_attributes(full);
        if short != expected {
            // A record that a node writes by itself may have arrived in between.
            expected = without_attributes(&platform.lookup(request).await?.get_ref().applicants);
        }
        self.compare(
            Check::ShortPath,
            format!("a look-up without attributes at {lender:?}"),
            &short,
            &expected,
        );
        Ok(())
    }

    /// A brief answer is the full one without the parts that it is documented to omit.
    async fn check_brief(
        &self,
        lender: Lender,
        full: &[v1::ApplicantDecision],
    ) -> tonic::Result<()> {
        let (mut platform, request) = (self.platform(lender), self.lookup_request(lender));
        let brief = v1::LookupRequest {
            brief: true,
            ..request.clone()
        };
        let brief = platform.lookup(brief).await?.into_inner();
        let mut expected = abridged(full.to_vec());
        if brief.applicants != expected {
            // A record that a node writes by itself may have arrived in between.
            expected = abridged(platform.lookup(request).await?.into_inner().applicants);
        }
        let what = format!("a brief look-up at {lender:?}");
        self.compare(Check::BriefLookup, &what, &brief.applicants, &expected);
        let freshness = brief.freshness.unwrap_or_default();
        let got = (
            brief.cursor.as_str(),
            freshness.as_of,
            freshness.readiness.is_some(),
        );
        let what = format!("(cursor, time, has readiness) of {what}");
        self.compare(Check::BriefLookup, what, &got, &("", None, true));
        Ok(())
    }

    pub(super) async fn check_views(&mut self, lender: Lender) -> tonic::Result<()> {
        for (person, decision) in PEOPLE.into_iter().zip(self.look_up(lender).await?) {
            let is_unchanged = self.check_lookup(lender, person, &decision);
            self.check_attributes(lender, person, decision.attributes.as_ref(), None);
            let is_bystander = self
                .op
                .loan()
                .is_some_and(|loan| loan.1 != person && self.model.borrower(loan) != person);
            // To save time, Acme stands for all lenders that have nothing of their own on the person.
            let is_redundant = lender != Lender::Acme
                && self.model.between(lender, person) == Relationship::default();
            if is_redundant {
                self.notices.remove(&(lender, person));
            } else if !(is_bystander && is_unchanged) {
                self.check_explanation(lender, person).await?;
                self.check_notice(lender, person).await?;
            }
            if !is_redundant || self.op.is_maintenance() {
                self.check_counted(lender, person).await?;
            }
            self.check_drawdowns(lender, person).await?;
            // Only a customer's document stands for the phone too.
            let document_suffices =
                self.is_customer(lender, person) || self.model.phone_flagged.is_none();
            if self.op.is_maintenance() && document_suffices {
                self.check_new_watch(lender, person).await?;
            }
        }
        if lender == Lender::Acme && self.op.is_maintenance() {
            self.check_policy_preview(lender).await?;
        }
        Ok(())
    }

    /// Returns whether the measure is the same as before the operation.
    pub(super) fn check_lookup(
        &mut self,
        lender: Lender,
        person: Person,
        decision: &v1::ApplicantDecision,
    ) -> bool {
        let who = format!("{person:?} at {lender:?}");
        let (got, expected) = (decision.apply(), self.model.applied(lender, person));
        if !expected.contains(&got) {
            let repaid = got > *expected.end() && self.model.has_repaid(person);
            let property = if repaid {
                Property::RepaidIsUnrestricted
            } else {
                self.property()
            };
            self.fail(
                property,
                Check::Lookup,
                format!("{who}: got {got:?}, expected {expected:?}"),
            );
        }
        let what = format!("verify_identity of {who}");
        self.compare(
            Check::Lookup,
            what,
            &decision.verify_identity,
            &self.model.is_protected(person),
        );
        // This also holds where the model allows a range.
        let before = self
            .applied
            .insert((lender, person), got)
            .unwrap_or_default();
        if self.op.is_maintenance() || matches!(self.op, Op::Retry(..) | Op::Respell(..)) {
            self.compare(Check::Lookup, &who, &got, &before);
        }
        got == before
    }

    async fn check_explanation(&self, lender: Lender, person: Person) -> tonic::Result<()> {
        let who = format!("{person:?} at {lender:?}");
        let (subject, borrower) = self.subject_or_borrower(lender, person);
        let request = v1::ExplainRequest {
            subject,
            borrower,
            ..Default::default()
        };
        let explanation = self.platform(lender).explain(request).await?.into_inner();
        let measure = explanation.decision.unwrap_or_default().apply();
        self.compare(
            Check::Explanation,
            &who,
            &measure,
            &self.applied[&(lender, person)],
        );
        let got = (explanation.counts, explanation.activities.len());
        let what = format!("(counts, rules) of {who}");
        self.compare(Check::Privacy, what, &got, &(None, 0));

        let flags = explanation
            .flags
            .iter()
            .filter(|flag| counts_as_arrears(flag));
        let mut got: Vec<_> = flags
            .map(|flag| (flag.issuer.as_str(), flag.severity()))
            .collect();
        let mut expected: Vec<_> = self
            .model
            .flags(person)
            .map(|(loan, flag)| (loan.0.name(), flag.severity))
            .collect();
        got.sort_unstable();
        expected.sort_unstable();
        if self.model.split.contains(&person) {
            // The flags on the old tag are listed too.
            got = expected
                .iter()
                .copied()
                .filter(|flag| got.contains(flag))
                .collect();
        }
        self.compare(
            Check::Explanation,
            format!("the flags of {who}"),
            &got,
            &expected,
        );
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

    pub(super) fn check_proof(&self, lender: Lender, person: Person) -> tonic::Result<()> {
        let (options, file) = (
            self.options(lender, person),
            format!("{}.proof", self.model.now),
        );
        self.cluster.cli(
            lender,
            &format!("proof export {options} --names-lenders {CONSENT} --out {file}"),
        )?;
        let verdict = self.cluster.cli(
            lender,
            &format!("proof verify {file} --charter charter.toml"),
        )?;
        let got = verdict["effective"]
            .as_str()
            .and_then(|it| Measure::from_str_name(&format!("MEASURE_{it}")));
        let got = got.expect("the verdict has a measure");
        // A proof shows the consortium's measure, without this lender's adjustments.
        let mut expected = self.model.decided(person);
        if self.is_customer(lender, person) && self.model.phone_flagged.is_some() {
            expected =
                Measure::Review.max(*expected.start())..=Measure::Review.max(*expected.end());
        }
        if !expected.contains(&got) {
            let detail = format!("{person:?} at {lender:?}: got {got:?}, expected {expected:?}");
            self.fail(Property::AllViewsAgree, Check::Proof, detail);
        }
        Ok(())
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
        let missing = self.cluster.status(lender).await?.missing_old_peppers;
        self.compare(
            Check::MissingPepper,
            "the epochs in the status",
            &missing,
            &vec![1],
        );
        Ok(())
    }
}

fn abridged(mut applicants: Vec<v1::ApplicantDecision>) -> Vec<v1::ApplicantDecision> {
    for decision in applicants.iter_mut().flat_map(|it| &mut it.identifiers) {
        (decision.consortium, decision.own) = (None, None);
    }
    applicants
}

/// Leaves out the copies under a person's other documents, which `check_document` covers.
pub(super) fn counts_as_arrears(flag: &v1::FlagAccount) -> bool {
    flag.reason() == v1::Reason::Overdue
        && flag.points > 0
        && flag.id_type() == v1::IdType::IdNumber
}
