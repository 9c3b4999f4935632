//! Looks up the decisions on people. Most have no rows, which the store's filter shows, and get their
//! answers from a template. Others' rows are read from memory, or on a thread that may wait for the disk.

use std::collections::HashMap;
use std::sync::{Arc, OnceLock};

use interlock_engine::ledger::{Column, Ledger, Result};
use interlock_engine::local::Profile;
use interlock_node::writer::Freshness;
use interlock_record::{SubjectTag, Time};
use interlock_store::Store;
use interlock_wire::{Violations, v1};
use tonic::Status;

use crate::borrower::{
    Applicant, MAX_SUBJECTS, Names, Resolver, Timing, Usage, decide_applicant, wipe_identifiers,
};
use crate::read::cached::Source;
use crate::requests::Validated;
use crate::responses::Detail;
use crate::{Cursor, ReadContext, responses};

/// The node's state just before a look-up reads the store. Look-ups that have all arrived by then
/// can share it.
pub(super) struct ReadPoint {
    /// A watch that resumes from this cursor gets everything that is decided after it.
    cursor: Cursor,
    /// Formatted for the first full answer.
    cursor_text: OnceLock<String>,
    at: Time,
    fresh: Freshness,
    brief: v1::Freshness,
    /// The decision on a tag without rows, by [`Detail`].
    templates: [OnceLock<v1::SubjectDecision>; 2],
}

impl ReadPoint {
    fn now(context: &ReadContext) -> Self {
        let cursor = Cursor::new(&context.store, context.journal_end());
        let (at, fresh, brief) = context.brief_freshness();
        Self {
            cursor,
            cursor_text: OnceLock::new(),
            at,
            fresh,
            brief,
            templates: Default::default(),
        }
    }

    /// The decisions for a person without rows.
    fn nothing_found(
        &self,
        context: &ReadContext,
        person: &Applicant,
        detail: Detail,
    ) -> impl Iterator<Item = v1::SubjectDecision> {
        let template = self.templates[detail as usize]
            .get_or_init(|| responses::nobody(&context.own_view(), None, None, detail, self.at));
        let tags = person.entries.iter().filter_map(|entry| entry.tag);
        tags.map(|tag| v1::SubjectDecision {
            subject: tag.to_vec(),
            ..template.clone()
        })
    }

    /// The freshness and the cursor of an answer.
    fn describe(&self, detail: Detail) -> (v1::Freshness, String) {
        match detail {
            Detail::Brief => (self.brief.clone(), String::new()),
            Detail::Full => (
                responses::full_freshness(self.brief.clone(), &self.fresh, self.at),
                self.cursor_text
                    .get_or_init(|| self.cursor.to_string())
                    .clone(),
            ),
        }
    }
}

/// The people of a request: one for each subject, then the applicants.
fn read_people(resolver: &Resolver, request: &mut v1::LookupRequest) -> Validated<Vec<Applicant>> {
    let mut violations = Violations::default();
    let of_applicants = request
        .applicants
        .iter()
        .map(|it| it.identifiers.len().max(1));
    let count = request.subjects.len() + of_applicants.sum::<usize>();
    if count == 0 || count > MAX_SUBJECTS {
        violations.add(
            "subjects",
            format!("expected 1 to {MAX_SUBJECTS} subjects, got {count}"),
        );
        wipe_identifiers(&mut request.subjects);
        wipe_identifiers(
            request
                .applicants
                .iter_mut()
                .flat_map(|it| &mut it.identifiers),
        );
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
        let unknown = if request.partial {
            resolver.unknown_customer(given)
        } else {
            None
        };
        let person = unknown.unwrap_or_else(|| {
            resolver.applicant(
                format_args!("applicants[{index}]"),
                given,
                Usage::Read,
                &mut violations,
            )
        });
        if !request.partial {
            person.refuse_malformed(
                |at| format!("applicants[{index}].identifiers[{at}]"),
                &mut violations,
            );
        }
        people.push(person);
    }
    violations.finish(Some(people))
}

/// The decision for a request's subject, which was answered as a person with one identifier.
fn subject_decision(mut answer: v1::ApplicantDecision) -> Option<v1::SubjectDecision> {
    Some(v1::SubjectDecision {
        attributes: answer.attributes.map(Box::new),
        ..answer.identifiers.pop()?
    })
}

impl ReadContext {
    /// The member's own view of decisions, under the current charters.
    pub(crate) fn own_view(&self) -> Arc<responses::OwnView> {
        self.views.under(&self.charters.now(), &self.settings)
    }

    /// Decides for an applicant. A measure that awaits approval now concerns this member, and is queued.
    pub(crate) fn answer_applicant(
        &self,
        person: &Applicant,
        profile: &mut Profile,
        form: (Timing, Detail),
        at: Time,
    ) -> v1::ApplicantDecision {
        profile.has_unreadable_document = person.has_unreadable_document;
        let (answer, unqueued) = decide_applicant(self, person, profile, form, at);
        for subject in unqueued {
            self.writer.note_lookup(subject);
        }
        answer
    }
}

