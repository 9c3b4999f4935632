//! Evidence in which nothing differs but who said it and when: what models of contagion speak of.

use interlock_record::{FeedNumber, IdType, Measure, MemberId, Position, Reason, Severity, Time};
use interlock_rules::evidence::{Evidence, Flag, Hold, Origin, Receipt, ReceiptBasis};
use interlock_rules::policy::{Policy, Schedule};
use interlock_rules::timeline::{EvaluationContext, Perspective, Timeline, timeline};
use itertools::Itertools as _;

use crate::events::FlagContent;
use interlock_trials::network::START_MICROS;

/// So many seconds after it all began.
pub fn second(second: u32) -> Time {
    Time::from_micros(START_MICROS + i64::from(second) * 1_000_000).unwrap_or(Time::MAX)
}

/// The member with this number. Their order is that of the numbers.
///
/// # Panics
/// Never: the id is short and of digits.
pub fn member(number: u32) -> MemberId {
    format!("m{number:010}")
        .parse()
        .expect("letters and digits")
}

/// A statement of a member at a second; it makes no other in that second.
pub fn position(number: u32, at: u32) -> Position {
    Position {
        time: second(at),
        member: member(number),
        feed: FeedNumber(1),
        sequence: u64::from(at) + 1,
        index: 0,
    }
}

/// A grave flag, of what its issuer saw itself, that stays.
pub fn flag(position: Position) -> Flag {
    flag_saying(SAID, position)
}

/// A flag that says this, of what its issuer saw itself just then, that stays.
pub(crate) fn flag_saying(said: FlagContent, position: Position) -> Flag {
    Flag {
        position,
        id_type: IdType::IdNumber,
        reason: said.reason,
        case: None,
        severity: said.severity,
        confidence: said.confidence,
        applied_measure: said.measure,
        observed_at: position.time,
        expires_at: None,
        origin: Origin::FirstHand,
        hold: Hold::Free,
        withdrawn_at: None,
        retracted_at: None,
        repaid_at: None,
    }
}

/// What such a flag says.
pub const SAID: FlagContent = FlagContent {
    reason: Reason::Other,
    severity: Severity::High,
    confidence: 100,
    measure: Measure::Lock,
};

/// Whether the consortium locks a subject that these members flag, each in the second of its number.
pub(crate) fn locks(policies: &Schedule, issuers: impl Iterator<Item = u32>) -> bool {
    let flags: Vec<Flag> = issuers
        .map(|number| flag(position(number, number)))
        .collect();
    // Who says nothing plays no part in this decision: there are no receipts.
    let members = &flags.iter().map(|flag| flag.position.member).collect();
    let setting = EvaluationContext {
        policies,
        members,
        view: Perspective::Consortium,
    };

    let evidence = Evidence {
        flags,
        ..Evidence::default()
    };
    let steps = timeline(&setting, &evidence).transitions;
    steps.iter().any(|step| step.to >= Measure::Lock)
}

/// The timeline of one of the first `members` members, under its own policy.
pub(crate) fn timeline_of(
    number: u32,
    members: u32,
    policy: &Policy,
    evidence: &Evidence,
) -> Timeline {
    let setting = EvaluationContext {
        policies: &Schedule::constant(policy.clone()),
        members: &(0..members).map(member).collect(),
        view: Perspective::Member(member(number)),
    };
    timeline(&setting, evidence)
}

/// A member's receipt at a second, which names no flags.
pub(crate) fn receipt(number: u32, at: u32, measure: Measure) -> Receipt {
    Receipt {
        position: position(number, at),
        measure,
        ground: ReceiptBasis::Unnamed,
    }
}

/// The policy file in which every flag of [`flag`]'s kind weighs 100 points and stays, and a lock asks
/// for what is given: lines of a rule, such as `issuers = 2`.
pub fn policy(head: &str, rules: &[&str]) -> String {
    let rules = rules
        .iter()
        .map(|rule| format!("[[measure.LOCK.rule]]\n{rule}\n"))
        .join("");
    format!(
        "version = 1\nissuer_cap = 100\nwitness_points = 100\n{head}\n\
         [reason.OTHER]\npoints = {{ LOW = 100, MEDIUM = 100, HIGH = 100, CRITICAL = 100 }}\n\
         max_life = \"36500d\"\nceiling = \"LOCK\"\n{rules}"
    )
}
