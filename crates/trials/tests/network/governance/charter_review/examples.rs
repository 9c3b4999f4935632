//! Reviews whose figures are known in advance.

use interlock_engine::ledger::Feature;
use interlock_engine::local::{BrakeSettings, CounterUse, LocalSettings, MeasureMoves, Mode};
use interlock_engine::replica::{EvidenceReader, Input, ReviewError, voided_effect};
use interlock_record::Measure::{Freeze, Lock, Review};
use interlock_record::{Cure, CureKind, Measure, Pepper, Span, Statement, VerifiedRecord};
use interlock_trials::consortium::{POLICY, Shape, feed, member};
use interlock_trials::random_statements::subject;
use interlock_types::drafts::ReviewCaveat;

use super::{LOCK_RULE, MISTYPED_LOCK_RULE, Reviewer, checked_review, customer, end_feed};
use crate::network::support::world::{RawSigner, at, flag, flag_on, secs};
use crate::network::writes::customers::adding;
use crate::network::writes::manual_actions::reviewed;

fn counts(moves: &MeasureMoves) -> Vec<(Measure, Measure, u64)> {
    moves
        .groups
        .iter()
        .map(|(&(from, to), group)| (from, to, group.count))
        .collect()
}

/// Two people, of whom the first has two accounts. Two members have flagged their four identifiers, and
/// a stranger. Also returns the first member's signer and record.
fn flagged(policy: &str, settings: LocalSettings) -> (Reviewer, RawSigner, VerifiedRecord) {
    let mut node = Reviewer::new(
        &Shape {
            policy,
            ..Shape::default()
        },
        settings,
    );
    node.register(vec![
        customer("C-1", &[1, 2].map(subject)),
        customer("C-2", &[3, 4].map(subject)),
    ]);
    node.input(Input::write(
        1,
        adding(vec![customer("C-1b", &[subject(1)])]),
    ));
    let [mut first, mut second] =
        [0, 1].map(|it| RawSigner::new(&node.lone.consortium, feed(it, 1)));
    let flags = [1, 2, 3, 4, 5].map(|it| flag(it, at(1_000)));
    let record = first.sign(at(1_000), &flags);
    node.lone
        .take(at(1_000), &[&record, &second.sign(at(1_000), &flags)]);
    node.advance_to(at(3_000));
    (node, first, record)
}

#[test]
fn decay_is_not_blamed_on_the_draft() {
    let (node, ..) = flagged(POLICY, LocalSettings::default());
    let review = node.review(&node.draft(at(20_000), |text| text));
    for effect in [&review.now, &review.effective, &review.after_notice] {
        assert_eq!(counts(&effect.moves), []);
    }
    assert_eq!(
        (review.effective.at, review.after_notice.at),
        (at(20_000), at(22_000))
    );
    assert_eq!(counts(&review.borrowers.moves), []);
}

#[test]
fn only_the_draft_that_raises_a_threshold_lists_those_whom_exit_percent_keeps() {
    let (mut node, ..) = flagged(POLICY, LocalSettings::default());
    let draft = node.draft(at(4_000), |text| {
        text.replace("points = 100", "points = 125")
    });
    let review = node.review(&draft);
    assert_eq!(counts(&review.now.kept), []);
    assert_eq!(counts(&review.effective.moves), []);
    assert_eq!(counts(&review.effective.kept), [(Lock, Freeze, 2)]);
    assert_eq!(counts(&review.borrowers.kept), [(Lock, Freeze, 5)]);
    node.apply(&draft);
    let next = node.review(&node.draft(at(5_000), |text| text));
    assert_eq!(counts(&next.effective.kept), []);
    assert_eq!(counts(&next.borrowers.kept), []);
}

#[test]
fn a_rise_that_needs_a_confirmation_is_shown() {
    let policy = reviewed().replace("points = 100", "points = 200");
    let (node, ..) = flagged(&policy, LocalSettings::default());
    let draft = node.draft(at(9_000), |text| {
        text.replace("points = 200", "points = 100")
    });
    let effect = node.review(&draft).after_notice;
    assert_eq!(counts(&effect.moves), []);
    assert_eq!(counts(&effect.unconfirmed), [(Freeze, Lock, 2)]);
}

