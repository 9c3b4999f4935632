//! Warnings for those who draft, sign or apply a version.

use interlock_client::Client;
use interlock_record::{MemberId, Time};
use interlock_rules::charter::{Charter, Charters, SUPERSEDE_RULES, Status};

use super::change::changes;
use super::counter::note_counter;
use super::open_drafts::OpenDrafts;
use super::schedule::scheduled;
use super::signers::abridged;
use crate::chain::CharterFile;
use crate::manual::LEAVING;
use crate::times::LocalTime;
use crate::wording::{Say, or_dash, short};

/// Names the versions that `next` supersedes or discards, and the policies that still apply before it.
pub fn warn_of_other_versions(known: &CharterFile, next: &Charter, say: Say) {
    note_superseding(known.newest(), next, say);
    warn_of_interim_policies(known, next, say);
    note_counter(known.newest(), next, say);
    warn_of_departures(known.newest(), next, say);
    if let Some(charters) = known.charters() {
        note_brought_forward(charters, next, say);
        warn_of_discarded(charters, next, say);
    }
}

/// Lists the pending changes that take effect earlier through `next`, which its own changes omit.
fn note_brought_forward(charters: &Charters, next: &Charter, say: Say) {
    let Some(from) = next.effective_from else {
        return;
    };
    let own = changes(charters.newest(), next);
    for change in changes(charters.at(from), next) {
        if is_scheduled(&change.key) && !own.contains(&change) {
            say(&format!("note: brought forward: {change}"));
        }
    }
}

/// Whether a change of this key waits for the version's effective date.
fn is_scheduled(key: &str) -> bool {
    ["policy.", "limits.", "pepper_", "rules"]
        .iter()
        .any(|prefix| key.starts_with(prefix))
        || key
            .split('.')
            .any(|part| ["quota", "allowance", "group"].contains(&part))
}

/// Warns that a member's group has signed the competing drafts with these hashes.
pub fn warn_of_signed_rivals(member: &str, rivals: &[String], say: Say) {
    for rival in rivals {
        say(&format!(
            "warning: {member}'s group has signed the competing draft {}. If both reach a quorum and are applied at different nodes, they can conflict",
            short(rival)
        ));
    }
}

/// Prints what `policy check` says about the version's policy.
pub fn warn_of_policy(charter: &Charter, say: Say) {
    for warning in charter.policy_warnings() {
        say(&format!(
            "warning: the policy of version {}: {warning}",
            charter.version
        ));
    }
}

/// Prints what is probably unintended in a first charter, which can still change without a vote.
pub fn warn_founders(charter: &Charter, say: Say) {
    warn_of_policy(charter, say);
    for gap in charter.protection_gaps() {
        say(&format!("warning: {gap}"));
    }
}

/// Warns of each former member for which `next` leaves nobody to report repayments.
pub fn warn_of_departures(previous: &Charter, next: &Charter, say: Say) {
    for (&member, state) in &next.members {
        if state.status != Status::Active
            && previous.has_active_feed(member)
            && !next.has_active_feed(member)
        {
            say(&format!(
                "warning: the flags of {member} go on counting, and nobody can report their repayment. Unless {member} recalled them before this version was proposed, it needs a trustee: see {LEAVING}"
            ));
        }
    }
}

/// Says what becomes of the last statements of a member that is removed or suspended.
pub fn note_departure(member: MemberId, say: Say) {
    say(&format!(
        "note: repayments that {member} reports from now on will be void. Once this version is applied, have {member} run `interlock charter voided`, because its last records may reach no other node"
    ));
}

/// Says that `next` supersedes pending versions, which its changed keys do not show.
pub fn note_superseding(previous: &Charter, next: &Charter, say: Say) {
    if next.previous == Some(previous.id())
        && let Some(from) = next.effective_from
        && Some(from) <= previous.effective_from
    {
        say(&format!(
            "note: version {} supersedes every version that would take effect at {} or later",
            next.version,
            LocalTime(from)
        ));
        if Some(from) < previous.effective_from {
            say(
                "note: the pending changes that it keeps, including any new pepper, move to that time",
            );
        }
    }
}

