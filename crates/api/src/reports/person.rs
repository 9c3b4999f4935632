//! Everything on one person. Rows under the person's tags are read at once. Loans, the journal, the
//! audit log and the look-up log have no index by person, and are scanned.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::rows::{
    CheckRow, LoanCheckRow, LoanIdentifierRow, LoanRow, PackedLoanRow, StatementRow,
};
use interlock_engine::ledger::{Column, Ledger as _, LedgerError, Row, evidence_of, loan_key};
use interlock_engine::local::{IdentifierTags, Profile, TagRows};
use interlock_engine::replica::{
    JournalEntry, JournalEvent, LocalEvent, SubjectEvidence, own_case_number,
};
use interlock_node::checks::recorded_check;
use interlock_node::counter::CounterKey;
use interlock_record::{ActivityKind, IdType, MemberId, SubjectTag};
use interlock_rules::evidence::assemble;
use interlock_store::Store;
use interlock_wire::sibling::ReadLookupsRequest;
use interlock_wire::{timestamp, v1};
use prost_types::Timestamp;
use tonic::Status;

use super::history::flag_histories;
use super::losses::{affects_person, lost_period};
use super::scan::{Found, ROWS_PER_STEP, Scanner, chunked, source_after_loss};
use crate::activities::CountedPerson;
use crate::borrower::{Borrower, PersonDecision, PersonEvidence};
use crate::platform::{applied_event, local_event};
use crate::queries::journal_stream::floor;
use crate::responses::{id_type_number, measure_number, saturated};
use crate::review::audit_entry;
use crate::{ReadContext, ReportsService, SubjectScan, decode_row};

type Part = v1::ReportPersonResponse;

/// The rows under a person's tags, and what the scans need to recognise the person's other rows.
pub(super) struct PersonFile {
    found: Part,
    search: Search,
}

/// Recognises a person's loans and audit entries.
pub(crate) struct Search {
    pub tags: BTreeSet<SubjectTag>,
    /// Case numbers, by the key that a loan with that number has.
    loan_numbers: BTreeMap<Vec<u8>, String>,
    /// The numbers of the loans that run, if a counter has told.
    running: Option<Vec<String>>,
    /// The times of the checks that are already listed.
    checked_at: BTreeSet<i64>,
    /// The checks that were rebuilt from the counter. They lack their answers, which a loan may have kept.
    rebuilt_checks: Vec<CheckRow>,
    /// The measure and end of manual actions, by their audit numbers.
    pub actions: BTreeMap<u64, (i32, Option<Timestamp>)>,
}

impl PersonFile {
    /// The measure that the borrower meets, as the API numbers it.
    pub(super) fn result(&self) -> i32 {
        let decision = self
            .found
            .state
            .as_ref()
            .and_then(|state| state.decision.as_ref());
        decision.and_then(|it| it.result).unwrap_or_default()
    }
}

pub(super) async fn send(scanner: Scanner<Part>, file: PersonFile) -> Result<Part, Status> {
    let PersonFile { found, search } = file;
    scanner
        .send([Part {
            state: found.state,
            ..Part::default()
        }])
        .await?;
    scanner
        .send_list(found.flags, |part| &mut part.flags)
        .await?;
    scanner
        .send_list(found.disputes, |part| &mut part.disputes)
        .await?;
    scanner
        .send_list(found.follow_ups, |part| &mut part.follow_ups)
        .await?;
    scanner
        .send_list(found.activities, |part| &mut part.activities)
        .await?;
    scanner
        .send_list(found.checks, |part| &mut part.checks)
        .await?;

    let store = &scanner.context.store;

    let loans = SubjectScan::loans(store, ROWS_PER_STEP);
    let search = scanner.rows(loans, search, read_loans).await?;
    let rebuilt = search.rebuilt_checks.iter().map(recorded_check).collect();
    scanner.send_list(rebuilt, |part| &mut part.checks).await?;

    let end = scanner.context.journal_end() + 1;
    let search = scanner.journal(1..end, search, read_changes).await?;
    let changes_after = floor(&scanner.context).await?.complete_after.map(timestamp);
    let audit = SubjectScan::new(store, Column::Audit, ROWS_PER_STEP);
    let (search, lost_periods) = scanner
        .rows(audit, (search, Vec::new()), read_actions)
        .await?;
    let lookup_coverage = Some(send_lookups(&scanner, search.tags).await?);
    let last = Part {
        lookup_coverage,
        changes_after,
        lost_periods,
        ..Part::default()
    };
    let source = affects_person(&last).then(|| source_after_loss(&scanner.context));
    Ok(Part { source, ..last })
}

