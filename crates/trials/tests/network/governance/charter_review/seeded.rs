//! Random evidence, settings, manual actions, earlier versions and drafts.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::local::{BrakeSettings, LocalSettings, ManualAction, Overlay};
use interlock_engine::replica::{ActRequest, CustomerDraft, Input};
use interlock_record::{Measure, VerifiedRecord};
use interlock_rules::charter::SignedCharter;
use interlock_trials::consortium::{POLICY, Shape, feed, member};
use interlock_trials::dice::Dice;
use interlock_trials::random_statements::{Topics, statement, subject};
use interlock_types::drafts::ReviewCaveat;

use super::{LOCK_RULE, MISTYPED_LOCK_RULE, Reviewer, checked_review, customer, end_feed};
use crate::network::support::world::{RawSigner, at, flag, id, secs};
use crate::network::writes::customers::adding;
use crate::network::writes::manual_actions::{person, reviewed};

/// Eight identity numbers, two phones and two strangers.
const SUBJECTS: u8 = 12;
const OVERLAY: &str = "version = 1\n[trust]\nm1 = 150\n[measure.FREEZE]\nconfirm = \"manual\"\n";
/// What a version may replace in the charter.
const EDITS: [(&str, &str); 10] = [
    (LOCK_RULE, MISTYPED_LOCK_RULE),
    (LOCK_RULE, "points = 120\nissuers = 2"),
    ("points = 80\n", "points = 30\n"),
    ("points = 40\n", "points = 60\n"),
    ("notice_delay = \"2s\"", "notice_delay = \"9s\""),
    ("confirm = \"manual\"", "confirm = \"auto\""),
    ("group = \"g1\"", "group = \"g0\""),
    ("flags = 12,", "flags = 500,"),
    ("\nnonce = ", "\nrelease_k = 1\nnonce  = "),
    ("rules = 1", "rules = 4"),
];

fn with_customers(dice: &mut Dice) -> Reviewer {
    let policy = if dice.permille(400) {
        reviewed()
    } else {
        POLICY.to_owned()
    };
    let quota = dice.permille(400).then_some((12, "60s"));
    let brake = BrakeSettings {
        customers: 1,
        within: secs(dice.weighted(&[(1, 1), (60, 1)])),
    };
    let settings = LocalSettings {
        overlay: dice
            .permille(300)
            .then(|| Overlay::parse("overlay", OVERLAY).expect("valid")),
        groups: BTreeMap::from([("good".to_owned(), Measure::Review)]),
        brake: dice.permille(600).then_some(brake),
        ..LocalSettings::default()
    };
    let mut node = Reviewer::new(
        &Shape {
            policy: &policy,
            quota,
            ..Shape::default()
        },
        settings,
    );
    let people = (0..8).map(|number| {
        let (reference, document) = (format!("C-{number}"), subject(number));
        match number {
            0 | 1 => customer(&reference, &[document, subject(8)]),
            2 => customer(&reference, &[document, subject(9)]),
            7 => CustomerDraft {
                group: "good".to_owned(),
                ..customer(&reference, &[document])
            },
            _ => customer(&reference, &[document]),
        }
    });
    node.register(people.collect());
    node.input(Input::write(
        1,
        adding(vec![customer("C-3b", &[subject(3)])]),
    ));
    node
}

/// Returns the first member's records.
fn add_evidence(node: &mut Reviewer, dice: &mut Dice) -> Vec<VerifiedRecord> {
    let feeds = [0, 1, 2].map(|it| feed(it, 1));
    let mut signers = feeds.map(|it| RawSigner::new(&node.lone.consortium, it));
    let (mut ids, mut records) = (Vec::new(), Vec::new());
    for turn in 0..24_usize {
        let now = at(5_000 + 250 * turn as i64);
        let topics = Topics {
            subjects: SUBJECTS,
            statements: &ids,
            feeds: &feeds,
            rules: 1,
        };
        let mut statements = vec![flag(dice.below(SUBJECTS.into()) as u8, now)];
        statements.extend((0..2).map(|_| statement(dice, &topics, now)));
        statements.retain(|it| it.encode().is_ok());
        let record = signers[turn % 3].sign(now, &statements);
        node.advance_to(now);
        node.lone.take(now, &[&record]);
        ids.push(id(&record, 0));
        records.push(record);
    }
    records.into_iter().step_by(3).collect()
}