#[test]
fn voided_repayments_count_each_person_once() {
    let (mut node, mut signer, last) = flagged(POLICY, LocalSettings::default());
    // The second person stays locked through their identity number.
    let repaid = [1, 2, 4, 5].map(|it| {
        Statement::Cure(Cure {
            subject: subject(it),
            kind: CureKind::Repaid,
            case_ref: None,
        })
    });
    node.lone
        .take(at(3_500), &[&signer.sign(at(3_500), &repaid)]);
    node.advance_to(at(4_000));
    let review = node.review(&node.draft(at(9_000), |text| end_feed(&text, &last)));
    assert_eq!(counts(&review.now.moves), [(Review, Lock, 1)]);
    let voided: Vec<_> = review
        .voided
        .iter()
        .map(|it| (it.feed, it.records, it.repaid_flags))
        .collect();
    assert_eq!(voided, [(feed(0, 1), 1, 4)]);
    let (ledger, charters) = (&node.lone.ledger, node.lone.replica.charters());
    let reader = EvidenceReader {
        ledger,
        charters,
        member: member(3),
        now: at(4_000),
    };
    let effect = voided_effect(reader, feed(0, 1), 1).expect("memory");
    assert_eq!(
        counts(&effect.rises),
        [(Review, Lock, 2)],
        "the first person and the stranger"
    );
}

#[test]
fn a_review_says_what_it_does_not_cover() {
    let settings = LocalSettings {
        mode: Mode::Simulated,
        ..LocalSettings::default()
    };
    let (node, mut signer, _) = flagged(POLICY, settings);
    let unseen = signer.sign(at(2_000), &[flag(6, at(2_000))]);
    let edit = |text: String| end_feed(&text, &unseen).replace("points = 100", "points = 500");
    let review = node.review(&node.draft(at(4_000), edit));
    assert_eq!(
        review.caveats,
        [ReviewCaveat::Simulated, ReviewCaveat::RecordsMissing]
    );
    assert_eq!(counts(&review.effective.moves), []);
    assert_eq!(counts(&review.borrowers.moves), [(Lock, Freeze, 5)]);

    let settings = LocalSettings {
        uses_counter: true,
        ..LocalSettings::default()
    };
    let node = Reviewer::new(&Shape::default(), settings);
    let [old, new] = [7, 8].map(|it| Pepper::from_bytes([it; 32]).check().to_string());
    let edit = |text: String| text.replace("epoch = 1", "epoch = 2").replace(&old, &new);
    assert_eq!(
        node.review(&node.draft(at(4_000), edit)).caveats,
        [
            ReviewCaveat::NoCustomers,
            ReviewCaveat::NewPepper,
            ReviewCaveat::Counter
        ]
    );
}

#[test]
fn a_new_counter_is_noted_and_a_clock_jump_does_not_make_the_switch_permanent() {
    let settings = LocalSettings {
        counter_use: CounterUse::AwaitsCharter,
        ..LocalSettings::default()
    };
    let mut node = Reviewer::new(&Shape::default(), settings);
    let from = at(0).plus(Span::from_days(400));
    let draft = node.draft(at(4_000), |text| {
        let text = text.replace("rules = 1\n", "rules = 4\n");
        let (head, _) = text.split_once("[policy]").expect("it has a policy");
        let check = "06".repeat(32);
        format!(
            "{head}[policy]\nversion = 3\n[counter]\nkey_check = \"{check}\"\nfrom = \"{from}\"\n"
        )
    });
    assert!(
        node.review(&draft)
            .caveats
            .contains(&ReviewCaveat::NewCounter)
    );
    node.apply(&draft);
    node.lone.now = from;
    for (input, is_permanent) in [(Input::Tick, false), (Input::ConfirmClock, true)] {
        node.lone.step(from, vec![input]);
        assert_eq!(
            Feature::Counter
                .is_used_by(&node.lone.ledger)
                .expect("memory"),
            is_permanent
        );
    }
}

#[test]
fn a_review_stops_at_its_limits_and_refuses_an_overtaken_draft() {
    let (mut node, ..) = flagged(POLICY, LocalSettings::default());
    let draft = node.draft(at(4_000), |text| {
        text.replace(LOCK_RULE, MISTYPED_LOCK_RULE)
    });
    assert!(matches!(
        node.try_review(&draft, 1_000, || true),
        Err(ReviewError::TooLarge)
    ));
    assert!(matches!(
        node.try_review(&draft, usize::MAX, || false),
        Err(ReviewError::Cancelled)
    ));
    node.apply(&node.draft(at(4_000), |text| text));
    assert!(matches!(
        node.try_review(&draft, usize::MAX, || true),
        Err(ReviewError::Refused(_))
    ));
}

