//! Looking up the decisions on subjects: at once if the rows are in memory, otherwise on a thread
//! that may wait for the disk.

use std::collections::HashMap;
use std::sync::Arc;

use interlock_engine::ledger::{Column, Ledger, LedgerFault, Row};
use interlock_engine::local::Profile;
use interlock_engine::replica::Input;
use interlock_record::{SubjectTag, Time};
use interlock_store::Store;
use interlock_wire::{Violations, v1};
use tonic::Status;

use super::super::borrower::{
    Applicant, MAX_SUBJECTS, Names, Resolver, Timing, Usage, wipe_identifiers,
};
use super::super::requests::Validated;
use super::super::{Cursor, Services, read_store, responses};

/// The most tags of one call that are looked up on the task itself: more would delay other
/// calls.
const MAX_INLINE: usize = 16;

/// The most bytes of evidence that are evaluated on the task itself.
const MAX_INLINE_BYTES: usize = 8 * 1_024;

/// The store's small rows that are in memory. Reading anything else fails.
struct Cached<'a>(&'a Store);

impl Ledger for Cached<'_> {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>, LedgerFault> {
        let row = self.0.cached_many(column, &[key])?.and_then(|mut rows| rows.pop());
        let is_small =
            |bytes: &Vec<u8>| column != Column::Evidence || bytes.len() <= MAX_INLINE_BYTES;
        row.filter(|row| row.as_ref().is_none_or(is_small)).ok_or_else(cache_miss)
    }

    fn range(&self, _: Column, _: &[u8], _: &[u8], _: usize) -> Result<Vec<Row>, LedgerFault> {
        Err(cache_miss())
    }
}

/// A row cannot be read from memory. Reading it from disk also reports any fault.
fn cache_miss() -> LedgerFault {
    LedgerFault::Storage("the row is not cached".into())
}

/// The people of a request: one for each subject, then the applicants.
fn read_people(resolver: &Resolver, request: &mut v1::LookupRequest) -> Validated<Vec<Applicant>> {
    let mut violations = Violations::default();
    let of_applicants = request.applicants.iter().map(|it| it.identifiers.len().max(1));
    let count = request.subjects.len() + of_applicants.sum::<usize>();
    if count == 0 || count > MAX_SUBJECTS {
        violations.add("subjects", format!("expected 1 to {MAX_SUBJECTS} subjects, got {count}"));
        wipe_identifiers(&mut request.subjects);
        wipe_identifiers(request.applicants.iter_mut().flat_map(|it| &mut it.identifiers));
        return violations.finish(None);
    }
    let mut people = Vec::with_capacity(count);
    for (index, subject) in request.subjects.chunks_mut(1).enumerate() {
        let person = resolver.applicant_with(subject);
        if !request.partial {
            person.refuse_malformed(|_| format!("subjects[{index}]"), &mut violations);
        }
        people.push(person);
    }
    for (index, given) in request.applicants.iter_mut().enumerate() {
        let field = format!("applicants[{index}]");
        let unknown = resolver.unknown_customer(given).filter(|_| request.partial);
        let person = unknown
            .unwrap_or_else(|| resolver.applicant(&field, given, Usage::Read, &mut violations));
        if !request.partial {
            person.refuse_malformed(|at| format!("{field}.identifiers[{at}]"), &mut violations);
        }
        people.push(person);
    }
    violations.finish(Some(people))
}