fn read_loans(context: &ReadContext, search: &mut Search, rows: &[Row]) -> Found<Part> {
    let mut loans = Vec::new();
    let mut checks = Vec::new();
    for (key, value) in rows {
        let Some(loan) = search.loan(context, key, value)? else {
            continue;
        };
        let PackedLoanRow(row) = decode_row(value)?;
        let kept = LoanCheckRow::of_loan(&context.store, key, &row)?
            .into_iter()
            .flat_map(LoanCheckRow::into_checks);
        for check in kept.filter(|it| search.checked_at.insert(it.summary.at)) {
            let mut rebuilt = search.rebuilt_checks.iter_mut();
            if let Some(rebuilt) = rebuilt.find(|it| it.summary.at == check.summary.at) {
                rebuilt.summary = check.summary;
                continue;
            }
            checks.push(v1::RecordedCheck {
                expires_at: loan.expires_at,
                ..recorded_check(&check)
            });
        }
        loans.push(loan);
    }
    let mut parts = chunked(loans, |part: &mut Part| &mut part.loans);
    parts.extend(chunked(checks, |part: &mut Part| &mut part.checks));
    Ok(parts)
}

#[allow(clippy::unnecessary_wraps, reason = "the signature is the scanner's")]
fn read_changes(_: &ReadContext, search: &mut Search, entries: &[JournalEntry]) -> Found<Part> {
    let mut changes = Vec::new();
    for entry in entries {
        let (subject, _, event) = match &entry.event {
            JournalEvent::Effective(decided) if !decided.own => {
                // The event of a watch would also name the evidence.
                let (subject, measures, mut event) =
                    applied_event(decided.subject, [decided.from, decided.to], decided.at);
                event.set_change(v1::DecisionChange::Effective);
                event.set_scope(v1::Scope::Consortium);
                (subject, measures, event)
            }
            JournalEvent::Local(local) if let Some(parts) = local_event(local) => parts,
            JournalEvent::Local(LocalEvent::Acted {
                subject,
                measure,
                until,
                audit,
                ..
            }) if search.tags.contains(subject) => {
                search
                    .actions
                    .insert(*audit, (measure_number(*measure), until.map(timestamp)));
                continue;
            }
            _ => continue,
        };

        if search.tags.contains(&subject) {
            changes.push(v1::DecisionEvent {
                number: entry.number,
                recorded_at: Some(timestamp(entry.recorded_at)),
                simulated: entry.simulated,
                ..event
            });
        }
    }
    Ok(chunked(changes, |part| &mut part.changes))
}

#[allow(clippy::unnecessary_wraps, reason = "the signature is the scanner's")]
fn read_actions(
    _: &ReadContext,
    (search, lost_periods): &mut (Search, Vec<v1::LostPeriod>),
    rows: &[Row],
) -> Found<Part> {
    let mut actions = Vec::new();
    for (key, value) in rows {
        let entry = audit_entry(key, value);
        lost_periods.extend(lost_period(&entry));
        actions.extend(search.action(entry));
    }
    Ok(chunked(actions, |part| &mut part.actions))
}

