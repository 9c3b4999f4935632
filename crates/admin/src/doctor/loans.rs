//! Whether arrears are reported often enough, whether disputes keep reports from counting, and whether
//! the policy allows `renew_every`.

use interlock_client::Client;
use interlock_engine::local::LoanSettings;
use interlock_i18n::{Message, msg};
use interlock_record::Span;
use interlock_wire::v1;

use super::finding::{Finding, see};
use super::site::Site;
use crate::chain::Chain;
use crate::clock::now;
use crate::manual;
use crate::times::time;
use crate::wording::{printable, quoted};

/// How often the node is asked for the result of its scan. Each call waits up to three seconds.
const MAX_POLLS: usize = 10;

/// Has the node scan its store, and returns the result. `protection.rs` shows the conditions that it finds.
pub(super) async fn check(
    node: &Client,
    chain: &Chain,
    site: &Site<'_>,
    findings: &mut Vec<Finding>,
) -> anyhow::Result<Option<v1::ReportingStatus>> {
    let response = fetch(node).await?;
    findings.extend(disputed_loans(site, &response));
    let reporting = response.status;
    match &reporting {
        Some(reporting) if reporting.stale_loans == 0 => findings.extend(own_silence(reporting)),
        Some(_) => {}
        None => findings.push(unfinished_scan()),
    }

    let cap = LoanSettings::max_renewal(chain.charters.policy_at(now()));
    let interval = site.config.loans.renew_every;
    // The default fits itself to the policy.
    if interval > cap && interval != LoanSettings::DEFAULT_RENEWAL {
        findings.push(renewal_capped(site, interval, cap));
    }
    Ok(reporting)
}

/// The response has no `status` if the node's scan takes too long.
async fn fetch(node: &Client) -> Result<v1::GetReportingStatusResponse, interlock_client::Error> {
    let mut response = v1::GetReportingStatusResponse::default();
    for _ in 0..MAX_POLLS {
        response = node.call(&v1::GetReportingStatusRequest {}).await?;
        if response.status.is_some() {
            break;
        }
    }
    Ok(response)
}

fn disputed_loans(site: &Site<'_>, response: &v1::GetReportingStatusResponse) -> Option<Finding> {
    let count = response.disputed_loans;
    let mut numbers: Vec<_> = response
        .first_disputed_loans
        .iter()
        .map(|it| Message::verbatim(printable(it)))
        .collect();
    if count > numbers.len() as u64 {
        numbers.push(Message::verbatim("..."));
    }

    let loans = Message::list(numbers, msg!(separator_items))?;
    let mut finding = Finding::warning(
        "DISPUTED_LOANS",
        msg!(doctor_disputed_loans, count, loans),
        msg!(doctor_disputed_loans_why),
        msg!(
            doctor_disputed_loans_fix,
            command = site.ask("export stale-loans"),
            see = see(manual::REINSTATE)
        ),
    );
    finding.redacted = Some(msg!(doctor_disputed_loans, count, loans = "..."));
    Some(finding)
}

fn unfinished_scan() -> Finding {
    let mut finding = Finding::note(
        "STALE_LOANS",
        msg!(doctor_arrears_unchecked),
        msg!(doctor_arrears_unchecked_why),
        msg!(doctor_arrears_unchecked_fix),
    );
    finding.is_skipped = true;
    finding
}

pub(super) fn stale_loans(site: &Site<'_>, status: &v1::ReportingStatus) -> Option<Finding> {
    let decay = time(status.first_decay_at)?;
    let checked = time(status.checked_at)?;
    Some(Finding::warning(
        "STALE_LOANS",
        msg!(doctor_stale_loans, count = status.stale_loans, checked),
        msg!(doctor_stale_loans_why, decay),
        msg!(
            doctor_stale_loans_fix,
            command = site.ask("export stale-loans")
        ),
    ))
}

/// Tells a lender that has nothing to report why the other members are warned about it.
fn own_silence(status: &v1::ReportingStatus) -> Option<Finding> {
    let silent = status.own_silence.as_ref()?;
    let since = time(silent.last_flag_at)?;
    Some(Finding::note(
        "OWN_SILENCE",
        msg!(doctor_own_silence, since),
        msg!(doctor_own_silence_why, count = silent.unpaid_flags),
        msg!(doctor_own_silence_fix, see = see(manual::SILENT_MEMBER)),
    ))
}

pub(super) fn silent_member(silent: &v1::SilentMember) -> Option<Finding> {
    let since = time(silent.last_flag_at)?;
    Some(Finding::warning(
        "MEMBER_SILENT",
        msg!(doctor_member_silent, member = silent.member, since),
        msg!(doctor_member_silent_why, count = silent.unpaid_flags),
        msg!(doctor_member_silent_fix, see = see(manual::SILENT_MEMBER)),
    ))
}

pub(super) fn no_trustee(member: &str, count: u64) -> Finding {
    Finding::warning(
        "NO_TRUSTEE",
        msg!(doctor_no_trustee, member, count),
        msg!(doctor_no_trustee_why),
        msg!(doctor_no_trustee_fix, see = see(manual::MEMBERS_THAT_LEAVE)),
    )
}

fn renewal_capped(site: &Site<'_>, interval: Span, cap: Span) -> Finding {
    Finding::warning(
        "RENEW_EVERY",
        msg!(doctor_renewal_capped, interval, cap),
        msg!(doctor_renewal_capped_why),
        msg!(
            doctor_renewal_fix,
            interval = LoanSettings::DEFAULT_RENEWAL.min(cap),
            config = quoted(site.path)
        ),
    )
}

#[cfg(test)]
mod tests {
    use interlock_i18n::Language;

    #[test]
    fn an_unfinished_scan_counts_as_not_checked() {
        let text = super::unfinished_scan().text(Language::English);
        assert!(
            text.starts_with("skip ") && text.contains("do: run this command again"),
            "{text}"
        );
    }
}