/// Answers one question, which came as a call of its own or in a stream.
pub(super) async fn answer_lookup(
    context: &ReadContext,
    mut request: v1::LookupRequest,
    point: &OnceLock<ReadPoint>,
) -> Result<v1::LookupResponse, Status> {
    let names = Names::default()
        .subjects(&request.subjects)
        .applicants(&request.applicants);
    let resolver = context.resolver(names).await?;
    let mut people = read_people(&resolver, &mut request)?;

    // Taken before the store is read, so that a watch from its cursor misses no later change.
    let point = point.get_or_init(|| ReadPoint::now(context));
    if context.sandbox.disturbs_lookups() {
        let tags: Vec<SubjectTag> = people.iter().flat_map(|it| it.borrower.tags()).collect();
        Box::pin(context.sandbox.disturb(&tags)).await?;
    }
    // This only reserves room in the log, so that a look-up that must be logged is refused before it is read.
    let logged = context.log_lookup(&resolver, (request.purpose, request.consent), &people)?;

    // A caller that has not asked for it would read unknown activity as none.
    let attributes =
        request.attributes && (request.allow_unknown_activity || !context.uses_counter());

    let at = point.at;
    let detail = if request.brief {
        Detail::Brief
    } else {
        Detail::Full
    };

    // Attributes come from evidence, which the filter does not cover.
    let mut indexes = Vec::new();
    let mut others = Vec::new();
    for (index, person) in people.iter_mut().enumerate() {
        if attributes || !has_no_rows(&context.store, person) {
            indexes.push(index);
            others.push(std::mem::take(person));
        }
    }
    let answers = if others.is_empty() {
        Vec::new()
    } else {
        let question = Question {
            people: others,
            attributes,
            detail,
            epoch: resolver.epoch,
            at,
        };
        question.answer(context).await?
    };

    let mut answers = indexes.into_iter().zip(answers).peekable();
    let mut decisions = Vec::with_capacity(request.subjects.len());
    let mut applicants = Vec::with_capacity(request.applicants.len());
    for (index, person) in people.iter().enumerate() {
        let nothing_found = || point.nothing_found(context, person, detail);
        match (
            answers.next_if(|(at, _)| *at == index),
            index < request.subjects.len(),
        ) {
            (Some((_, answer)), true) => decisions.extend(subject_decision(answer)),
            (Some((_, answer)), false) => applicants.push(answer),
            (None, true) => decisions.extend(nothing_found()),
            (None, false) => {
                applicants.push(responses::applicant_decision(nothing_found().collect()));
            }
        }
    }

    let all = decisions
        .iter()
        .chain(applicants.iter().flat_map(|it| &it.identifiers));
    logged.answered(at, all.map(|it| it.apply));
    let (freshness, cursor) = point.describe(detail);
    Ok(v1::LookupResponse {
        decisions,
        applicants,
        freshness: Some(freshness),
        cursor,
    })
}

/// Whether nothing is stored under a person's tags, and the answer needs no warning either.
fn has_no_rows(
    store: &Store,
    Applicant {
        borrower, entries, ..
    }: &Applicant,
) -> bool {
    // Malformed identifiers, placeholders and duplicates have only an entry.
    entries.len() == borrower.identifiers.len()
        && borrower.customer.is_none()
        && borrower.gap.is_none()
        && borrower.tags().all(|tag| store.lacks_tag(tag))
}

/// The part of a look-up that needs the store.
struct Question {
    people: Vec<Applicant>,
    attributes: bool,
    detail: Detail,
    epoch: u32,
    at: Time,
}

impl Question {
    async fn answer(self, context: &ReadContext) -> Result<Vec<v1::ApplicantDecision>, Status> {
        let tags: Vec<SubjectTag> = self
            .people
            .iter()
            .flat_map(|it| it.borrower.tags())
            .collect();
        let answers = context.read_memory_first(tags.len(), move |context, ledger, source| {
            if matches!(source, Source::Memory) {
                return self.look_up(context, ledger, &|column, key: &[u8]| {
                    ledger.get(column, key)
                });
            }

            // Read the rows of the given tags in two batches. Only customers need further reads.
            let keys: Vec<&[u8]> = tags.iter().map(|tag| tag.0.as_slice()).collect();
            let decisions = context.store.get_many(Column::Decisions, &keys)?;
            let locals = context.store.get_many(Column::Local, &keys)?;
            let indexes: HashMap<&[u8], usize> = keys.into_iter().zip(0..).collect();

            let get = |column, key: &[u8]| match (column, indexes.get(key)) {
                (Column::Decisions, Some(index)) => Ok(decisions[*index].clone()),
                (Column::Local, Some(index)) => Ok(locals[*index].clone()),
                _ => ledger.get(column, key),
            };
            self.look_up(context, ledger, &get)
        });
        answers.await
    }

    /// Reads the people's rows with `get`, and their attributes from `ledger`.
    fn look_up(
        &self,
        context: &ReadContext,
        ledger: &dyn Ledger,
        get: &impl Fn(Column, &[u8]) -> Result<Option<Vec<u8>>>,
    ) -> Result<Vec<v1::ApplicantDecision>> {
        let form = (Timing::InForce, self.detail);
        let answers = self.people.iter().map(|person| {
            let borrower = &person.borrower;
            let mut profile = Profile::read_with(
                get,
                &borrower.identifiers,
                borrower.customer.as_deref(),
                self.epoch,
            )?;

            let mut answer = context.answer_applicant(person, &mut profile, form, self.at);
            if self.attributes {
                answer.attributes = context.attributes(ledger, &profile, self.at)?;
            }
            Ok(answer)
        });
        answers.collect()
    }
}

#[cfg(test)]
mod tests;
