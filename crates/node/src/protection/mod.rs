//! The conditions under which a lender is not fully protected, although its node may be ready.
//!
//! Only [`conditions`] judges them, for `doctor`, the metrics and the console alike. The API
//! gathers its facts. Nothing here affects readiness, because backends stop lending on degraded answers.

use std::collections::BTreeSet;
use std::ops::Range;

use interlock_engine::ledger::rows::{ImportRow, ImportState, LoanListRow, RefusalsRow};
use interlock_record::{Span, Time};
use interlock_rules::charter::{Charter, Charters, ProtectionGap};
use interlock_wire::sibling::NodeFacts;
use interlock_wire::{timestamp, v1};
use prost_types::Timestamp;

/// How long before their end certificates and tokens are listed.
const EXPIRY_NOTICE: Span = Span::from_days(30);
/// The greatest age of the last backup.
const BACKUP_WITHIN: Span = Span::from_days(2);
/// The age at which an open import is listed, and the one at which it no longer is.
const UNFINISHED_IMPORT_AGES: Range<Span> = Span::from_secs(3_600)..Span::from_days(7);
/// The share of the budget at the counter from which it is listed. Drawdown checks stop at 80%.
const BUDGET_PERCENT: u64 = 60;

/// What the conditions depend on. A fact that is unknown raises none.
#[derive(Debug, Default)]
pub struct Facts {
    /// `None` if the member uses no counter.
    pub counter: Option<v1::CounterStatus>,
    /// The result of the last background scan.
    pub reporting: v1::ReportingStatus,
    /// The state of the brake.
    pub brake: v1::BrakeStatus,
    /// The stored tokens of the API.
    pub tokens: Vec<v1::Token>,
    /// The number of registered customers.
    pub customers: u64,
    /// The refused loan reports that have not expired.
    pub refusals: RefusalsRow,
    /// The complete lists of loans.
    pub lists: Vec<LoanListRow>,
    /// The latest imports, the newest first.
    pub imports: Vec<ImportRow>,
    /// The time of the last backup. Without one, since when the node has been running.
    pub unsaved_since: Option<Time>,
    /// One for each of the member's nodes.
    pub nodes: Vec<NodeFacts>,
}

/// The extent of a condition. It holds if the count is not 0.
#[derive(Default)]
struct Extent {
    count: u64,
    since: Option<Time>,
    tokens: Vec<String>,
    deadline: Option<Time>,
}

/// All that a rule may look at.
#[derive(Clone, Copy)]
struct Inputs<'a> {
    facts: &'a Facts,
    charters: &'a Charters,
    now: Time,
}

type Rule = fn(Inputs<'_>) -> Extent;

/// Every condition, the most urgent first. Its code is also its `check` in `doctor`, and needs a sentence
/// in the catalogue and a remedy in the troubleshooting guide.
const RULES: [(&str, Rule); 21] = [
    ("COUNTER", unusable_counter),
    ("FAILING_CALLS", failing_calls),
    ("NO_CUSTOMERS", no_customers),
    ("BRAKE", brake),
    ("MISSING_REPORTS", missing_reports),
    ("REFUSED_REPORTS", refused_reports),
    ("UNFINISHED_IMPORT", unfinished_imports),
    ("UNCONFIRMED_LIST", unconfirmed_lists),
    ("ABSENT_LOANS", absent_loans),
    ("UNREPORTED_ARREARS", unreported_arrears),
    ("COUNTER_BUDGET", budget),
    ("STALE_LOANS", stale_loans),
    ("UNSHARED_LOANS", unshared_loans),
    ("HELD_RECORDS", held_flags),
    ("COUNTER_GAPS", counter_gaps),
    ("MEMBER_SILENT", silent_members),
    ("NO_TRUSTEE", flags_without_trustee),
    ("STACKING", stacking),
    ("TOKEN", expiring_tokens),
    ("API_CERTIFICATE", certificates),
    ("BACKUP", no_backup),
];

/// The codes of all conditions.
pub fn codes() -> impl Iterator<Item = &'static str> {
    RULES.iter().map(|(code, _)| *code)
}

