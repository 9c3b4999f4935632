//! Reads what counts from the counter's database. A check would record an application.

use interlock_counter_core::store::{Pseudonym, Query};
use interlock_node::CounterKey;
use interlock_record::SubjectTag;
use interlock_wire::counter::{Entry, SubjectRow};
use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::{self, ActivityKind};
use prost::Message as _;

use super::cases::{Case, DOCUMENTS, Document};
use super::world::{COUNTER_KEY, World, call};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Fact {
    Applied,
    Running,
    /// The loan has ended, and still counts as granted.
    Ended,
    Defaulted,
    Disputed,
}

/// What counts under the documents of one case, sorted.
pub(super) type Facts = Vec<(Document, Fact)>;

/// The document of each running loan.
pub(super) fn running(facts: &Facts) -> Vec<Document> {
    facts
        .iter()
        .filter(|(_, fact)| *fact == Fact::Running)
        .map(|(document, _)| *document)
        .collect()
}

/// The pseudonyms of each case's documents.
pub(super) struct Pseudonyms(Vec<Vec<Pseudonym>>);

impl Pseudonyms {
    pub(super) fn look_up(world: &mut World, cases: &[Case]) -> Self {
        let key = CounterKey::new(&COUNTER_KEY);
        let mut by_case = vec![Vec::new(); cases.len()];
        for document in DOCUMENTS {
            let subjects = cases.iter().map(|case| case.subject(document)).collect();
            let request = v1::LookupRequest {
                subjects,
                purpose: "test".to_owned(),
                consent: "K-1".to_owned(),
                ..Default::default()
            };
            let decisions = call!(world, PlatformClient::lookup, request).decisions;
            for (pseudonyms, decision) in by_case.iter_mut().zip(decisions) {
                let tag = SubjectTag::from_slice(&decision.subject).expect("a tag");
                pseudonyms.push(key.pseudonym(tag));
            }
        }
        Self(by_case)
    }

    pub(super) fn entries(&self, world: &World) -> Vec<Entry> {
        self.0
            .iter()
            .flatten()
            .flat_map(|it| entries(world, it))
            .collect()
    }

    /// The facts of each case.
    pub(super) fn read(&self, world: &World) -> Vec<Facts> {
        self.0
            .iter()
            .map(|pseudonyms| read_case(world, pseudonyms))
            .collect()
    }
}

fn read_case(world: &World, pseudonyms: &[Pseudonym]) -> Facts {
    let mut facts = Facts::new();
    for (document, pseudonym) in DOCUMENTS.into_iter().zip(pseudonyms) {
        for entry in entries(world, pseudonym) {
            facts.extend(
                facts_of(&entry, world.now().micros())
                    .into_iter()
                    .map(|fact| (document, fact)),
            );
        }
    }
    facts.sort();
    facts
}

fn entries(world: &World, pseudonym: &Pseudonym) -> Vec<Entry> {
    let query = Query {
        subjects: [pseudonym.clone()].into(),
        now: Some(world.now()),
        ..Query::default()
    };
    let snapshot = world.database.read(&query).expect("the tables exist");
    let Some((_, row)) = snapshot.subjects.get(pseudonym) else {
        return Vec::new();
    };
    SubjectRow::decode(&row[..])
        .expect("the row is intact")
        .entries
}

fn facts_of(entry: &Entry, now: i64) -> Vec<Fact> {
    if entry.is_link() || !entry.is_true(now) {
        return Vec::new();
    }
    let mut facts = vec![match (entry.kind(), entry.closed_at) {
        (ActivityKind::Applied, _) => Fact::Applied,
        (_, None) => Fact::Running,
        (_, Some(_)) => Fact::Ended,
    }];
    if entry.defaulted_at.is_some() {
        facts.push(Fact::Defaulted);
    }
    if entry.open_dispute(now).is_some() {
        facts.push(Fact::Disputed);
    }
    facts
}
