//! The options of `charter propose` that name the counter.

use std::path::PathBuf;

use clap::Args;
use interlock_admin::chain::CharterFile;
use interlock_admin::charter::{NextDocument, read_key_check, table_of};
use interlock_admin::exit::Failure;
use interlock_admin::times::{LocalTime, Moment};
use interlock_record::Time;
use interlock_rules::charter::CounterTerms;

use crate::times::{self, TypedTime};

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
        let kept = match known.charters() {
            Some(charters) if next.resolves_conflict() => named.or(charters.counter_at(issued_at)),
            _ => named,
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
