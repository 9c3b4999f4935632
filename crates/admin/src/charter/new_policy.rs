//! What a policy needs in order to enter a charter. A stored policy is never checked in this way,
//! because all members must go on reading it alike.

use interlock_record::{IdType, Reason, Time};
use interlock_rules::charter::Charter;
use interlock_rules::policy::Policy;
use itertools::Itertools as _;

use super::schedule::scheduled;
use super::warnings::policies_differ;
use crate::chain::CharterFile;
use crate::exit::Failure;

/// Identifiers that several people use, or that pass from one to another.
const SHARED_ID_TYPES: [IdType; 3] = [IdType::Device, IdType::Phone, IdType::BankCard];

const FLAGS_ONLY: &str =
    "remove the [[activity]] rules, as `interlock policy show cautious --flags-only` does";

/// Refuses a policy that leaves a ceiling or a reason unstated. `name` is for the message.
///
/// # Errors
/// When the policy is incomplete.
pub fn check_complete(name: &str, policy: &Policy) -> Result<(), Failure> {
    let ceilings = SHARED_ID_TYPES
        .iter()
        .filter(|id_type| !policy.id_type_ceilings.contains_key(id_type))
        .map(|id_type| format!("[id_type.{id_type}]"))
        .join(", ");
    let reasons = Reason::ALL
        .iter()
        .filter(|reason| u64::from(reason.since_rules()) <= policy.version)
        .filter(|reason| !policy.reasons.contains_key(reason))
        .map(|reason| format!("[reason.{reason}]"))
        .join(", ");

    let mut missing = Vec::new();
    if !ceilings.is_empty() {
        missing.push(format!(
            "{ceilings}: without a ceiling, flags can lock the next person who uses that identifier"
        ));
    }
    if !reasons.is_empty() {
        missing.push(format!(
            "{reasons}: a flag for an undefined reason never expires"
        ));
    }
    if missing.is_empty() {
        return Ok(());
    }
    Err(Failure::bad_input(format!(
        "{name} lacks {}. Copy these tables from `interlock policy show cautious`",
        missing.join(". It also lacks ")
    )))
}

/// Checks the policy with which a consortium is founded.
///
/// # Errors
/// When it is invalid or incomplete, or has activity rules without a counter.
pub fn check_first_policy((file, text): (&str, &str), has_counter: bool) -> anyhow::Result<()> {
    let policy = Policy::from_toml(file, text)?;
    check_complete(file, &policy)?;
    if !has_counter && !policy.activities.is_empty() {
        return Err(Failure::bad_input(format!(
            "{file} has activity rules, which need a counter. Name one with --counter-key, or {FLAGS_ONLY}"
        ))
        .into());
    }
    Ok(())
}

/// Checks what a draft changes about the policy and the counter.
///
/// # Errors
/// When a new policy is incomplete, or activity rules would apply without a counter.
pub fn check_next_policy(known: &CharterFile, next: &Charter) -> Result<(), Failure> {
    let previous = known.newest();
    if policies_differ(previous, next) {
        check_complete("the new policy", &next.policy)?;
    }

    let (Some(issued_at), Some(effective_from)) = (next.issued_at, next.effective_from) else {
        return Ok(());
    };
    let versions = scheduled(known);
    let lacked_counter = |at: Time| {
        let in_force = versions.iter().rfind(|it| it.effective_from <= Some(at));
        lacks_counter(in_force.unwrap_or(&previous), previous, at)
    };

    // The draft's counter also applies to the pending versions that precede it.
    let pending = versions.iter().copied().filter_map(|version| {
        let from = version.effective_from?;
        (issued_at < from && from < effective_from).then_some((version, from))
    });
    for (version, from) in pending.chain([(next, effective_from)]) {
        if lacks_counter(version, next, from) && !lacked_counter(from) {
            return Err(Failure::bad_input(format!(
                "the activity rules of version {} would take effect without a counter, and every check would fail. Name one that starts by then, with --counter-key and --counter-from, or {FLAGS_ONLY}",
                version.version
            )));
        }
    }
    Ok(())
}

/// Whether `version` has activity rules, while the counter that `newest` names has not started by `at`.
fn lacks_counter(version: &Charter, newest: &Charter, at: Time) -> bool {
    !version.policy.activities.is_empty() && newest.counter_from().is_none_or(|from| at < from)
}
