//! Finds actions that would ease a measure on a document for which they were not taken.

use interlock_record::{Measure, SubjectTag};

use super::{ActKind, ActionFate, ActionMove, Planner, Tags};
use crate::ledger::Result;
use crate::ledger::rows::ActRow;
use crate::local::{LEAST_GUARDED, MAX_OVERRIDE, read_tags};

impl Planner<'_> {
    /// The tags on which an approved action gives way once it covers the new documents.
    pub(super) fn unreviewed(&self, act: &ActRow, covered: &Tags) -> Tags {
        let mut unreviewed = read_tags(&act.unreviewed);
        let is_approved = !(act.yields && unreviewed.is_empty());
        let is_limited = self.settings.four_eyes && is_approved && act.measure() < MAX_OVERRIDE;
        let identifiers = self.new.row.as_registered();
        for document in identifiers.iter().filter(|it| it.may_be_document()) {
            if document.is_in(&unreviewed) || (is_limited && !document.is_in(covered)) {
                unreviewed.extend(&document.all);
            }
        }
        unreviewed
    }

    /// Notes an action that is milder than the FREEZE or more on a document that it did not cover.
    pub(super) fn note_easing(
        &mut self,
        kind: ActKind,
        source: SubjectTag,
        act: &ActRow,
    ) -> Result<()> {
        let measure = act.measure();
        let audit = act.audit;
        // Under four eyes, nobody has approved the action for an added document.
        let gives_way = self.settings.four_eyes || act.yields_on(&[]);
        let fate = if gives_way {
            ActionFate::GivesWay
        } else {
            ActionFate::Eases
        };
        let is_noted = self
            .planned
            .moves
            .iter()
            .any(|it| (it.fate, it.audit) == (fate, audit));
        if measure >= MAX_OVERRIDE || is_noted {
            return Ok(());
        }

        let added = self
            .documents
            .iter()
            .filter(|it| !it.all.contains(&source) && !act.lists(&it.all));
        for &subject in added.flat_map(|it| &it.all) {
            let local = self.local(subject)?;
            let applied = match local.overriding.as_ref().filter(|it| it.is_live(self.now)) {
                Some(own) if self.keeps_both(kind, &local) && own.measure() > measure => continue,
                Some(_) if self.keeps_both(kind, &local) => self.decided(subject)?,
                Some(own) if kind == ActKind::Override && own.audit < audit => own.measure(),
                Some(_) => continue,
                None => self.decided(subject)?,
            };
            if applied >= LEAST_GUARDED && applied > measure {
                self.planned.moves.push(ActionMove {
                    fate,
                    kind,
                    measure,
                    audit,
                    subject,
                });
                break;
            }
        }
        Ok(())
    }

    /// Whether an action is an override that eases nothing for the new identifiers, and was not taken
    /// to spare the earlier ones.
    pub(super) fn restricts(&self, kind: ActKind, act: &ActRow) -> Result<bool> {
        let mut decided = Measure::None;
        for tag in self.new.row.subjects() {
            decided = decided.max(self.decided(tag)?);
        }
        if act.measure() < LEAST_GUARDED {
            for tag in self.old.subjects() {
                decided = decided.max(self.decided(tag)?);
            }
        }

        Ok(kind == ActKind::Override
            && act.measure() > Measure::None
            && act.measure() >= decided.min(MAX_OVERRIDE))
    }
}