/// The conditions that hold at `now`, the most urgent first.
pub fn conditions(facts: &Facts, charters: &Charters, now: Time) -> Vec<v1::UnprotectedCondition> {
    let holding = RULES.iter().filter_map(|(code, rule)| {
        let extent = rule(Inputs {
            facts,
            charters,
            now,
        });
        (extent.count > 0).then(|| v1::UnprotectedCondition {
            code: (*code).to_owned(),
            count: extent.count,
            since: extent.since.map(timestamp),
            tokens: extent.tokens,
            deadline: extent.deadline.map(timestamp),
        })
    });
    holding.collect()
}

/// Why someone who borrows once from each lender is never asked for proof, if that is so at `now`.
pub fn stacking_gap(charters: &Charters, now: Time) -> Option<ProtectionGap> {
    // A change of the members applies at once, and a new policy only from its effective date.
    let mut charter = Charter::clone(charters.newest());
    charter.policy.clone_from(charters.policy_at(now));
    charter.stacking_gap()
}

/// Whether more than a tenth of the loans lack a report. A few always leave a list without a last one.
pub const fn are_too_many_unreported(reporting: &v1::ReportingStatus) -> bool {
    reporting.unreported_loans > reporting.open_loans / 10
}

/// From when on a certificate that ends at this time is listed.
pub const fn expiry_notice(end: Time) -> Time {
    end.minus(EXPIRY_NOTICE)
}

impl From<u64> for Extent {
    fn from(count: u64) -> Self {
        Self::new(count, None)
    }
}

impl Extent {
    const fn new(count: u64, since: Option<Time>) -> Self {
        Self {
            count,
            since,
            tokens: Vec::new(),
            deadline: None,
        }
    }

    /// Counts cases, each with its start if that is known.
    fn of_cases(starts: impl Iterator<Item = Option<Time>>) -> Self {
        let starts: Vec<_> = starts.collect();
        Self::new(starts.len() as u64, starts.into_iter().flatten().min())
    }

    /// Counts different tokens, each with the start of its case.
    fn of_tokens<'a>(cases: impl Iterator<Item = (&'a String, Option<Time>)>) -> Self {
        let (names, starts): (BTreeSet<_>, Vec<_>) = cases.unzip();
        Self {
            count: names.len() as u64,
            since: starts.into_iter().flatten().min(),
            tokens: names.into_iter().cloned().collect(),
            deadline: None,
        }
    }
}

fn time(at: Option<Timestamp>) -> Option<Time> {
    interlock_wire::time(&at?).ok()
}

/// The counter's figures are unknown while it cannot be used.
fn usable_counter(facts: &Facts) -> Option<&v1::CounterStatus> {
    facts.counter.as_ref().filter(|it| it.problem.is_empty())
}

fn unusable_counter(Inputs { facts, .. }: Inputs<'_>) -> Extent {
    let nodes = facts.nodes.iter().filter(|it| it.lacks_counter);
    Extent::of_cases(nodes.map(|it| time(it.counter_lost_at)))
}

/// Its count is the percentage that is used.
fn budget(Inputs { facts, .. }: Inputs<'_>) -> Extent {
    let percent = usable_counter(facts).map_or(0, |counter| {
        let used = counter.used.saturating_mul(100);
        used.checked_div(counter.budget).unwrap_or(100)
    });
    if percent < BUDGET_PERCENT {
        return Extent::default();
    }
    percent.into()
}

fn counter_gaps(Inputs { facts, .. }: Inputs<'_>) -> Extent {
    let has_gaps =
        usable_counter(facts).is_some_and(|it| it.own_entries_missing || it.entries_missing);
    u64::from(has_gaps).into()
}

fn failing_calls(Inputs { facts, .. }: Inputs<'_>) -> Extent {
    let callers = facts.nodes.iter().flat_map(|it| &it.failing_callers);
    Extent::of_tokens(callers.map(|(name, since)| (name, time(Some(*since)))))
}

fn no_customers(Inputs { facts, .. }: Inputs<'_>) -> Extent {
    let is_followed = facts.nodes.iter().any(|it| it.customer_streams > 0);
    if !is_followed || facts.customers > 0 {
        return Extent::default();
    }
    facts.reporting.open_loans.into()
}

fn brake(Inputs { facts, .. }: Inputs<'_>) -> Extent {
    Extent::new(facts.brake.waiting, time(facts.brake.engaged_at))
}

fn missing_reports(Inputs { facts, .. }: Inputs<'_>) -> Extent {
    let reporting = &facts.reporting;
    if !are_too_many_unreported(reporting) {
        return Extent::default();
    }
    Extent::new(reporting.unreported_loans, time(reporting.unreported_since))
}