async fn send_lookups(
    scanner: &Scanner<Part>,
    tags: BTreeSet<SubjectTag>,
) -> Result<v1::LookupCoverage, Status> {
    let subjects = tags.iter().map(|tag| tag.0.to_vec()).collect();
    let request = ReadLookupsRequest {
        from: None,
        to: None,
        subjects,
        with_since: true,
    };
    let mut logs = scanner.context.merged_lookups(request).await?;
    while let Some(lookups) = logs.next().await? {
        scanner
            .send([Part {
                lookups,
                ..Part::default()
            }])
            .await?;
    }
    Ok(logs.coverage)
}

impl Search {
    /// An audit entry, if it is about the person.
    pub(crate) fn action(&self, entry: v1::AuditEntry) -> Option<v1::PersonAction> {
        let terms = self.actions.get(&entry.number);
        let subject = SubjectTag::from_slice(&entry.subject);
        let is_about = terms.is_some() || subject.is_some_and(|tag| self.tags.contains(&tag));
        is_about.then(|| v1::PersonAction {
            measure: terms.map(|(measure, _)| *measure),
            until: terms.and_then(|(_, until)| *until),
            entry: Some(entry),
        })
    }

    /// Adds a number that may be in no flag or activity.
    pub(crate) fn add_loan_number(&mut self, number: String) {
        if !number.is_empty() {
            self.loan_numbers.insert(loan_key(&number), number);
        }
    }

    /// At most `limit` of the person's loans whose numbers are known. Blocks.
    pub(crate) fn numbered_loans(
        &self,
        context: &ReadContext,
        limit: usize,
    ) -> Result<Vec<v1::Loan>, LedgerError> {
        let read = |key: &Vec<u8>| match context.store.get(Column::Retention, key)? {
            Some(value) => self.loan(context, key, &value),
            None => Ok(None),
        };
        self.loan_numbers
            .keys()
            .filter_map(|key| read(key).transpose())
            .take(limit)
            .collect()
    }

    /// The loan in a row, if it is the person's.
    fn loan(
        &self,
        context: &ReadContext,
        key: &[u8],
        value: &[u8],
    ) -> Result<Option<v1::Loan>, LedgerError> {
        let row: LoanRow = decode_row(value)?;
        let Some((subject, id_type)) = self.borrower_of(&row) else {
            return Ok(None);
        };
        let loan = match row.number.as_ref().or(self.loan_numbers.get(key)) {
            Some(number) => context.loan(number.clone())?,
            None => Some(context.loan_of_row(&row)),
        };
        let id_type = id_type_number(id_type);
        let running = |loan: &v1::Loan| {
            self.running
                .as_ref()
                .map_or(loan.running, |it| it.contains(&loan.loan))
        };
        Ok(loan.map(|loan| v1::Loan {
            subject: subject.0.to_vec(),
            id_type,
            running: running(&loan),
            ..loan
        }))
    }

    /// The identifier that makes a loan the person's. If the loan names an identity document, a
    /// shared phone, card or device does not.
    fn borrower_of(&self, loan: &LoanRow) -> Option<(SubjectTag, Option<IdType>)> {
        let id_type = |it: &LoanIdentifierRow| IdType::from_number(it.id_type);
        let is_document = |it: &LoanIdentifierRow| id_type(it).is_some_and(IdType::is_document);
        let has_document = loan.identifiers.iter().any(is_document);
        loan.identifiers
            .iter()
            .filter(|it| is_document(it) == has_document)
            .find_map(|it| {
                let mut tags = it.tags.iter().filter_map(|tag| SubjectTag::from_slice(tag));
                Some((tags.find(|tag| self.tags.contains(tag))?, id_type(it)))
            })
    }
}

