//! Drafts that name the counter, and whether its instances can follow a draft.

use std::path::{Path, PathBuf};

use clap::Args;
use interlock_admin::chain::CharterFile;
use interlock_admin::exit::Failure;
use interlock_admin::secret::read_secret;
use interlock_admin::wording::printable;
use interlock_node::CounterKey;
use interlock_record::{Digest, Time};
use interlock_rules::charter::{COUNTER_RULES, Charter, CounterTerms};
use interlock_wire::v1;

use super::edit::NextDocument;
use crate::exit::say;
use crate::times::{self, LocalTime, Moment, TypedTime};

/// The options of `charter propose` for the counter.
#[derive(Debug, Args)]
#[command(next_help_heading = "Counter")]
pub(super) struct CounterChanges {
    /// Make all members use the counter with this key. The charter contains only its check value.
    /// Requires rules 4.
    #[arg(long, value_name = "FILE")]
    counter_key: Option<PathBuf>,
    /// When all members switch to the counter, such as +7d. It can be changed until then.
    #[arg(long, value_name = "TIME", value_parser = times::from_then)]
    pub counter_from: Option<TypedTime>,
    /// Cancel a counter that has not started.
    #[arg(long, conflicts_with_all = ["counter_key", "counter_from"])]
    no_counter: bool,
}

impl CounterChanges {
    /// `from` is `counter_from`, in the node's time zone.
    pub(super) fn apply(
        &self,
        known: &CharterFile,
        from: Option<Moment>,
        issued_at: Time,
        next: &mut NextDocument,
    ) -> anyhow::Result<()> {
        let named = known.newest().counter;
        // A displaced version's counter is kept once members have switched to it.
        let kept = match known {
            CharterFile::Chain(chain) if next.resolves_conflict() => {
                named.or(chain.charters.counter_at(issued_at))
            }
            CharterFile::Chain(_) | CharterFile::Document(_) => named,
        };

        let from = from.map(|it| it.from(issued_at));
        if let Some(from) = from.filter(|from| *from < issued_at) {
            let why = format!("--counter-from: {} has passed", LocalTime(from));
            return Err(Failure::bad_input(why).into());
        }

        let key_check = self
            .counter_key
            .as_deref()
            .map(read_key_check)
            .transpose()?;
        let terms = match (
            key_check.or(kept.map(|it| it.key_check)),
            from.or(kept.map(|it| it.from)),
        ) {
            (Some(key_check), Some(from)) => {
                (!self.no_counter).then_some(CounterTerms { key_check, from })
            }
            (None, None) if !self.no_counter => None,
            _ => {
                let why = "the charter names no counter. To name one, give both --counter-key and --counter-from";
                return Err(Failure::bad_input(why).into());
            }
        };

        if terms != named {
            next.set_counter(terms.map(table_of));
        }
        Ok(())
    }
}

/// Commands take the key's file, because a key and its check value look alike, and the counter's
/// operator reads the charter.
pub(super) fn read_key_check(file: &Path) -> anyhow::Result<Digest> {
    Ok(CounterKey::new(&*read_secret(file)?).check())
}

/// The keys and values of a charter's `[counter]`.
pub(super) fn table_of(terms: CounterTerms) -> [(&'static str, String); 2] {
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
pub(super) fn note_counter(previous: &Charter, next: &Charter) {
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
