//! Whether a healthy node also protects its lender. None of these findings changes the exit code.

use interlock_engine::charter::{Charter, ProtectionGap};
use interlock_i18n::msg;
use interlock_wire::v1;

use super::finding::{Finding, see};
use super::site::Site;
use crate::chain::Chain;
use crate::clock::now;
use crate::manual;

/// `sharing` is the result of the node's scan, if it has one.
pub(super) fn check(
    chain: &Chain,
    site: &Site<'_>,
    status: &v1::GetStatusResponse,
    sharing: Option<&v1::SharingStatus>,
    findings: &mut Vec<Finding>,
) {
    findings.push(stacking(chain));
    if status.counter.is_some() && site.config.counter.is_some() {
        findings.push(unshared_loans(sharing));
    }
    findings.extend(held_records(site, status, sharing));
    // A cluster without a standby has a finding of its own.
    if status.cluster.is_none() {
        findings.push(Finding::warning(
            "LONE_NODE",
            msg!(protection_lone_node),
            msg!(protection_lone_node_why),
            msg!(protection_lone_node_fix, see = see(manual::CLUSTER_SETUP)),
        ));
    }
}

fn stacking(chain: &Chain) -> Finding {
    const CHECK: &str = "STACKING";
    // A change of the members applies at once, and a new policy only from its effective date.
    let mut charter = Charter::clone(chain.charters.newest());
    charter.policy.clone_from(chain.charters.policy_at(now()));
    let what = match charter.stacking_gap() {
        None => return Finding::good(CHECK, msg!(protection_stacking)),
        Some(ProtectionGap::TooFewLenders { lenders, needed }) => {
            msg!(protection_too_few_lenders, lenders, needed)
        }
        Some(_) => msg!(protection_no_stacking_rule),
    };
    let fix = msg!(protection_stacking_fix, see = see(manual::COMMON_CHANGES));
    Finding::warning(CHECK, what, msg!(protection_stacking_why), fix)
}

fn unshared_loans(sharing: Option<&v1::SharingStatus>) -> Finding {
    const CHECK: &str = "UNSHARED_LOANS";
    let Some(sharing) = sharing else {
        return Finding::skipped(CHECK, msg!(protection_unshared_skipped));
    };
    let running = sharing.running_loans;
    if running == 0 {
        let why = msg!(protection_no_loans_why);
        return Finding::note(
            CHECK,
            msg!(protection_no_loans),
            why,
            see(manual::FIRST_NIGHT),
        );
    }
    if sharing.unshared_loans == 0 {
        return Finding::good(CHECK, msg!(protection_shared, running));
    }
    let what = msg!(protection_unshared, count = sharing.unshared_loans, running);
    Finding::warning(
        CHECK,
        what,
        msg!(protection_unshared_why),
        msg!(protection_unshared_fix),
    )
}

fn held_records(
    site: &Site<'_>,
    status: &v1::GetStatusResponse,
    sharing: Option<&v1::SharingStatus>,
) -> Vec<Finding> {
    let warning = |what| {
        let command = site.ask("breaker list");
        let fix = msg!(
            protection_held_fix,
            command,
            see = see(manual::HELD_RECORDS)
        );
        Finding::warning("HELD_RECORDS", what, msg!(protection_held_why), fix)
    };
    match sharing {
        Some(sharing) => {
            let mut held = Vec::from_iter(sharing.held_flags.clone());
            held.sort();
            held.into_iter()
                .map(|(member, count)| warning(msg!(protection_held, member, count)))
                .collect()
        }
        None if status.held_records > 0 => {
            vec![warning(msg!(
                protection_held_total,
                count = status.held_records
            ))]
        }
        None => Vec::new(),
    }
}