impl ReportsService {
    /// Reads the rows under a person's tags. Blocks.
    pub(super) fn person_file(
        &self,
        mut borrower: Borrower,
        counted: &CountedPerson,
    ) -> Result<PersonFile, LedgerError> {
        // A reference stands for one account, and its documents for all of the person's accounts.
        if borrower.identifiers.iter().any(IdentifierTags::is_document) {
            borrower.customer = None;
        }

        let profile = self.profile(&borrower)?;
        let all = self.evidence(&profile)?;
        let at = self.now();
        let person = self.decide(&borrower, &profile, at);
        let (_, decision) = self.result(&person, &all)?;

        let count = |kind| {
            let activities = all.values().flat_map(|known| &known.evidence.activities);
            saturated(
                activities
                    .filter(|it| it.kind == kind && it.position.member != self.me)
                    .count(),
            )
        };
        let mut part = self.borrower_part(&person, &all, &decision, at)?;
        counted.tell(&mut part);
        let key = self.counter().ok().flatten().map(|it| &it.key);
        let state = v1::PersonState {
            uses_counter: key.is_some(),
            identifiers: searched(&borrower, &profile, key),
            customers: profile
                .customers
                .keys()
                .map(|it| person.of_customer(it, &self.required_peppers()))
                .collect(),
            borrower: Some(part),
            decision: Some(decision),
            other_applications: count(ActivityKind::Applied),
            other_loans: count(ActivityKind::Granted),
            void_statements: self.void_statements(&all)?,
        };

        let (found, search) = self.person_history(&profile, &person, &all, counted)?;
        let answered = counted.checks.iter().filter(|it| has_answer(it));
        let checks = answered.map(recorded_check).collect();
        Ok(PersonFile {
            found: Part {
                state: Some(state),
                checks,
                ..found
            },
            search,
        })
    }

    fn void_statements(&self, all: &PersonEvidence) -> Result<u32, LedgerError> {
        let mut count = 0;
        for (subject, known) in all {
            let stored = evidence_of(&self.store, *subject)?
                .unwrap_or_default()
                .statements;
            let kept = stored.iter().filter(|row| !row.erased).count();
            count += kept.saturating_sub(known.statements.len());
        }
        Ok(saturated(count))
    }
}

impl ReadContext {
    /// A person's flags, disputes, follow-ups and activities. Blocks.
    pub(crate) fn person_history(
        &self,
        profile: &Profile,
        person: &PersonDecision<'_>,
        all: &PersonEvidence,
        counted: &CountedPerson,
    ) -> Result<(Part, Search), LedgerError> {
        let mut found = Part {
            follow_ups: follow_ups(self, all),
            ..Part::default()
        };
        let roles = self.dispute_roles(all, None)?;
        let role = |opened_by| Ok(roles.get(&opened_by).copied().unwrap_or_default());
        for (subject, known) in all {
            found.flags.extend(flag_histories(self, *subject, known)?);
            found.disputes.extend(
                self.dispute_histories(*subject, known, role)?
                    .into_iter()
                    .map(|it| it.1),
            );
            found
                .activities
                .extend(recorded_activities(&self.store, self.me, *subject, known)?);
        }

        // After the switch to a counter, the feed may have a copy of the same activity.
        found.activities.retain(|old| {
            old.case_ref.is_empty()
                || counted
                    .activities
                    .iter()
                    .all(|it| (it.kind, &it.case_ref) != (old.kind, &old.case_ref))
        });
        found.activities.extend_from_slice(&counted.activities);
        found.disputes.extend_from_slice(&counted.disputes);
        for rows in &profile.tags {
            found.flags.extend(simulated_flags(self, rows)?);
        }

        let flags = found
            .flags
            .iter()
            .filter_map(|history| history.flag.as_ref());
        let cases = flags
            .map(|it| &it.case_ref)
            .chain(found.activities.iter().map(|it| &it.case_ref));
        let (answered, rebuilt): (Vec<_>, Vec<_>) =
            counted.checks.iter().partition(|it| has_answer(it));
        let search = Search {
            tags: profile.subjects(),
            running: counted.running.clone(),
            checked_at: answered.iter().map(|it| it.summary.at).collect(),
            rebuilt_checks: rebuilt.into_iter().cloned().collect(),
            loan_numbers: cases.map(|case| (loan_key(case), case.clone())).collect(),
            // An answer to the brake applies to the person without naming them.
            actions: person
                .actions()
                .iter()
                .map(|it| (it.audit, (it.measure, it.until)))
                .collect(),
        };
        Ok((found, search))
    }
}

