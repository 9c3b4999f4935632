//! Previews changes to this member's customers.

use interlock_engine::replica::{
    CustomersChange, CustomersChanged, EffectSummary, Write, WriteMode,
};
use interlock_types::effects::{EffectRow, MeasureChangeRow};
use interlock_wire::v1;
use tonic::Result;

use crate::responses::measure_changes;
use crate::write::WritePreview;
use crate::{CustomersService, read_store};

/// The sum of the previews of a request's additions and removals.
pub(super) struct CustomersPreview {
    pub effect: EffectSummary,
    /// How the measures that are in force now change for the accounts that were named.
    accounts: Vec<MeasureChangeRow>,
}

impl CustomersPreview {
    pub(super) fn new() -> Self {
        let people = EffectRow {
            no_effect: true,
            ..EffectRow::default()
        };
        Self {
            effect: EffectSummary {
                people,
                ..EffectSummary::default()
            },
            accounts: Vec::new(),
        }
    }

    pub(super) async fn add(
        &mut self,
        node: &CustomersService,
        change: CustomersChange,
    ) -> Result<CustomersChanged> {
        let mut named: Vec<_> = match &change {
            CustomersChange::Add { customers, .. } => {
                customers.iter().map(|it| it.reference.clone()).collect()
            }
            CustomersChange::Remove(references, _) => references.clone(),
        };
        if named.is_empty() {
            return Ok(CustomersChanged::default());
        }

        let WritePreview {
            result,
            effect,
            mut state,
        } = node
            .write
            .preview(Write::Customers(change), WriteMode::Preview)
            .await?;

        let people = &mut self.effect.people;
        let sum = people
            .measures
            .drain(..)
            .chain(effect.people.measures)
            .collect();
        *people = EffectRow {
            no_effect: people.no_effect && effect.people.no_effect,
            ..sum
        };
        self.effect.warnings.extend(effect.warnings);

        named.retain(|it| state.customers.remove(it));

        let after = node.with_changes(state.changes);
        let now = node.now();
        let accounts = read_store(node, move |before| {
            let moved = |it: &String| {
                let from = before.customer_decision(it, now)?.0.apply;
                let to = after.customer_decision(it, now)?.0.apply;
                Ok(MeasureChangeRow {
                    from,
                    to,
                    subjects: 1,
                })
            };
            named.iter().map(moved).collect::<Result<Vec<_>, _>>()
        });
        self.accounts.extend(accounts.await?);
        node.outcome(result)
    }

    pub(super) fn changes(self) -> Vec<v1::MeasureChange> {
        measure_changes(&EffectRow::from_iter(self.accounts).measures)
    }
}
