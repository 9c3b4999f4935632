//! Registers customers again without the identifiers that have been listed as placeholders since.
//! Otherwise strangers who share one would share their manual actions, applications and loans.

use crate::ledger::Result;
use crate::local::{Actor, RegistrationKind};
use crate::replica::decide::Decisions;
use crate::replica::member::customers::change_customers;
use crate::replica::replication::accept::Feeds;
use crate::replica::step::interface::{CustomerDraft, CustomersChange};
use crate::replica::step::work::Work;

/// Continues the sweep. A customer who has nothing but placeholders keeps them, and they have no measure here.
pub(super) fn remove_placeholders(
    decisions: &mut Decisions,
    feeds: &Feeds,
    work: &mut Work<'_>,
) -> Result<()> {
    let mut customers = Vec::new();
    for reference in decisions.placeholder_sweep.next(work)? {
        let Some(row) = work.customer(&reference)? else {
            continue;
        };
        let identifiers = row.real_identifiers(&decisions.settings);
        if !identifiers.is_empty() {
            customers.push(CustomerDraft {
                reference,
                group: row.group,
                identifiers,
                epoch: row.epoch,
                peppers: row.peppers,
                placeholders: Vec::new(),
            });
        }
    }

    if !customers.is_empty() {
        let change = CustomersChange::Add {
            customers,
            kind: RegistrationKind::Update,
            person: Actor::node(),
        };
        change_customers(change, decisions, feeds, work)?;
    }
    Ok(())
}
