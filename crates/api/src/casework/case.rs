//! Finding a person, and reading their case.

use std::collections::{BTreeMap, BTreeSet};
use std::iter::once;

use interlock_engine::ledger::{Column, Ledger as _, Result, number_key};
use interlock_engine::local::{ManualAction, Profile, TagRows};
use interlock_engine::replica::WriteWarning;
use interlock_i18n::Language;
use interlock_node::access::Caller;
use interlock_record::{Cure, CureKind, Statement, SubjectTag, Time};
use interlock_wire::v1::Role;
use interlock_wire::{Violations, v1};
use tonic::Status;
use zeroize::Zeroizing;

use super::View;
use super::follower::Progress;
use crate::activities::CountedPerson;
use crate::approvals::{PendingReviews, approvals_of};
use crate::borrower::{Borrower, Names, PersonEvidence, Usage, name_borrower};
use crate::platform::remove_reporters;
use crate::queries::disputable::disputable_flags;
use crate::reports::Search;
use crate::requests::invalid;
use crate::responses::tag_identifier;
use crate::review::audit_entry;
use crate::{CaseworkService, read_store};

/// The most entries in each list of a case.
const MAX_LISTED: usize = 500;
/// The most customers that are listed for a phone, card or device.
const MAX_SHARING: usize = 16;
/// The audit entries that end a request without its approval.
const UNAPPROVED: [&str; 3] = ["APPROVAL_REJECTED", "APPROVAL_EXPIRED", "APPROVAL_DROPPED"];

impl CaseworkService {
    /// `reference` is whatever staff typed, so it may be an identifier.
    pub(super) async fn find_reference(
        &self,
        reference: Zeroizing<String>,
    ) -> Result<v1::FindBorrowerResponse, Status> {
        if reference.is_empty() {
            return Err(invalid("reference", "required, but not given"));
        }
        let entries = self.counted_records(&reference).await;
        read_store(self, move |this| {
            Ok(v1::FindBorrowerResponse {
                customer: this.customer(&reference)?.map(|_| by_customer(&reference)),
                loan: this.borrower_of_loan(&reference)?,
                records: this.records_with(&reference, entries)?,
            })
        })
        .await
    }

    pub(super) fn borrower_of_loan(&self, number: &str) -> Result<Option<v1::Borrower>> {
        let Some(loan) = self.stored_loan(number)? else {
            return Ok(None);
        };
        let identifiers = loan.identifiers();
        let profile = Profile::read(&self.store, &identifiers, None, self.epoch())?;
        Ok(name_borrower(&identifiers, &profile))
    }

    pub(super) async fn case(
        &self,
        mut request: v1::GetCaseRequest,
    ) -> Result<v1::GetCaseResponse, Status> {
        let caller = Caller::require()?;
        let resolver = self
            .resolver(Names::of(None, request.borrower.as_ref()))
            .await?;
        let mut violations = Violations::default();
        let borrower = resolver.borrower(
            "borrower",
            request.borrower.as_mut(),
            Usage::Read,
            &mut violations,
        );
        let language = Some(&request.notice_language).filter(|code| !code.is_empty());
        let language = language.map(|code| code.parse::<Language>()).transpose();
        let language = violations.check("notice_language", language);
        let (borrower, language) = violations.finish(borrower.zip(language))?;

        let texts = (request.purpose, request.consent);
        resolver.check_lookup_texts(&texts, self.lookup_log.required())?;
        let tags: Vec<SubjectTag> = borrower.tags().collect();
        self.sandbox.disturb(&tags).await?;
        let view = View::new(&caller, &texts, &borrower);
        let logged =
            self.lookup_log
                .begin(&caller, texts, once(Some(borrower.preferred().current)))?;

        let (at, freshness) = self.freshness();
        let may_review = caller.has_any(&[Role::Review]);
        let counted = self.counted_person(&borrower).await;
        let read = read_store(self, move |this| {
            let (mut case, search) =
                this.read_case(&borrower, request.loan, &counted, &caller, at)?;
            case.notice = language
                .map(|it| this.notice(&borrower, (&counted, None), at, it))
                .transpose()?;

            // A look-up alone tells how many applications and loans there are, but not which.
            if !caller.has_any(&[Role::Review, Role::Flag]) {
                case.loans.clear();
            }
            if !caller.has_any(&[Role::Review, Role::Apply]) {
                case.activities.clear();
                for dispute in case.disputes.iter_mut().filter(|it| it.activities > 0) {
                    dispute.case_ref.clear();
                }
            }
            if !caller.has_any(&[Role::Flag, Role::Dispute]) {
                case.preferred_identifier = None;
            }
            if !caller.has_any(&[Role::Dispute]) {
                case.disputable_activities.clear();
                case.disputable_flags.clear();
            }
            Ok((case, search))
        });
        let (mut case, search) = read.await?;

        case.unapproved_requests = self.unapproved_requests(&search.tags, at).await?;
        if may_review {
            case = self.with_review_part(case, search, at).await?;
        }

        if let Some(explanation) = &mut case.explanation {
            explanation.freshness = Some(freshness);
            let result = explanation.decision.as_ref().and_then(|it| it.result);
            self.summaries
                .views
                .log(logged, view, result.unwrap_or_default(), at);
        }
        Ok(case)
    }