#[test]
fn a_book_of_several_pages_is_reviewed_with_less_than_two_kibibytes_for_each_customer() {
    let book = || {
        let brake = Some(BrakeSettings {
            customers: 10,
            within: secs(60),
        });
        let mut node = Reviewer::new(
            &Shape::default(),
            LocalSettings {
                brake,
                ..LocalSettings::default()
            },
        );
        let mut signer = RawSigner::new(&node.lone.consortium, feed(0, 1));
        for page in 0..11_u32 {
            let now = at(1_000 + i64::from(page));
            let flags: Vec<_> = (1..=100).map(|it| flag_on(page * 100 + it, now)).collect();
            node.lone.take(now, &[&signer.sign(now, &flags)]);
            let tags = flags.iter().filter_map(Statement::subject).enumerate();
            node.register(
                tags.map(|(it, tag)| customer(&format!("C-{page}-{it}"), &[tag]))
                    .collect(),
            );
        }
        node.advance_to(at(3_200));
        node
    };
    let nodes = [book(), book()];
    let draft = nodes[0].draft(at(3_500), |text| {
        text.replace(LOCK_RULE, MISTYPED_LOCK_RULE)
    });
    nodes[0]
        .try_review(&draft, 1_100 * 2_048, || true)
        .expect("it fits");
    let review = checked_review(nodes, &draft);
    assert_eq!(counts(&review.after_notice.moves), [(Review, Lock, 10)]);
    assert_eq!(counts(&review.after_notice.braked), [(Review, Lock, 1_090)]);
    assert_eq!(counts(&review.borrowers.moves), [(Review, Lock, 1_100)]);
}

#[test]
fn a_distant_policy_is_also_shown_on_todays_flags() {
    let policy = POLICY
        .replace("points = 100", "points = 200")
        .replace("points = 80", "points = 150");
    let brake = Some(BrakeSettings {
        customers: 1,
        within: secs(60),
    });
    let (mut node, ..) = flagged(
        &policy,
        LocalSettings {
            brake,
            ..LocalSettings::default()
        },
    );
    let draft = node.draft(at(90_000), |text| {
        text.replace("points = 200", "points = 100")
    });
    let review = node.review(&draft);
    assert_eq!(
        counts(&review.after_notice.moves),
        [],
        "all flags have expired by then"
    );
    let today = review.if_effective_today.expect("the policy changes later");
    assert_eq!(counts(&today.customers.moves), [(Review, Lock, 1)]);
    assert_eq!(counts(&today.customers.braked), [(Review, Lock, 1)]);
    assert_eq!(counts(&today.borrowers.moves), [(Review, Lock, 5)]);

    node.apply(&draft);
    let next = node.draft(at(95_000), |text| text.replace("\"120s\"", "\"130s\""));
    let today = node
        .review(&next)
        .if_effective_today
        .expect("the policy changes later");
    assert_eq!(
        counts(&today.customers.moves),
        [],
        "the pending policy is not its effect"
    );
}

#[test]
fn a_brake_that_engages_and_clears_before_the_effective_date_is_reported() {
    let brake = Some(BrakeSettings {
        customers: 1,
        within: secs(60),
    });
    let mut node = Reviewer::new(
        &Shape::default(),
        LocalSettings {
            brake,
            ..LocalSettings::default()
        },
    );
    node.register(vec![
        customer("C-1", &[subject(1)]),
        customer("C-2", &[subject(2)]),
    ]);
    for issuer in [0, 1] {
        let mut signer = RawSigner::new(&node.lone.consortium, feed(issuer, 1));
        node.lone.take(
            at(1_000),
            &[&signer.sign(at(1_000), &[1, 2].map(|it| flag(it, at(1_000))))],
        );
    }
    let review = node.review(&node.draft(at(90_000), |text| text));
    let engaged = [review.now, review.effective, review.after_notice].map(|it| it.brake_engaged);
    assert_eq!(engaged, [false, true, false]);
}