const fn has_answer(check: &CheckRow) -> bool {
    check.summary.measure.is_some()
}

fn follow_ups(context: &ReadContext, all: &PersonEvidence) -> Vec<v1::FollowUp> {
    let flags = all.values().flat_map(|known| &known.evidence.flags);
    let named: BTreeSet<MemberId> = flags
        .map(|it| it.position.member)
        .chain([context.me])
        .collect();

    let mut found = Vec::new();
    for (subject, known) in all {
        let cures = known.evidence.cures.iter().map(|cure| {
            let kind = v1::follow_up::Kind::Cure(v1::CureKind::from(cure.kind).into());
            (cure.position, kind, cure.withdrawn_at)
        });
        let receipts = known.evidence.receipts.iter().map(|receipt| {
            let kind = v1::follow_up::Kind::Receipt(measure_number(receipt.measure));
            (receipt.position, kind, None)
        });

        found.extend(cures.chain(receipts).map(|(position, kind, withdrawn_at)| {
            let issuer = named.get(&position.member);
            v1::FollowUp {
                subject: subject.0.to_vec(),
                issuer_name: issuer.map_or_default(|it| context.reporter(*it).name),
                at: Some(timestamp(position.time)),
                kind: Some(kind),
                withdrawn_at: withdrawn_at.map(timestamp),
            }
        }));
    }
    found
}

fn recorded_activities(
    store: &Store,
    me: MemberId,
    subject: SubjectTag,
    known: &SubjectEvidence,
) -> Result<Vec<v1::RecordedActivity>, LedgerError> {
    let activities = known.evidence.activities.iter().zip(&known.ids.activities);
    let own = activities
        .filter(|(it, _)| it.position.member == me)
        .map(|(it, id)| {
            Ok(v1::RecordedActivity {
                subject: subject.0.to_vec(),
                kind: v1::ActivityKind::from(it.kind).into(),
                case_ref: own_case_number(store, *id)?.unwrap_or_default(),
                observed_at: Some(timestamp(it.observed_at)),
                closed_at: it.withdrawn_at.map(timestamp),
            })
        });
    own.collect()
}

fn simulated_flags(
    context: &ReadContext,
    rows: &TagRows,
) -> Result<Vec<v1::FlagHistory>, LedgerError> {
    let stored = rows.local.iter().flat_map(|local| &local.simulated_flags);
    let statements = stored.map(|bytes| StatementRow::from_bytes(Column::Local, bytes)?.placed());
    let statements = statements.collect::<Result<Vec<_>, _>>()?;
    let (evidence, ids) = assemble(&statements);
    let mut flags = flag_histories(
        context,
        rows.tag,
        &SubjectEvidence {
            statements,
            evidence,
            ids,
        },
    )?;
    for history in &mut flags {
        history.simulated = true;
        if let Some(flag) = &mut history.flag {
            (flag.standing, flag.points, flag.supports) = Default::default();
        }
    }
    Ok(flags)
}

fn searched(
    borrower: &Borrower,
    profile: &Profile,
    key: Option<&CounterKey>,
) -> Vec<v1::SearchedIdentifier> {
    let identifiers =
        profile
            .identifiers
            .iter()
            .enumerate()
            .map(|(index, it)| v1::SearchedIdentifier {
                id_type: id_type_number(it.id_type),
                tags: it.all.iter().map(|tag| tag.0.to_vec()).collect(),
                pseudonyms: it
                    .all
                    .iter()
                    .filter_map(|tag| Some(key?.pseudonym(*tag)))
                    .collect(),
                by_tag: borrower.by_tag && index < profile.given && it.all.len() == 1,
            });
    identifiers.collect()
}