    /// The part of a case that needs no search of the audit log. Blocks.
    fn read_case(
        &self,
        borrower: &Borrower,
        loan: String,
        counted: &CountedPerson,
        caller: &Caller,
        at: Time,
    ) -> Result<(v1::GetCaseResponse, Search)> {
        // Read first: an action that is committed meanwhile must count as unseen.
        let audit_head = self.audit_head()?.number;
        let mut explanation = self.explanation(borrower, at, (None, MAX_LISTED))?;
        counted.explain(&mut explanation, None);
        explanation.borrower.iter_mut().for_each(remove_reporters);

        let profile = self.profile(borrower)?;
        let person = self.decide(borrower, &profile, at);
        if let Some(decision) = &mut explanation.decision {
            decision.attributes = self.attributes(&self.store, &profile, at)?.map(Box::new);
            let references = profile.customers.keys();
            decision.customers = references
                .map(|it| v1::CustomerDecision {
                    result: decision.result,
                    ..person.of_customer(it, &self.required_peppers())
                })
                .collect();
            // A phone, card or device can look unrestricted while its customer is locked, so list its customers.
            if decision.customers.is_empty() {
                decision.customers = self.customers_sharing(&profile, at)?;
            }
        }

        let evidence = self.evidence(&profile)?;
        let (found, mut search) = self.person_history(&profile, &person, &evidence, counted)?;
        search.add_loan_number(loan);
        let flags = evidence.values().flat_map(|known| &known.evidence.flags);
        let issuers: BTreeSet<_> = flags.map(|flag| flag.position.member).collect();
        let mut case = v1::GetCaseResponse {
            explanation: Some(explanation),
            flags: found.flags,
            disputes: found.disputes,
            follow_ups: found.follow_ups,
            activities: found.activities,
            // One more than is listed, so that `keep_latest` can report the truncation.
            loans: search.numbered_loans(self, MAX_LISTED + 1)?,
            audit_head,
            preferred_identifier: preferred_identifier(borrower, &evidence),
            notice_required: self.needs_notice,
            identity_check_helps: self.identity_check_helps(&profile, at)?,
            issuers: issuers
                .into_iter()
                .map(|it| (it.to_string(), self.reporter(it)))
                .collect(),
            disputable_activities: self.disputable_counts(&evidence, at),
            disputable_flags: disputable_flags(self, &profile, &evidence, at),
            approvals: approvals_of(self, borrower, &evidence, caller)?,
            overdue_days: self.charters.now().policy_at(at).overdue_days.to_vec(),
            ..Default::default()
        };

        // `|` instead of `||`, because every list must be sorted and cut.
        case.truncated = keep_counting_and_latest(&mut case.flags)
            | keep_latest(&mut case.disputes, |it| it.since)
            | keep_latest(&mut case.follow_ups, |it| it.at)
            | keep_latest(&mut case.activities, |it| it.observed_at)
            | keep_latest(&mut case.loans, |it| it.reported_at);
        Ok((case, search))
    }

    fn identity_check_helps(&self, profile: &Profile, at: Time) -> Result<bool> {
        use WriteWarning::{NoCureRule, NothingMatched};
        let Some(preferred) = profile.identifiers.first() else {
            return Ok(false);
        };
        let cure = Statement::Cure(Cure {
            subject: preferred.current,
            kind: CureKind::IdentityVerified,
            case_ref: None,
        });
        let charters = self.charters.now();
        let reader = self.evidence_reader(&charters);
        let warning = reader.warning(&cure, &profile.identifiers, at)?;
        Ok(!matches!(warning, Some(NoCureRule | NothingMatched(_))))
    }

    fn disputable_counts(
        &self,
        evidence: &PersonEvidence,
        at: Time,
    ) -> Vec<v1::DisputableActivity> {
        let mut counts = BTreeMap::new();
        for (_, activity) in evidence
            .values()
            .flat_map(|it| self.disputable_activities(it, at))
        {
            let kind = v1::ActivityKind::from(activity.kind).into();
            let count = counts.entry(kind).or_insert(v1::DisputableActivity {
                kind,
                own: 0,
                others: 0,
            });
            if activity.position.member == self.me {
                count.own += 1;
            } else {
                count.others += 1;
            }
        }
        counts.into_values().collect()
    }

    /// The customers registered with identifiers that do not identify a person, each decided on all of their own.
    fn customers_sharing(&self, profile: &Profile, at: Time) -> Result<Vec<v1::CustomerDecision>> {
        let references: BTreeSet<_> = profile.tags.iter().flat_map(TagRows::references).collect();
        let decide = |reference: &String| {
            let borrower = Borrower::of_customer(reference);
            let profile = self.profile(&borrower)?;
            let person = self.decide(&borrower, &profile, at);
            Ok(v1::CustomerDecision {
                result: self.result_of(&person)?.result,
                ..person.of_customer(reference, &self.required_peppers())
            })
        };
        references
            .into_iter()
            .take(MAX_SHARING)
            .map(decide)
            .collect()
    }

