//! The policy, as text for the nodes and as arithmetic for the model. It has no decay or hysteresis, so
//! a measure depends only on the present facts.

use interlock_test_support::program::complete_policy;
use interlock_wire::v1::{Measure, Severity};

use crate::lifecycle::cast::{LENDERS, Lender};
use crate::lifecycle::history::Status;

/// Times and durations are in seconds.
pub(crate) const DAY: i64 = 86_400;
pub(crate) const NOTICE_DELAY: i64 = 2;
pub(crate) const FLAG_LIFE: i64 = 100 * DAY;
pub(crate) const DISPUTE_DEADLINE: i64 = 20 * DAY;
pub(super) const DISPUTE_REST: i64 = 90 * DAY;
pub(super) const APPLICATION_WINDOW: i64 = 7 * DAY;
/// Every loan is granted at time 0, so this is also when loans stop counting.
pub(super) const LOAN_WINDOW: i64 = 1_100 * DAY;

/// The points from which each measure applies. Policies differ in nothing else.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Thresholds {
    #[default]
    Usual,
    /// Any single flag leads to a more severe measure than usual.
    Strict,
    Unreachable,
}

impl Thresholds {
    fn points(self) -> [(Measure, u32); 5] {
        let measures = [
            Measure::Observe,
            Measure::Review,
            Measure::ZeroLimit,
            Measure::Freeze,
            Measure::Lock,
        ];
        let points = match self {
            Self::Usual => [10, 25, 50, 80, 90],
            Self::Strict => [5, 10, 25, 50, 80],
            Self::Unreachable => [500, 600, 700, 800, 900],
        };
        std::array::from_fn(|index| (measures[index], points[index]))
    }
}

pub(crate) fn text(version: u32, thresholds: Thresholds, has_counter: bool) -> String {
    let life = format!("max_life = \"{FLAG_LIFE}s\"");
    let flat = "points = { LOW = 50, MEDIUM = 50, HIGH = 50, CRITICAL = 50 }";
    let victim = format!("[reason.IDENTITY_THEFT_VICTIM]\n{flat}\n{life}\nceiling = \"REVIEW\"");
    let victim = if version >= 3 { &victim } else { "" };
    let rules = thresholds.points().map(|(measure, points)| {
        format!(
            "[[measure.{}.rule]]\npoints = {points}\n",
            measure_name(measure)
        )
    });
    let activity = format!(
        r#"[[activity]]
kind = "APPLIED"
within = "{APPLICATION_WINDOW}s"
lenders = 2
measure = "REDUCE_LIMIT"
[[activity]]
kind = "GRANTED"
within = "{LOAN_WINDOW}s"
lenders = 2
measure = "OBSERVE""#
    );
    let activity = if has_counter { &activity } else { "" };
    complete_policy(&format!(
        r#"version = {version}
notice_delay = "{NOTICE_DELAY}s"
exit_percent = 100
witness_points = 1
dispute_deadline = "{DISPUTE_DEADLINE}s"
dispute_rest = "{DISPUTE_REST}s"
[id_type.PHONE]
ceiling = "REVIEW"
[reason.OVERDUE]
points = {{ LOW = 10, MEDIUM = 25, HIGH = 50, CRITICAL = 80 }}
{life}
ceiling = "LOCK"
[reason.FRAUD_SUSPECTED]
{flat}
{life}
ceiling = "LOCK"
{victim}
[cure.REPAID]
reasons = ["OVERDUE"]
scope = "own"
percent = 0
{activity}
{}"#,
        rules.concat()
    ))
}

/// A measure as files and the command line spell it.
pub(crate) fn measure_name(measure: Measure) -> &'static str {
    measure.as_str_name().trim_start_matches("MEASURE_")
}

/// The severity of the flag that a status calls for.
pub(crate) fn severity(status: Status) -> Option<Severity> {
    match status {
        Status::Overdue(..30) => Some(Severity::Low),
        Status::Overdue(30..60) => Some(Severity::Medium),
        Status::Overdue(60..90) => Some(Severity::High),
        Status::Overdue(_) | Status::WrittenOff => Some(Severity::Critical),
        _ => None,
    }
}

/// The measure for OVERDUE flags, each with its ceiling. A lender counts once, with its worst loan.
pub(super) fn for_arrears(
    flags: &[(Lender, Severity, Measure)],
    thresholds: Thresholds,
) -> Measure {
    let points = |lender, measure| {
        let supporting = flags
            .iter()
            .filter(|(by, _, ceiling)| *by == lender && *ceiling >= measure);
        supporting
            .map(|(_, severity, _)| [0, 10, 25, 50, 80][*severity as usize])
            .max()
    };
    let met = thresholds
        .points()
        .into_iter()
        .rfind(|(measure, threshold)| {
            LENDERS
                .iter()
                .filter_map(|lender| points(*lender, *measure))
                .sum::<u32>()
                >= *threshold
        });
    met.map_or(Measure::None, |(measure, _)| measure)
}

/// The measure for applications and running loans at these numbers of lenders.
pub(super) fn for_activity(applied_at: usize, lending: usize) -> Measure {
    match (applied_at, lending) {
        (2.., _) => Measure::ReduceLimit,
        (_, 2..) => Measure::Observe,
        _ => Measure::None,
    }
}
