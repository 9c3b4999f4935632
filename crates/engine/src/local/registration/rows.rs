//! Reads rows as the plan so far leaves them, and adds changed rows to the plan.

use interlock_record::{Measure, SubjectTag};

use super::{ActKind, Planner, Tags};
use crate::ledger::rows::{ActRow, CustomerRow, DecisionRow, LocalRow};
use crate::ledger::{Result, customer_key, row};

impl Planner<'_> {
    /// The other customers who have one of these tags.
    pub(super) fn other_accounts(
        &self,
        tags: impl Iterator<Item = SubjectTag>,
    ) -> Result<Vec<CustomerRow>> {
        let mut accounts = Vec::new();
        for tag in tags {
            for member in self.local(tag)?.customers {
                if member.reference != self.new.reference {
                    accounts.extend(row::<CustomerRow>(
                        self.ledger,
                        &customer_key(&member.reference),
                    )?);
                }
            }
        }
        Ok(accounts)
    }

    /// Replaces or removes the copies of the action with this audit number.
    pub(super) fn replace_copies(
        &mut self,
        kind: ActKind,
        audit: u64,
        under: &Tags,
        act: Option<&ActRow>,
    ) -> Result<()> {
        for tag in under {
            if self
                .stored(kind, *tag)?
                .iter()
                .any(|stored| stored.audit == audit)
            {
                self.store(kind, *tag, audit, act)?;
            }
        }
        Ok(())
    }

    /// The actions of one kind under a tag, including displaced ones.
    pub(super) fn stored(&self, kind: ActKind, tag: SubjectTag) -> Result<Vec<ActRow>> {
        let local = self.local(tag)?;
        let displaced = super::displaced_actions(&local, kind).iter();
        Ok(displaced.chain(local.slot(kind).0).cloned().collect())
    }

    /// Stores or removes one copy of the action with this audit number.
    pub(super) fn store(
        &mut self,
        kind: ActKind,
        tag: SubjectTag,
        audit: u64,
        act: Option<&ActRow>,
    ) -> Result<()> {
        let mut local = self.local(tag)?;
        if kind == ActKind::Override {
            local.displaced.extend(local.overriding.take());
            local
                .displaced
                .retain(|it| it.audit != audit && it.is_live(self.now));
        }
        let (slot, valid_from) = local.slot_mut(kind);
        *slot = act.map(|act| ActRow {
            yields: act.yields_on(&[tag]),
            ..act.clone()
        });
        *valid_from = act.map_or(*valid_from, |act| act.audit.min(*valid_from));
        local.rank_overrides(self.now);
        self.planned.rows.insert(tag, local);
        Ok(())
    }

    pub(super) fn local(&self, tag: SubjectTag) -> Result<LocalRow> {
        match self.planned.rows.get(&tag) {
            Some(planned) => Ok(planned.clone()),
            None => Ok(row(self.ledger, &tag.0)?.unwrap_or_default()),
        }
    }

    /// The measure that is announced or in force under a tag, whichever is more severe.
    pub(super) fn decided(&self, tag: SubjectTag) -> Result<Measure> {
        let decision = row::<DecisionRow>(self.ledger, &tag.0)?.unwrap_or_default();
        let scope = decision.own.or(decision.consortium).unwrap_or_default();
        Ok(scope.announced(self.now).max(scope.in_force(self.now)))
    }
}
