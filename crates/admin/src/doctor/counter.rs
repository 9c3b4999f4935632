//! How a node shares applications and loans, and whether its counter works.

use interlock_i18n::{Message, msg};
use interlock_wire::v1;

use super::files;
use super::finding::{Finding, see};
use super::site::Site;
use crate::chain::Chain;
use crate::clock::now;
use crate::manual;
use crate::wording::quoted;

/// With fewer groups, a count can show which lender a borrower has applied to.
const MIN_GROUPS: u32 = 5;

/// Whether the newest charter has activity rules that no counter serves. Must follow the checks of the files.
pub(super) fn check_activity_rules(site: &Site<'_>, findings: &mut Vec<Finding>) {
    let charters = match site.config.known_charters() {
        Ok(charters) => charters,
        Err(error) => {
            let has_named_cause = findings.iter().any(|it| it.check == "CHARTER");
            if !has_named_cause && !files::has_wrong_owner(findings) {
                findings.push(unreadable_charter(site).saying(&format!("{error:#}")));
            }
            return;
        }
    };
    if let Err(error) = site.config.check_activity_rules(&charters) {
        let finding = Finding::wrong(
            "COUNTER",
            msg!(doctor_no_counter),
            msg!(doctor_no_counter_why),
            see(manual::COUNTER_IN_CHARTER),
        );
        findings.push(finding.saying(&format!("{error:#}")));
    }
}

fn unreadable_charter(site: &Site<'_>) -> Finding {
    let command = site.interlock(&format!("store check --config {}", quoted(site.path)));
    Finding::wrong(
        "CHARTER",
        msg!(doctor_stored_charter),
        msg!(doctor_cannot_start_why),
        Message::verbatim(command),
    )
}

pub(super) fn check_settings(site: &Site<'_>, findings: &mut Vec<Finding>) {
    let Some(counter) = &site.config.counter else {
        return;
    };
    if counter
        .addresses
        .iter()
        .all(|it| *it == counter.addresses[0])
    {
        findings.push(Finding::warning(
            "COUNTER_ADDRESSES",
            msg!(doctor_counter_single),
            msg!(doctor_counter_single_why),
            msg!(doctor_counter_single_fix),
        ));
    }
    if site.config.local.simulated {
        findings.push(Finding::warning(
            "COUNTER_SIMULATED",
            msg!(doctor_counter_simulated),
            msg!(doctor_counter_down_why),
            msg!(doctor_counter_simulated_fix),
        ));
    }
}

pub(super) fn check_running(
    chain: &Chain,
    site: &Site<'_>,
    status: &v1::GetStatusResponse,
    findings: &mut Vec<Finding>,
) {
    let Some(counter) = &status.counter else {
        if site.config.counter.is_some() && status.configured_counter.is_none() {
            findings.push(Finding::wrong(
                "COUNTER",
                msg!(doctor_counter_unread),
                msg!(doctor_counter_unread_why),
                msg!(doctor_counter_restart_fix),
            ));
        }
        return;
    };

    findings.push(Finding::note(
        "ACTIVITY",
        msg!(doctor_counter_private),
        msg!(doctor_counter_private_why),
        msg!(doctor_counter_private_fix),
    ));

    if counter.unreadable_writes > 0 {
        findings.push(Finding::warning(
            "COUNTER_OUTBOX",
            msg!(doctor_unreadable_writes, count = counter.unreadable_writes),
            msg!(doctor_unreadable_writes_why),
            msg!(doctor_unreadable_writes_fix),
        ));
    }

    if counter.problem.is_empty() {
        findings.push(Finding::good("COUNTER", msg!(doctor_counter_up)));
        findings.push(groups(counter.groups));
        findings.extend(recovery(counter));
    } else if !chain.charters.policy_at(now()).has_case_disputes() {
        findings.push(old_policy());
    } else if !site.config.local.simulated {
        let finding = Finding::wrong(
            "COUNTER",
            msg!(doctor_counter_down, unsent = counter.unsent),
            msg!(doctor_counter_down_why),
            see(manual::COUNTER_UNUSABLE),
        );
        findings.push(finding.saying(&counter.problem));
    }
}

/// A warning, while the counter recovers from a loss.
fn recovery(counter: &v1::CounterStatus) -> Option<Finding> {
    let what = msg!(doctor_copies_resent);
    let why = msg!(doctor_copies_resent_why);
    (counter.resending || counter.recovering_until.is_some())
        .then(|| Finding::warning("COUNTER_COPIES", what, why, msg!(doctor_copies_resent_fix)))
}

/// The warning that entries which the counter has lost may still be missing.
pub(super) fn gaps(counter: &v1::CounterStatus) -> Finding {
    let what = if counter.own_entries_missing {
        msg!(doctor_own_entries_missing)
    } else {
        msg!(doctor_entries_missing)
    };
    Finding::warning(
        "COUNTER_GAPS",
        what,
        msg!(doctor_entries_missing_why),
        see(manual::COUNTER_GAPS),
    )
}

pub(super) fn old_policy() -> Finding {
    Finding::wrong(
        "COUNTER_POLICY",
        msg!(doctor_counter_policy),
        msg!(doctor_counter_down_why),
        msg!(doctor_counter_policy_fix, see = see(manual::COMMON_CHANGES)),
    )
}

pub(super) fn groups(groups: u32) -> Finding {
    let what = msg!(doctor_counter_groups, groups);
    if groups >= MIN_GROUPS {
        return Finding::good("COUNTER_GROUPS", what);
    }
    Finding::warning(
        "COUNTER_GROUPS",
        what,
        msg!(doctor_counter_groups_why),
        msg!(doctor_counter_groups_fix),
    )
}

/// The warning that much of a member's budget is used.
pub(super) fn budget(member: &str, used: u64, budget: u64) -> Finding {
    Finding::warning(
        "COUNTER_BUDGET",
        msg!(doctor_counter_budget, member, used, budget),
        msg!(doctor_counter_budget_why),
        see(manual::COUNTER_BUDGETS),
    )
}