fn act(node: &mut Reviewer, dice: &mut Dice) {
    for number in 4..8 {
        let until = node.lone.now.plus(secs(1 + dice.below(12) as u32));
        let measure = dice.weighted(&[(Measure::Freeze, 1), (Measure::Lock, 1)]);
        let action = match dice.below(5) {
            0 => ManualAction::Override { measure, until },
            1 => ManualAction::Exempt {
                greatest: Measure::Review,
                until,
            },
            2 => ManualAction::Refuse {
                measure,
                seen_since: None,
            },
            _ => ManualAction::Confirm {
                measure,
                seen_since: None,
            },
        };
        node.input(Input::write(
            1,
            ActRequest::new(subject(number).into(), action, person()),
        ));
    }
}

fn edited(text: String, dice: &mut Dice) -> String {
    let edits = EDITS.into_iter().filter(|_| dice.permille(300));
    edits.fold(text, |text, (old, new)| text.replace(old, new))
}

/// By the seed, the draft follows a pending version, supersedes one, resolves a fork, or none of these.
fn scenario(seed: u64) -> (Reviewer, SignedCharter) {
    let dice = &mut Dice::new(seed);
    let mut node = with_customers(dice);
    let records = add_evidence(&mut node, dice);
    node.advance_to(at(12_000));
    act(&mut node, dice);
    let mut from = at(9_000 + 1_000 * dice.below(10) as i64);
    let (is_superseding, mut resolves) = (seed % 4 == 1, String::new());
    match seed % 4 {
        0 | 1 => {
            let pending = node.draft(at(14_000), |it| it.replace(LOCK_RULE, MISTYPED_LOCK_RULE));
            node.apply(&pending);
            from = at(if is_superseding { 14_000 } else { 17_000 });
        }
        2 => {
            let rivals =
                ["# a\n", "# b\n"].map(|it| node.draft(from, |text| edited(text, dice) + it));
            for rival in rivals {
                node.input(Input::Charters {
                    from: member(0),
                    charters: vec![rival],
                });
            }
            let ids = node.lone.replica.charters().next_resolves();
            let ids: Vec<String> = ids.iter().map(ToString::to_string).collect();
            resolves = format!("resolves = {ids:?}\n");
        }
        _ => {}
    }
    let draft = node.draft(from, |text| {
        let mut text = edited(
            resolves + &text.replace(MISTYPED_LOCK_RULE, LOCK_RULE),
            dice,
        );
        if is_superseding {
            text = text.replace("rules = 1", "rules = 4");
        }
        if dice.permille(400) {
            end_feed(&text, &records[dice.below(8) as usize])
        } else {
            text
        }
    });
    (node, draft)
}

#[test]
fn a_review_equals_the_measures_that_follow() {
    let mut reached = BTreeSet::new();
    for seed in 0..64 {
        println!("seed {seed}");
        let [(without, draft), (with, _)] = [seed; 2].map(scenario);
        let review = checked_review([without, with], &draft);
        assert_eq!(review.accounts, 9);
        assert_eq!(
            review.caveats == [ReviewCaveat::RecordsMissing],
            seed % 4 == 2
        );
        let last = &review.after_notice;
        let cases = [
            ("at once", !review.now.moves.groups.is_empty()),
            ("rise", last.moves.groups.keys().any(|(from, to)| from < to)),
            ("fall", last.moves.groups.keys().any(|(from, to)| from > to)),
            ("braked", !last.braked.groups.is_empty()),
            ("unconfirmed", !last.unconfirmed.groups.is_empty()),
            ("kept", !last.kept.groups.is_empty()),
            ("voided", !review.voided.is_empty()),
        ];
        reached.extend(cases.into_iter().filter(|it| it.1).map(|it| it.0));
    }
    assert_eq!(reached.len(), 7, "the seeds reach only {reached:?}");
}
