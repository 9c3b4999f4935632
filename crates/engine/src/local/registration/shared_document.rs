//! Records whose action is whose when a correction gives a customer another customer's document.
//!
//! The two count as one person from then on. But if their documents were swapped, a second correction
//! separates them again, and the tags alone no longer show who brought which action.

use interlock_record::SubjectTag;

use super::{ActKind, Planner, RegistrationKind, Tags};
use crate::ledger::rows::{ActRow, CustomerRow};
use crate::ledger::{Result, customer_key, row};
use crate::local::read_tags;

impl Planner<'_> {
    /// Marks other customers' actions on the added documents as not taken for this customer.
    pub(super) fn mark_others_actions(
        &mut self,
        kind: ActKind,
        is_own: impl Fn(&ActRow) -> bool,
    ) -> Result<()> {
        for tag in self.added_by_correction() {
            for mut act in self.stored(kind, tag)? {
                let copies = &read_tags(&act.covers) | &Tags::from([tag]);
                if !is_own(&act)
                    && !act.is_not_for(self.new.reference)
                    && !self.possible_owners(&act, &copies)?.is_empty()
                {
                    act.not_for.push(self.new.reference.to_owned());
                    self.replace_copies(kind, act.audit, &copies, Some(&act))?;
                }
            }
        }
        Ok(())
    }

    /// This customer's action, marked as not taken for those who already have an added document.
    pub(super) fn marked_as_own(&self, kind: ActKind, act: &ActRow) -> Result<ActRow> {
        let mut marked = act.clone();
        let mut reached = Vec::new();
        for tag in read_tags(&act.holder) {
            reached.extend(self.local(tag)?.customers);
        }
        for tag in self.added_by_correction() {
            if self
                .stored(kind, tag)?
                .iter()
                .all(|it| it.audit != act.audit)
            {
                let others = self.local(tag)?.customers.into_iter();
                marked.not_for.extend(
                    others
                        .filter(|it| !reached.contains(it))
                        .map(|it| it.reference),
                );
            }
        }
        marked.not_for.sort();
        marked.not_for.dedup();
        Ok(marked)
    }

    /// The other customers with one of these tags for whom an action may have been taken.
    pub(super) fn possible_owners(&self, act: &ActRow, under: &Tags) -> Result<Vec<CustomerRow>> {
        let holder = read_tags(&act.holder);
        let mut owners = Vec::new();
        for tag in under
            .iter()
            .filter(|tag| holder.is_empty() || holder.contains(tag))
        {
            for member in self.local(*tag)?.customers {
                if member.reference != self.new.reference && !act.is_not_for(&member.reference) {
                    owners.extend(row::<CustomerRow>(
                        self.ledger,
                        &customer_key(&member.reference),
                    )?);
                }
            }
        }
        Ok(owners)
    }

    fn added_by_correction(&self) -> Vec<SubjectTag> {
        let is_correction = self.new.kind == RegistrationKind::Correction;
        let added = self
            .documents
            .iter()
            .filter(|it| is_correction && !self.old.has_identifier(it));
        added.flat_map(|it| it.all.iter().copied()).collect()
    }
}
