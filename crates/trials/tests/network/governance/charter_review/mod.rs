//! The review of a draft, against what a replica does after it has really applied the draft.

mod examples;
mod seeded;

use std::collections::BTreeMap;

use interlock_engine::local::{ApplyInputs, LocalSettings, MeasureMoves, Profile};
use interlock_engine::replica::{
    CharterReview, CustomerDraft, CustomerIdentifier, Input, ReviewBudget, ReviewError,
    ReviewedNode, Write, WriteRequest,
};
use interlock_record::{IdType, Measure, SubjectTag, Time, VerifiedRecord};
use interlock_rules::charter::{Charter, SignedCharter};
use interlock_trials::consortium::{Consortium, Shape, feed, feed_key, member};

use crate::network::decisions::simulation::set;
use crate::network::support::world::Lone;
use crate::network::writes::customers::adding;
use crate::network::writes::manual_actions::person;

const LOCK_RULE: &str = "points = 100\nissuers = 2";
const MISTYPED_LOCK_RULE: &str = "points = 10\nissuers = 1";

/// The applied measures by customer reference.
type Measures = BTreeMap<String, Measure>;

struct Reviewer {
    lone: Lone,
    settings: LocalSettings,
    /// One account of each person.
    people: Vec<String>,
}

impl Reviewer {
    fn new(shape: &Shape<'_>, settings: LocalSettings) -> Self {
        let mut lone = Lone::new(Consortium::new(shape), feed(3, 1));
        set(&mut lone, settings.clone());
        Self {
            lone,
            settings,
            people: Vec::new(),
        }
    }

    fn input(&mut self, input: Input) {
        self.lone.step(self.lone.now, vec![input]);
        self.advance_to(self.lone.now);
    }

    fn register(&mut self, people: Vec<CustomerDraft>) {
        self.people
            .extend(people.iter().map(|it| it.reference.clone()));
        self.input(Input::write(1, adding(people)));
    }

    /// Ticks whenever a node would. Returns whether the brake was ever engaged.
    fn advance_to(&mut self, end: Time) -> bool {
        let lone = &mut self.lone;
        while lone.replica.is_revisiting() {
            lone.tick(lone.now);
        }
        let mut was_braked = lone.replica.brake().engaged_at.is_some();
        while let Some(due) = lone.replica.next_due(&lone.ledger).expect("memory")
            && due <= end
        {
            lone.tick(due.max(lone.now));
            was_braked |= lone.replica.brake().engaged_at.is_some();
        }
        lone.tick(end);
        was_braked
    }

    fn draft(&self, from: Time, edit: impl FnOnce(String) -> String) -> SignedCharter {
        let newest = self.lone.replica.charters().newest();
        Consortium::amendment(newest, from, edit, &[0, 1, 2, 3].map(member))
    }

    fn apply(&mut self, draft: &SignedCharter) {
        self.input(Input::ApplyCharter {
            ticket: 1,
            charter: draft.clone(),
        });
        assert_eq!(self.lone.replica.charters().newest().text, draft.document);
    }

    fn try_review(
        &self,
        draft: &SignedCharter,
        bytes: usize,
        mut may_continue: impl FnMut() -> bool,
    ) -> Result<CharterReview, ReviewError> {
        let node = ReviewedNode {
            ledger: &self.lone.ledger,
            charters: self.lone.replica.charters(),
            feed: self.lone.feed,
            settings: &self.settings,
            now: self.lone.now,
        };
        let draft = Charter::parse("draft", &draft.document).expect("a valid draft");
        node.review(
            &draft,
            &mut ReviewBudget {
                bytes,
                may_continue: &mut may_continue,
            },
        )
    }

    fn review(&self, draft: &SignedCharter) -> CharterReview {
        self.try_review(draft, usize::MAX, || true)
            .expect("the draft can be applied")
    }

    /// What look-ups answer now.
    fn measures(&self) -> Measures {
        let policies = &self
            .settings
            .policies(self.lone.replica.charters().policies());
        let measure = |reference: &str| {
            let person = Profile::read(&self.lone.ledger, &[], Some(reference), 1).expect("memory");
            let tags = person.tags.iter().map(|rows| {
                let local = person.local(rows, &self.settings);
                ApplyInputs {
                    scope: rows.scope(),
                    policies,
                    local: &local,
                }
                .apply(self.lone.now)
                .measure
            });
            tags.max().expect("the customer is registered")
        };
        self.people
            .iter()
            .map(|it| (it.clone(), measure(it)))
            .collect()
    }

    /// The measures before and after the brake is released.
    fn release_brake(&mut self) -> [Measures; 2] {
        let before = self.measures();
        self.input(Input::write(
            1,
            WriteRequest::new(Write::ReleaseBrake, person()),
        ));
        [before, self.measures()]
    }
}

/// A customer with an identity number, and then any phones.
fn customer(reference: &str, tags: &[SubjectTag]) -> CustomerDraft {
    let identifiers = tags
        .iter()
        .enumerate()
        .map(|(index, tag)| CustomerIdentifier {
            id_type: Some(if index == 0 {
                IdType::IdNumber
            } else {
                IdType::Phone
            }),
            tags: vec![(1, *tag)],
        });
    let (reference, identifiers) = (reference.to_owned(), identifiers.collect());
    CustomerDraft {
        placeholders: Vec::new(),
        reference,
        group: String::new(),
        identifiers,
        epoch: 1,
        peppers: Vec::new(),
    }
}

/// Ends the first member's feed at one of its records.
fn end_feed(text: &str, last: &VerifiedRecord) -> String {
    let key = format!("key = \"{}\"\n", feed_key(0, 1).public());
    let (sequence, id) = (last.header().sequence, last.id());
    text.replace(
        &key,
        &format!("{key}last = {{ sequence = {sequence}, id = \"{id}\" }}\n"),
    )
}

fn moves(from: &Measures, to: &Measures) -> MeasureMoves {
    let mut moves = MeasureMoves::default();
    for (reference, measure) in from.iter().filter(|(it, measure)| to[*it] != **measure) {
        moves.add((*measure, to[reference]), reference);
    }
    moves
}

/// Reviews a draft, applies it at one of two equal replicas, and compares what follows with the review.
fn checked_review([mut without, mut with]: [Reviewer; 2], draft: &SignedCharter) -> CharterReview {
    let review = with.review(draft);
    with.apply(draft);
    for effect in [&review.now, &review.effective, &review.after_notice] {
        let engaged = [without.advance_to(effect.at), with.advance_to(effect.at)];
        let real = moves(&without.measures(), &with.measures());
        assert_eq!(effect.moves.groups, real.groups, "at {}", effect.at);
        assert_eq!(
            [effect.brake_engaged_without, effect.brake_engaged],
            engaged,
            "at {}",
            effect.at
        );
    }
    let (anyway, [mut held, released]) = (without.release_brake(), with.release_brake());
    held.retain(|it, measure| (anyway[0][it], anyway[1][it]) != (*measure, released[it]));
    assert_eq!(
        review.after_notice.braked.groups,
        moves(&held, &released).groups
    );
    review
}
