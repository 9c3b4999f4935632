//! The node itself: whether it runs and signs, and what it says is wrong.

use interlock_client::view::{LossView, ReadinessView};
use interlock_i18n::{Message, msg};
use interlock_wire::v1;

use super::clock::{self, ClockOwner};
use super::finding::{Finding, State, see};
use super::signer;
use super::site::Site;
use crate::manual;
use crate::times::{LocalTime, time};
use crate::wording::quoted;

/// The node does not run: how to start it.
pub(super) fn not_running(site: &Site<'_>, findings: &mut Vec<Finding>) {
    let start = site.start();
    let is_first = !findings.iter().any(|finding| finding.state == State::Wrong);
    let mut fix = if is_first {
        Message::verbatim(start)
    } else {
        msg!(doctor_not_running_fix, command = start)
    };
    if site.is_service() {
        let log = site.users.as_root("journalctl -u interlock -n 20");
        fix = msg!(doctor_service_log_fix, fix, command = log);
    }
    findings.push(Finding::wrong(
        "RUNNING",
        msg!(doctor_not_running),
        msg!(doctor_not_running_why),
        fix,
    ));
}

pub(super) fn running(status: &v1::GetStatusResponse) -> Finding {
    Finding::good(
        "RUNNING",
        msg!(
            doctor_running,
            member = status.member,
            version = status.version
        ),
    )
}

/// What the node says of itself.
pub(super) fn check(site: &Site<'_>, status: &v1::GetStatusResponse, findings: &mut Vec<Finding>) {
    let clock = status.clock.clone().unwrap_or_default();
    let is_standby = status
        .cluster
        .as_ref()
        .is_some_and(|cluster| !cluster.is_leader);
    let owner = if is_standby {
        ClockOwner::Leader
    } else {
        ClockOwner::ThisNode
    };
    let is_clock_wrong = clock::check_compared(&clock, owner, &site.users, findings);

    let is_outvoted = matches!(
        clock.problem_diagnostic.as_ref().map(v1::Diagnostic::code),
        Some(v1::DiagnosticCode::ClockSkewed | v1::DiagnosticCode::ClockBehindRecords)
    );
    if !is_outvoted && let Some(since) = time(clock.unconfirmed_since) {
        findings.push(Finding::warning(
            "CLOCK_UNCONFIRMED",
            msg!(doctor_clock_unconfirmed, since),
            msg!(doctor_clock_unconfirmed_why),
            msg!(
                doctor_clock_unconfirmed_fix,
                command = site.ask("node clock confirm")
            ),
        ));
    }

    check_signing(site, status, is_clock_wrong, findings);
    check_records(site, status, findings);

    if !status.not_listening.is_empty() {
        let finding = Finding::wrong(
            "ADDRESS",
            msg!(doctor_not_listening),
            msg!(doctor_not_listening_why),
            see(manual::MOVE_A_NODE),
        );
        findings.push(finding.reported(
            &status.not_listening,
            status.not_listening_diagnostic.as_ref(),
        ));
    }

    let is_unresolved = status
        .charters
        .as_ref()
        .is_some_and(|it| !it.unresolved.is_empty());
    if is_unresolved || !status.charter_rivals.is_empty() {
        findings.push(Finding::wrong(
            "CHARTER_FORK",
            msg!(doctor_charter_fork),
            msg!(doctor_charter_fork_why),
            msg!(
                doctor_charter_fork_fix,
                command = site.ask("charter propose --resolves --publish"),
                see = see(manual::CHARTER_FORK)
            ),
        ));
    }
}

/// Warns of a degraded node, unless a fault has been found already. One cause gets one finding.
pub(super) fn check_readiness(verdict: &ReadinessView, findings: &mut Vec<Finding>) {
    match verdict.warning() {
        None => findings.push(Finding::good("READINESS", msg!(doctor_ready))),
        Some(_) if findings.iter().any(|finding| finding.state == State::Wrong) => {}
        Some(warning) => findings.push(Finding::warning(
            "READINESS",
            warning,
            msg!(doctor_degraded_why),
            see(manual::READINESS),
        )),
    }
}

