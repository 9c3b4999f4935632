//! Shows the node's list of what leaves its lender unprotected, with the details that an operator needs.
//! Whether a condition holds is decided by `interlock_node::protection`, not here.

use interlock_client::Client;
use interlock_i18n::{Message, msg};
use interlock_node::protection::{self, stacking_gap};
use interlock_rules::charter::ProtectionGap;
use interlock_wire::v1;

use super::finding::{Finding, State, see};
use super::site::Site;
use super::{counter, expiry, loans};
use crate::chain::Chain;
use crate::clock::now;
use crate::manual;
use crate::times::time;

/// What the other checks have already read from the node.
pub(super) struct Details<'a> {
    pub chain: &'a Chain,
    pub site: &'a Site<'a>,
    pub status: &'a v1::GetStatusResponse,
    pub reporting: v1::ReportingStatus,
    pub tokens: Vec<v1::Token>,
}

pub(super) async fn check(
    node: &Client,
    details: &Details<'_>,
    findings: &mut Vec<Finding>,
) -> anyhow::Result<()> {
    let list = node.call(&v1::GetProtectionRequest {}).await?;
    for condition in &list.conditions {
        let described = details.describe(condition);
        // The checks of this node's own certificate and connection may have named the cause already.
        let is_reported = findings
            .iter()
            .any(|it| it.check == condition.code && it.state != State::Good);
        if described.is_empty() && !is_reported {
            findings.push(summary(condition));
        }
        findings.extend(described);
    }

    let mut unlisted = details.unlisted(&list);
    unlisted.retain(|finding| list.conditions.iter().all(|it| it.code != finding.check));
    findings.extend(unlisted);

    // A cluster without a standby has a finding of its own.
    if details.status.cluster.is_none() {
        findings.push(Finding::warning(
            "LONE_NODE",
            msg!(protection_lone_node),
            msg!(protection_lone_node_why),
            msg!(protection_lone_node_fix, see = see(manual::CLUSTER_SETUP)),
        ));
    }
    Ok(())
}

/// The finding for a condition of which only the list knows.
fn summary(condition: &v1::UnprotectedCondition) -> Finding {
    let v1::UnprotectedCondition { code, count, .. } = condition;
    let check = protection::codes().find(|it| it == code);
    let finding = Finding::warning(
        check.unwrap_or("UNPROTECTED"),
        msg!(
            unprotected,
            code,
            count = *count,
            deadline = time(condition.deadline)
        ),
        msg!(protection_why, since = time(condition.since)),
        see(manual::UNPROTECTED),
    );
    finding.saying(&condition.tokens.join(", "))
}

impl Details<'_> {
    /// The findings that name a condition's members, tokens or figures. Empty if there are no details.
    fn describe(&self, condition: &v1::UnprotectedCondition) -> Vec<Finding> {
        let Self {
            site, reporting, ..
        } = self;
        let counter = self
            .status
            .counter
            .iter()
            .filter(|it| it.problem.is_empty());
        let sharing = reporting.sharing.iter();
        match condition.code.as_str() {
            "COUNTER_BUDGET" => counter.map(|it| self.budget(it)).collect(),
            "COUNTER_GAPS" => counter.map(counter::gaps).collect(),
            "STALE_LOANS" => Vec::from_iter(loans::stale_loans(site, reporting)),
            "UNSHARED_LOANS" => sharing.map(unshared_loans).collect(),
            "HELD_RECORDS" => sharing.flat_map(|it| self.held_flags(it)).collect(),
            "MEMBER_SILENT" => {
                let members = reporting.silent_members.iter();
                members.filter_map(loans::silent_member).collect()
            }
            "NO_TRUSTEE" => {
                let former = reporting.flags_without_trustee.iter();
                former
                    .map(|(member, count)| loans::no_trustee(member, *count))
                    .collect()
            }
            "STACKING" => Vec::from_iter(stacking_gap(&self.chain.charters, now()).map(stacking)),
            "TOKEN" => expiry::tokens(site, &self.tokens, &condition.tokens),
            "BACKUP" => vec![self.no_backup()],
            _ => Vec::new(),
        }
    }

    /// What to say about the conditions that do not hold, or could not be checked.
    fn unlisted(&self, list: &v1::GetProtectionResponse) -> Vec<Finding> {
        let sharing = self.reporting.sharing.as_ref();
        let mut findings = vec![Finding::good("STACKING", msg!(protection_stacking))];
        if self.status.counter.is_some() && self.site.config.counter.is_some() {
            findings.push(shared_loans(sharing));
        }
        if let Some(time) = time(list.last_backup_at) {
            findings.push(Finding::good("BACKUP", msg!(doctor_last_backup, time)));
        }

        // Without a scan, it is unknown whether these records are still held.
        let count = self.status.held_records;
        if sharing.is_none() && count > 0 {
            findings.push(self.held(msg!(protection_held_total, count)));
        }
        findings
    }

    fn budget(&self, counter: &v1::CounterStatus) -> Finding {
        let mut finding = counter::budget(&self.status.member, counter.used, counter.budget);
        if counter.used >= counter.budget {
            finding.state = State::Wrong;
        }
        finding
    }

    fn held_flags(&self, sharing: &v1::SharingStatus) -> Vec<Finding> {
        let mut held = Vec::from_iter(sharing.held_flags.clone());
        held.sort();
        held.into_iter()
            .map(|(member, count)| self.held(msg!(protection_held, member, count)))
            .collect()
    }

    fn held(&self, what: Message) -> Finding {
        let command = self.site.ask("breaker list");
        Finding::warning(
            "HELD_RECORDS",
            what,
            msg!(protection_held_why),
            msg!(
                protection_held_fix,
                command,
                see = see(manual::HELD_RECORDS)
            ),
        )
    }

    fn no_backup(&self) -> Finding {
        let file = format!("{}-$(date +%F).interlock", self.site.config.member);
        let command = self.site.ask(&format!("store backup --out /backup/{file}"));
        Finding::warning(
            "BACKUP",
            msg!(doctor_no_backup),
            msg!(doctor_no_backup_why),
            Message::verbatim(command),
        )
    }
}

fn stacking(gap: ProtectionGap) -> Finding {
    let what = match gap {
        ProtectionGap::TooFewLenders { lenders, needed } => {
            msg!(protection_too_few_lenders, lenders, needed)
        }
        _ => msg!(protection_no_stacking_rule),
    };
    Finding::warning(
        "STACKING",
        what,
        msg!(protection_stacking_why),
        msg!(protection_stacking_fix, see = see(manual::COMMON_CHANGES)),
    )
}

fn unshared_loans(sharing: &v1::SharingStatus) -> Finding {
    let running = sharing.running_loans;
    Finding::warning(
        "UNSHARED_LOANS",
        msg!(protection_unshared, count = sharing.unshared_loans, running),
        msg!(protection_unshared_why),
        msg!(protection_unshared_fix),
    )
}

fn shared_loans(sharing: Option<&v1::SharingStatus>) -> Finding {
    const CHECK: &str = "UNSHARED_LOANS";
    match sharing.map(|it| it.running_loans) {
        None => Finding::skipped(CHECK, msg!(protection_unshared_skipped)),
        Some(0) => Finding::note(
            CHECK,
            msg!(protection_no_loans),
            msg!(protection_no_loans_why),
            see(manual::FIRST_NIGHT),
        ),
        Some(running) => Finding::good(CHECK, msg!(protection_shared, running)),
    }
}
