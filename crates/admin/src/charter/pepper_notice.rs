//! The warning about a pepper that takes effect before every lender can install it.

use std::path::Path;

use interlock_record::Time;
use interlock_rules::charter::{Charter, Charters};

use super::hints::claims_new_pepper;
use crate::clock::now;
use crate::times::LocalTime;
use crate::wording::{Say, quoted, short};

/// The version that would apply at a draft's date without the draft.
pub fn replaced_by<'a>(charters: &'a Charters, draft: &Charter) -> &'a Charter {
    charters.at(draft.effective_from.unwrap_or(Time::MIN))
}

/// Warns if the draft starts an epoch in less than two days. `file` is the pepper's, if it is known,
/// and `node` is empty, or ` --node ADDRESS`.
pub fn warn_of_early_pepper(
    charters: Option<&Charters>,
    draft: &Charter,
    file: Option<&Path>,
    node: &str,
    say: Say,
) {
    let epoch = draft.pepper_epoch;
    let is_new = match charters {
        Some(charters) => Some(epoch > replaced_by(charters, draft).pepper_epoch),
        None => claims_new_pepper(draft),
    };
    if is_new == Some(false) || !draft.is_too_soon_for_pepper(now()) {
        return;
    }

    let condition = if is_new.is_none() {
        "if it is new in this version, "
    } else {
        ""
    };
    let when = match draft.effective_from {
        Some(from) if from > now() => format!("at {}, in less than two days", LocalTime(from)),
        _ => "as soon as this version is applied".to_owned(),
    };
    say(&format!(
        "warning: {condition}the pepper of epoch {epoch} takes effect {when}. From then on, calls will be refused until every lender has fetched it, restarted its node and registered its customers again"
    ));

    if charters.is_some_and(|it| draft.effective_from <= it.newest().effective_from) {
        say("to allow more time, supersede with a later --effective-from, or not at all");
        return;
    }
    let file = file.map_or_else(|| format!("pepper.{epoch}"), quoted);
    say(&format!(
        "to allow 14 days, the proposer withdraws this draft if it is published (interlock charter withdraw {}{node}), and runs this with its pepper's file and any other changes:",
        short(&draft.id().to_string())
    ));
    say(&format!(
        "interlock charter propose --pepper {file} --effective-from +14d --publish{node}"
    ));
}
