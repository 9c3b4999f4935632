//! Drafts that name the counter, and whether its instances can follow a draft.

use std::path::Path;

use interlock_node::CounterKey;
use interlock_record::Digest;
use interlock_rules::charter::{COUNTER_RULES, Charter, CounterTerms};
use interlock_wire::v1;

use crate::secret::read_secret;
use crate::times::LocalTime;
use crate::wording::{Say, printable};

/// Commands take the key's file, because a key and its check value look alike, and the counter's
/// operator reads the charter.
///
/// # Errors
/// When the file is not a secret that only its owner can read.
pub fn read_key_check(file: &Path) -> anyhow::Result<Digest> {
    Ok(CounterKey::new(&*read_secret(file)?).check())
}

/// The keys and values of a charter's `[counter]`.
pub fn table_of(terms: CounterTerms) -> [(&'static str, String); 2] {
    [
        ("key_check", terms.key_check.to_string()),
        ("from", terms.from.to_string()),
    ]
}

/// Whether `next` names a counter key that `previous` does not.
pub(super) fn has_new_key(previous: &Charter, next: &Charter) -> bool {
    next.counter.is_some_and(|new| {
        previous
            .counter
            .is_none_or(|it| it.key_check != new.key_check)
    })
}

/// Says what the members must do about a draft's counter.
pub(super) fn note_counter(previous: &Charter, next: &Charter, say: Say) {
    let Some(from) = next.counter_from() else {
        return;
    };
    let is_pending = Some(from) > next.issued_at;
    let from = LocalTime(from);
    if has_new_key(previous, next) {
        say(&format!(
            "note: from {from} on, a node without this counter key and a [counter] table refuses application checks. Once this version is applied, members get the key with `interlock key fetch-counter-key`"
        ));
        if previous.counter.is_some() {
            say(
                "warning: applications and loans under the previous counter key will not be counted",
            );
        }
    } else if is_pending && next.effective_from <= previous.effective_from {
        say(&format!(
            "note: superseding a version does not cancel the counter, which starts at {from}. --no-counter does"
        ));
    }
}

/// Why the counter may fail under `next`, according to a node's status.
pub(super) fn problems(next: &Charter, status: &v1::GetStatusResponse) -> Vec<String> {
    let is_used = next.counter.is_some() || status.counter.is_some() || status.counts_partial;
    let mut problems = Vec::new();
    if next.rules < COUNTER_RULES || !is_used {
        return problems;
    }
    let Some(configured) = &status.configured_counter else {
        return vec![
            "this node cannot check the counter: use a node that has [counter], or add that table and restart".to_owned(),
        ];
    };

    if next
        .counter
        .is_some_and(|it| configured.key_check != it.key_check.0)
    {
        problems.push("the version names another counter key than this node has".to_owned());
    }

    for v1::CounterInstance {
        address,
        newest_rules,
        problem,
    } in &configured.instances
    {
        if !problem.is_empty() {
            problems.push(format!(
                "the counter at {address} cannot be checked ({})",
                printable(problem)
            ));
        } else if *newest_rules < next.rules {
            problems.push(format!(
                "the counter at {address} knows only rules {newest_rules}"
            ));
        }
    }
    problems
}