fn check_signing(
    site: &Site<'_>,
    status: &v1::GetStatusResponse,
    is_clock_wrong: bool,
    findings: &mut Vec<Finding>,
) {
    if status.not_signing.is_empty() {
        findings.push(Finding::good("SIGNING", msg!(doctor_signing)));
        return;
    }

    // One clock is one fault.
    let clock_problem = status
        .clock
        .as_ref()
        .and_then(|it| it.problem_diagnostic.as_ref());
    let says_clock = clock_problem
        .zip(status.not_signing_diagnostic.as_ref())
        .is_some_and(|(clock, signing)| clock.code == signing.code);
    if is_clock_wrong && says_clock {
        return;
    }

    let show = site.ask("node peers");
    let fix = match status
        .not_signing_diagnostic
        .as_ref()
        .map(v1::Diagnostic::code)
    {
        Some(v1::DiagnosticCode::SignerFailed) => signer::fix(site),
        Some(v1::DiagnosticCode::FeedRetired) => see(manual::LOST_FEED_KEY),
        _ => msg!(
            doctor_not_signing_fix,
            command = show,
            see = see(manual::NOT_SIGNING)
        ),
    };

    let finding = Finding::wrong(
        "SIGNING",
        msg!(doctor_not_signing),
        msg!(doctor_not_signing_why),
        fix,
    );
    findings.push(finding.reported(&status.not_signing, status.not_signing_diagnostic.as_ref()));
}

fn fetch_pepper(site: &Site<'_>) -> Message {
    let command = site.interlock(&format!("key fetch-pepper --config {}", quoted(site.path)));
    msg!(
        doctor_fetch_pepper_fix,
        command,
        see = see(manual::NEW_PEPPER)
    )
}

fn old_pepper_missing(site: &Site<'_>, epoch: u32) -> Finding {
    Finding::wrong(
        "PEPPER",
        msg!(doctor_old_pepper_missing, epoch),
        msg!(doctor_old_pepper_missing_why),
        fetch_pepper(site),
    )
}

fn lost_commits(site: &Site<'_>, loss: &LossView) -> Finding {
    let what = match (loss.since.map(LocalTime), loss.until().map(LocalTime)) {
        (Some(since), Some(until)) => msg!(doctor_lost_commits_between, since, until),
        _ => msg!(doctor_lost_commits),
    };
    let command = site.ask("store acknowledge --why \"data entered again\"");
    let see = see(manual::LOST_COMMITS);
    let fix = if loss.restored {
        msg!(doctor_restored_fix, command, see)
    } else {
        msg!(doctor_lost_commits_fix, command, see)
    };
    Finding::wrong("LOST_COMMITS", what, msg!(doctor_lost_commits_why), fix)
}

fn voided_records(site: &Site<'_>) -> Finding {
    let list = site.ask("charter voided");
    let command = site.ask("store acknowledge --why \"records sent again\"");
    Finding::wrong(
        "VOIDED_RECORDS",
        msg!(doctor_voided_records),
        msg!(doctor_voided_records_why),
        msg!(doctor_voided_records_fix, command, list),
    )
}

fn check_records(site: &Site<'_>, status: &v1::GetStatusResponse, findings: &mut Vec<Finding>) {
    if let Some(loss) = status.loss.clone().map(LossView::from) {
        findings.extend((!loss.is_store_intact()).then(|| lost_commits(site, &loss)));
        findings.extend((loss.voided_records > 0).then(|| voided_records(site)));
    }

    if let Some(charter) = &status.unreadable_charter {
        findings.push(Finding::wrong(
            "PROGRAM_VERSION",
            msg!(doctor_charter_unreadable, version = charter.version),
            msg!(doctor_charter_unreadable_why),
            see(manual::UPGRADE),
        ));
    }

    if status.missing_pepper > 0 {
        findings.push(Finding::wrong(
            "PEPPER",
            msg!(doctor_next_pepper_missing, epoch = status.missing_pepper),
            msg!(doctor_next_pepper_missing_why),
            fetch_pepper(site),
        ));
    }
    findings.extend(
        status
            .missing_old_peppers
            .iter()
            .map(|epoch| old_pepper_missing(site, *epoch)),
    );

    if let Some(count @ 1..) = status.customers.as_ref().map(|it| it.without_newest_tag) {
        findings.push(Finding::warning(
            "CUSTOMERS",
            msg!(doctor_customers_outdated, count),
            msg!(doctor_customers_outdated_why),
            Message::verbatim(site.ask("customers import FILE")),
        ));
    }

    if status.unavailable_statements > 0 {
        findings.push(Finding::warning(
            "CONTENT_UNAVAILABLE",
            msg!(
                doctor_content_unavailable,
                count = status.unavailable_statements
            ),
            msg!(doctor_content_unavailable_why),
            msg!(doctor_content_unavailable_fix),
        ));
    } else if status.missing_statements > 0 {
        findings.push(Finding::warning(
            "CATCHING_UP",
            msg!(doctor_catching_up, count = status.missing_statements),
            msg!(doctor_catching_up_why),
            msg!(doctor_catching_up_fix),
        ));
    }
}