/// A later import of the same kind and list has made up for an open one.
fn unfinished_imports(Inputs { facts, now, .. }: Inputs<'_>) -> Extent {
    let mut finished = BTreeSet::new();
    let open = facts.imports.iter().filter(|import| {
        let source = (import.file.kind, &import.file.list);
        if import.state() == ImportState::Finished {
            finished.insert(source);
        }
        import.state() == ImportState::Open && !finished.contains(&source)
    });
    let starts = open.filter_map(|it| Time::from_micros(it.started_at));
    let listed = starts.filter(|at| UNFINISHED_IMPORT_AGES.contains(&now.since(*at)));
    Extent::of_cases(listed.map(Some))
}

fn refused_reports(Inputs { facts, .. }: Inputs<'_>) -> Extent {
    Extent::new(facts.refusals.count(), facts.refusals.since())
}

fn unconfirmed_lists(Inputs { facts, .. }: Inputs<'_>) -> Extent {
    let lists = facts.lists.iter().filter(|it| it.totals.unconfirmed > 0);
    let since = lists.clone().filter_map(|it| it.shrunk_at).min();
    let count = lists.map(|it| it.totals.unconfirmed).sum();
    Extent::new(count, since.and_then(Time::from_micros))
}

fn absent_loans(Inputs { facts, .. }: Inputs<'_>) -> Extent {
    Extent {
        deadline: time(facts.reporting.first_absence_deadline),
        ..facts.reporting.absent_loans.into()
    }
}

/// A job that has stopped is one condition, and `missing_reports` is that.
fn unreported_arrears(Inputs { facts, .. }: Inputs<'_>) -> Extent {
    if are_too_many_unreported(&facts.reporting) {
        return Extent::default();
    }
    facts.reporting.unreported_flagged_loans.into()
}

fn stale_loans(Inputs { facts, .. }: Inputs<'_>) -> Extent {
    facts.reporting.stale_loans.into()
}

fn unshared_loans(Inputs { facts, .. }: Inputs<'_>) -> Extent {
    let sharing = facts.reporting.sharing.as_ref();
    sharing.map_or(0, |it| it.unshared_loans).into()
}

fn held_flags(Inputs { facts, .. }: Inputs<'_>) -> Extent {
    let sharing = facts.reporting.sharing.iter();
    let flags = sharing.flat_map(|it| it.held_flags.values());
    flags.sum::<u64>().into()
}

fn silent_members(Inputs { facts, .. }: Inputs<'_>) -> Extent {
    let members = facts.reporting.silent_members.iter();
    Extent::of_cases(members.map(|it| time(it.last_flag_at)))
}

fn flags_without_trustee(Inputs { facts, .. }: Inputs<'_>) -> Extent {
    let flags = facts.reporting.flags_without_trustee.values();
    flags.sum::<u64>().into()
}

fn stacking(Inputs { charters, now, .. }: Inputs<'_>) -> Extent {
    u64::from(stacking_gap(charters, now).is_some()).into()
}

fn expiring_tokens(Inputs { facts, now, .. }: Inputs<'_>) -> Extent {
    let expiring = facts.tokens.iter().filter_map(|token| {
        let end = time(token.expires_at)?;
        // A token for a day is not listed for most of that day.
        let life = end.since(time(token.created_at)?);
        let last_third = end.minus(Span::from_micros(life.micros() / 3)?);
        let since = expiry_notice(end).max(last_third);
        (since <= now).then_some((&token.name, Some(since)))
    });
    Extent::of_tokens(expiring)
}

fn certificates(Inputs { facts, now, .. }: Inputs<'_>) -> Extent {
    let ends = facts
        .nodes
        .iter()
        .filter_map(|it| time(it.certificate_ends_at));
    let expiring = ends.filter(|end| expiry_notice(*end) <= now);
    // The notice may have begun before the certificate was installed.
    Extent::of_cases(expiring.map(|end| (end <= now).then_some(end)))
}

fn no_backup(Inputs { facts, now, .. }: Inputs<'_>) -> Extent {
    let due = facts.unsaved_since.map(|it| it.plus(BACKUP_WITHIN));
    Extent::of_cases(due.into_iter().filter(|it| *it < now).map(Some))
}

#[cfg(test)]
mod tests;