    /// How the caller's recent requests about a person ended, unless they were approved.
    async fn unapproved_requests(
        &self,
        tags: &BTreeSet<SubjectTag>,
        at: Time,
    ) -> Result<Vec<v1::AuditEntry>, Status> {
        let caller = Caller::require()?;
        let (index, _) = self.summaries.audit.read(self).await?;
        let numbers = index.decisions.of(&caller, at);
        drop(index);
        let tags = tags.clone();
        read_store(self, move |this| {
            let mut found = Vec::new();
            for number in numbers {
                let entry = this.audit_entry(number)?;
                if UNAPPROVED.contains(&entry.act.as_str())
                    && SubjectTag::from_slice(&entry.subject).is_some_and(|it| tags.contains(&it))
                {
                    found.push(entry);
                }
            }
            Ok(found)
        })
        .await
    }

    /// Adds the audit entries and the queued measures.
    async fn with_review_part(
        &self,
        mut case: v1::GetCaseResponse,
        search: Search,
        at: Time,
    ) -> Result<v1::GetCaseResponse, Status> {
        let (index, progress) = self.summaries.audit.read(self).await?;
        let mut numbers: BTreeSet<u64> = index
            .candidates(&search.tags)
            .take(MAX_LISTED + 1)
            .collect();
        case.truncated |= index.is_truncated || progress == Progress::Behind;
        drop(index);

        numbers.extend(search.actions.keys());
        read_store(self, move |this| {
            for key in numbers.into_iter().map(number_key) {
                let entry = this
                    .store
                    .get(Column::Audit, &key)?
                    .map(|it| audit_entry(&key, &it));
                case.actions
                    .extend(entry.and_then(|it| search.action(it)).map(with_terms));
            }
            case.truncated |= keep_latest(&mut case.actions, |it| it.entry.as_ref()?.at);

            for tag in &search.tags {
                let Some(item) = this.queue_item_of(*tag, at)? else {
                    continue;
                };
                let pending_answer = PendingReviews::read(&this, at)?.answer_to(&this, *tag)?;
                case.queued.push(v1::QueueItem {
                    pending_answer,
                    ..item
                });
            }
            Ok(case)
        })
        .await
    }
}

/// The identifier for a new flag. The type of a bare tag is that of the flags on it.
fn preferred_identifier(borrower: &Borrower, evidence: &PersonEvidence) -> Option<v1::Identifier> {
    let preferred = borrower.gap.is_none().then(|| borrower.preferred())?;
    let flagged_as = || {
        Some(
            evidence
                .get(&preferred.current)?
                .evidence
                .flags
                .first()?
                .id_type,
        )
    };
    let id_type = preferred.id_type.or_else(flagged_as)?;
    Some(tag_identifier(Some(id_type), preferred.current))
}

fn by_customer(reference: &str) -> v1::Borrower {
    v1::Borrower {
        customer: reference.to_owned(),
        ..Default::default()
    }
}

/// Sorts a list by time and cuts it to [`MAX_LISTED`]. Returns whether it was longer.
fn keep_latest<T>(list: &mut Vec<T>, time: fn(&T) -> Option<prost_types::Timestamp>) -> bool {
    list.sort_by_key(|item| time(item).map(|at| (at.seconds, at.nanos)));
    list.drain(..list.len().saturating_sub(MAX_LISTED)).count() > 0
}

/// As [`keep_latest`], but daily reports on one loan do not push out an older flag that still counts.
fn keep_counting_and_latest(flags: &mut Vec<v1::FlagHistory>) -> bool {
    let time = |it: &v1::FlagHistory| it.flag.as_ref()?.time.map(|at| (at.seconds, at.nanos));
    flags.sort_by_key(time);
    let mut excess = flags.len().saturating_sub(MAX_LISTED);
    let is_cut = excess > 0;
    flags.retain(|it| {
        let is_kept = excess == 0 || it.flag.as_ref().is_some_and(|it| it.points > 0);
        excess -= usize::from(!is_kept);
        is_kept
    });
    flags.drain(..excess);
    is_cut
}

/// Fills in the measure and end of a manual action from its detail, such as `at most REVIEW until
/// TIME`. Once the action has ended, only the journal has them otherwise.
fn with_terms(mut action: v1::PersonAction) -> v1::PersonAction {
    if let Some(entry) = action
        .entry
        .as_ref()
        .filter(|it| ManualAction::NAMES.contains(&&*it.act))
    {
        action.measure = entry.measure;
        action.until = entry.until;
    }
    action
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_old_flag_that_counts_outlasts_newer_ones_that_have_ended() {
        let flag = |points| v1::FlagHistory {
            flag: Some(v1::FlagAccount {
                points,
                ..Default::default()
            }),
            ..Default::default()
        };
        let mut flags = [vec![flag(80)], vec![flag(0); 730]].concat();
        assert!(keep_counting_and_latest(&mut flags));
        assert_eq!((flags.len(), &flags[0]), (MAX_LISTED, &flag(80)));
    }
}