impl Services {
    /// Answers one question, which came as a call of its own or in a stream.
    pub(super) async fn answer_lookup(
        &self,
        mut request: v1::LookupRequest,
    ) -> Result<v1::LookupResponse, Status> {
        let names = Names::default().subjects(&request.subjects).applicants(&request.applicants);
        let resolver = self.resolver(names).await?;
        let people = read_people(&resolver, &mut request).map_err(|e| *e)?;
        // What is decided after this moment is told to those who go on from the cursor.
        let journal = *self.writer.watch_journal().borrow();
        let (at, freshness) = self.freshness();
        let tags: Vec<SubjectTag> = people.iter().flat_map(|it| it.borrower.tags()).collect();
        self.sandbox.disturb(tags.iter().copied()).await?;
        let logged = self.log_lookup(&resolver, (request.purpose, request.consent), &people)?;
        let (epoch, attributes) = (resolver.epoch, request.attributes);
        let from_memory = || {
            let cached = Cached(&self.store);
            let evidence = attributes.then_some::<&dyn Ledger>(&cached);
            self.look_up(&|column, key| cached.get(column, key), evidence, &people, epoch, at)
        };
        let mut answers = if tags.len() <= MAX_INLINE
            && let Ok(answers) = from_memory()
        {
            answers
        } else {
            let this = self.clone();
            read_store(move || {
                let evidence = attributes.then_some::<&dyn Ledger>(&this.store);
                this.look_up_on_disk(&tags, evidence, &people, epoch, at)
            })
            .await?
        };
        logged.answered(at, answers.iter().flat_map(|it| &it.identifiers).map(|it| it.apply));
        let applicants = answers.split_off(request.subjects.len());
        let decisions = answers.into_iter().filter_map(|mut it| {
            let attributes = it.attributes.map(Box::new);
            Some(v1::SubjectDecision { attributes, ..it.identifiers.pop()? })
        });
        Ok(v1::LookupResponse {
            decisions: decisions.collect(),
            applicants,
            freshness: Some(freshness),
            cursor: Cursor::new(&self.store, journal).to_string(),
        })
    }

    /// The member's own view of decisions, under the current charters.
    pub(in crate::services) fn own_view(&self) -> Arc<responses::OwnView> {
        self.views.under(&self.charters.now(), &self.settings)
    }

    /// Decides for an applicant. A measure that awaits approval now concerns this member, and is queued.
    pub(in crate::services) fn answer_applicant(
        &self,
        person: &Applicant,
        profile: &mut Profile,
        timing: Timing,
        at: Time,
    ) -> v1::ApplicantDecision {
        profile.has_unreadable_document = person.has_unreadable_document;
        let (answer, unqueued) = self.decide_applicant(person, profile, timing, at);
        for subject in unqueued {
            self.writer.try_submit(Input::LookedUp(subject));
        }
        answer
    }

    /// With `evidence`, the answers have attributes from it.
    fn look_up(
        &self,
        get: &impl Fn(Column, &[u8]) -> Result<Option<Vec<u8>>, LedgerFault>,
        evidence: Option<&dyn Ledger>,
        people: &[Applicant],
        epoch: u32,
        at: Time,
    ) -> Result<Vec<v1::ApplicantDecision>, LedgerFault> {
        let answers = people.iter().map(|person| {
            let borrower = &person.borrower;
            let mut profile = Profile::read_with(
                get,
                &borrower.identifiers,
                borrower.customer.as_deref(),
                epoch,
            )?;
            let mut answer = self.answer_applicant(person, &mut profile, Timing::InForce, at);
            if let Some(ledger) = evidence {
                answer.attributes = self.attributes(ledger, &profile, at)?;
            }
            Ok(answer)
        });
        answers.collect()
    }

    /// Reads the rows of the given tags in two batches. Only customers need further reads.
    fn look_up_on_disk(
        &self,
        tags: &[SubjectTag],
        evidence: Option<&dyn Ledger>,
        people: &[Applicant],
        epoch: u32,
        at: Time,
    ) -> Result<Vec<v1::ApplicantDecision>, LedgerFault> {
        let keys: Vec<&[u8]> = tags.iter().map(|tag| tag.0.as_slice()).collect();
        let decisions = self.store.get_many(Column::Decisions, &keys)?;
        let locals = self.store.get_many(Column::Local, &keys)?;
        let indexes: HashMap<&[u8], usize> = keys.into_iter().zip(0..).collect();
        let get = |column, key: &[u8]| match (column, indexes.get(key)) {
            (Column::Decisions, Some(index)) => Ok(decisions[*index].clone()),
            (Column::Local, Some(index)) => Ok(locals[*index].clone()),
            _ => self.store.get(column, key),
        };
        self.look_up(&get, evidence, people, epoch, at)
    }
}