/// Warns of each pending policy that would still apply before the new policy of `next`.
fn warn_of_interim_policies(known: &CharterFile, next: &Charter, say: Say) {
    if !policies_differ(known.newest(), next) {
        return;
    }
    let mut before: Option<&Charter> = None;
    for charter in scheduled(known) {
        let from = charter.effective_from;
        if next.issued_at < from
            && from < next.effective_from
            && before.is_none_or(|before| policies_differ(before, charter))
            && policies_differ(charter, next)
        {
            say(&format!(
                "warning: the policy of version {} still takes effect first, at {}. However briefly it applies, exit_percent can keep the measures that it imposes. If it is wrong, propose with --supersede and that date, which needs rules {SUPERSEDE_RULES}",
                charter.version,
                LocalTime(from.unwrap_or(Time::MIN))
            ));
        }
        before = Some(charter);
    }
}

/// Lists what `next` lacks of each conflicting branch that it discards.
pub fn warn_of_discarded(charters: &Charters, next: &Charter, say: Say) {
    if next.resolves.is_empty() {
        if charters.rivals().is_some() {
            say("warning: the charter has forked, so nodes refuse any version without --resolves");
        }
        return;
    }
    for unknown in next
        .resolves
        .iter()
        .filter(|id| charters.known().all(|it| it.id() != **id))
    {
        say(&format!(
            "warning: this can discard version {} and its successors. That version is unknown here, so the changes that would be lost are not shown",
            short(&unknown.to_string())
        ));
    }
    for tip in charters.unresolved_tips() {
        let made = changes(charters.branch_point(tip), tip);
        let mut lost = changes(tip, next);
        lost.retain(|change| made.iter().any(|it| it.key == change.key));
        lost.retain(|change| !change.is_bookkeeping());
        if !lost.is_empty() {
            say(&format!(
                "warning: this discards version {} ({}), and undoes these of its changes:",
                tip.version,
                short(&tip.id().to_string())
            ));
        }
        for change in lost {
            say(&change.to_string());
        }
    }
}

/// Warns if the node has not heard enough peers to know the newest version. A token that may not
/// read the status gets no warning.
pub async fn warn_if_cut_off(node: &Client, say: Say) {
    if node
        .status()
        .await
        .is_ok_and(|status| !status.awaited_members.is_empty())
    {
        say(
            "warning: this node has waited for other members since its start. If they have adopted another version, this one will conflict with it",
        );
    }
}

/// Warns of other versions that may be applied elsewhere at the same time as `next`. A node that
/// cannot list drafts gives no warning.
pub async fn warn_of_competition(node: &Client, next: &Charter, say: Say) {
    let Ok(open) = OpenDrafts::fetch(node).await else {
        return;
    };
    for rival in open
        .drafts
        .iter()
        .filter(|it| !it.own && it.document != next.text && it.has_quorum())
    {
        say(&format!(
            "warning: the competing draft {} also has a quorum. Make sure that {} does not apply it, or the two will conflict",
            short(&rival.hash),
            rival.proposer
        ));
    }
    if !open.problems.unreachable_members.is_empty() {
        say(&format!(
            "warning: this node cannot reach {}. If another version is applied there, this one will conflict with it",
            abridged(&open.problems.unreachable_members)
        ));
    }
}

/// Says that the default effective date leaves little time to vote on a new policy.
pub fn note_default_date(previous: &Charter, next: &Charter, say: Say) {
    if policies_differ(previous, next) {
        say(&format!(
            "note: the policy takes effect at {}, and applying it later revises past decisions. If the vote needs longer, withdraw the draft, and propose it with --effective-from",
            or_dash(next.effective_from.map(LocalTime))
        ));
    }
}

/// Compares the documents, because a parsed policy also lists the members.
pub(super) fn policies_differ(one: &Charter, other: &Charter) -> bool {
    changes(one, other)
        .iter()
        .any(|change| change.key.starts_with("policy."))
}
