//! A measure that is out of reach is never entered.

use std::collections::BTreeSet;

use interlock_record::{FeedNumber, IdType, Measure, MemberId, Position, Reason, Severity, Time};
use proptest::prelude::*;

use super::*;
use crate::evidence::{Hold, Origin, Receipt, ReceiptBasis};
use crate::timeline::{EvaluationContext, Perspective, walk};

fn policy(points: u64, issuers: u64, peer_permille: u64, peer_receipts: &str) -> Schedule {
    let text = format!(
        "version = 1\nnotice_delay = \"2s\"\npeer_receipts = \"{peer_receipts}\"\n\
         [trust]\nm1 = 200\nm2 = 50\n\
         [reason.OVERDUE]\npoints = {{ LOW = 10, MEDIUM = 25, HIGH = 50, CRITICAL = 80 }}\n\
         max_life = \"30d\"\nceiling = \"LOCK\"\ndecay = [{{ after = \"1d\", percent = 50 }}]\n\
         [[measure.REVIEW.rule]]\npoints = {points}\nissuers = {issuers}\n\
         peer_permille = {peer_permille}\n"
    );
    Schedule::constant(Policy::from_toml("policy", &text).expect("a good policy"))
}

fn member(number: u8) -> MemberId {
    format!("m{number}").parse().expect("a name")
}

fn position(number: u8, micros: u32) -> Position {
    let time = Time::from_micros(micros.into()).expect("in range");
    Position {
        time,
        member: member(number),
        feed: FeedNumber(1),
        sequence: 1,
        index: 0,
    }
}

fn flag(number: u8, micros: u32, severity: Severity, confidence: u8) -> Flag {
    let position = position(number, micros);
    Flag {
        position,
        id_type: IdType::IdNumber,
        reason: Reason::Overdue,
        case: None,
        severity,
        confidence,
        applied_measure: Measure::Lock,
        observed_at: position.time,
        expires_at: None,
        origin: Origin::FirstHand,
        hold: Hold::Free,
        withdrawn_at: None,
        retracted_at: None,
        repaid_at: None,
    }
}

#[test]
fn a_rule_is_within_reach_from_its_very_points_and_witnesses_on() {
    // 50 points, of which the first is trusted twice as much and the second half.
    let evidence = Evidence {
        flags: vec![
            flag(1, 1, Severity::High, 100),
            flag(2, 2, Severity::High, 100),
        ],
        ..Evidence::default()
    };
    for (points, issuers, within) in [
        (124, 2, true),
        (125, 2, true),
        (126, 2, false),
        (125, 3, false),
        (0, 1, true),
    ] {
        let policies = policy(points, issuers, 0, "ignore");
        assert_eq!(
            can_announce(&policies, &evidence),
            within,
            "{points} of {issuers}"
        );
    }
    assert!(!can_announce(
        &policy(1, 0, 0, "ignore"),
        &Evidence::default()
    ));
}

#[test]
fn peers_alone_can_bring_a_measure_about_where_they_count() {
    let receipt = Receipt {
        position: position(1, 1),
        measure: Measure::Lock,
        ground: ReceiptBasis::Unnamed,
    };
    let evidence = Evidence {
        receipts: vec![receipt],
        ..Evidence::default()
    };
    for (counts, within) in [("count", true), ("ignore", false)] {
        assert_eq!(
            can_announce(&policy(0, 0, 500, counts), &evidence),
            within,
            "{counts}"
        );
    }
}

proptest! {
    /// Whatever the walk from instant to instant finds, this has not ruled out.
    #[test]
    fn nothing_that_comes_about_was_out_of_reach(
        flags in prop::collection::vec((1_u8..4, 1_u32..9, 0_usize..4, 1_u8..=100), 0..4),
        points in 1_u64..200,
        issuers in 0_u64..3,
    ) {
        let flags = flags.into_iter().map(|(number, micros, severity, confidence)| {
            flag(number, micros, Severity::ALL[severity], confidence)
        });
        let mut flags: Vec<Flag> = flags.collect();
        flags.sort_by_key(|flag| flag.position);
        let evidence = Evidence { flags, ..Evidence::default() };
        let policies = policy(points, issuers, 0, "ignore");
        let members: BTreeSet<MemberId> = (1..4).map(member).collect();
        let setting = EvaluationContext { policies: &policies, members: &members, view: Perspective::Consortium };
        let found = walk::transitions(&setting, &evidence, walk::Start::Beginning);
        prop_assert!(found.is_empty() || can_announce(&policies, &evidence), "{:?}", found);
    }
}
