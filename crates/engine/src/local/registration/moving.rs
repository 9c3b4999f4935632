//! Moves one action to the customer's new identifiers, and off those that a correction omits.

use interlock_record::SubjectTag;

use super::{ActKind, ActionFate, ActionMove, Planner, RegistrationKind, Tags};
use crate::ledger::Result;
use crate::ledger::rows::{ActRow, LocalRow};
use crate::local::{IdentifierTags, LEAST_GUARDED, read_tags, tag_bytes};

/// The most overrides that wait behind another on one document.
const MAX_DISPLACED: usize = 8;

impl Planner<'_> {
    /// Plans one action that applies to the customer. `source` is a tag that stores it.
    pub(super) fn move_action(
        &mut self,
        kind: ActKind,
        source: SubjectTag,
        act: &ActRow,
    ) -> Result<()> {
        let holder = read_tags(&act.holder);
        let covered = &read_tags(&act.covers) | &Tags::from([source]);
        let is_correction = self.new.kind == RegistrationKind::Correction;
        let note = |fate, subject| ActionMove {
            fate,
            kind,
            measure: act.measure(),
            audit: act.audit,
            subject,
        };

        let left_behind = note(ActionFate::LeftBehind, source);

        let is_on_placeholder = if holder.is_empty() {
            self.settings.placeholders.contains(&source)
        } else {
            holder.is_subset(&self.settings.placeholders)
        };
        if is_on_placeholder && !self.is_only_owner(&covered)? {
            let own = self.new.row.subjects().collect();
            self.replace_copies(kind, act.audit, &own, None)?;
            self.planned.moves.push(left_behind);
            return Ok(());
        }

        if act.is_not_for(self.new.reference) && !self.possible_owners(act, &covered)?.is_empty() {
            // Under four eyes, a copy stays on the other customer's wrong document.
            let mut still_applies = false;
            for tag in self.new.row.documents() {
                still_applies |= covered.contains(&tag)
                    || self
                        .stored(kind, tag)?
                        .iter()
                        .any(|it| it.audit == act.audit);
            }
            if !still_applies {
                self.planned.moves.push(left_behind);
            }
            return Ok(());
        }

        if self.may_be_anothers(act, &holder)? {
            if !self.documents.is_empty() || !holder.iter().any(|tag| self.new.row.has(*tag)) {
                self.planned.moves.push(left_behind);
            }
            return Ok(());
        }

        let identity = self.identity()?;
        let is_in_place = if holder.is_empty() {
            // It was taken on an identifier, or stored without its holder.
            if covered.iter().any(|tag| self.new.row.has(*tag)) {
                return Ok(());
            }
            let has_old_documents = self.old.has_document();
            if has_old_documents && !self.old.documents().any(|it| it == source) {
                self.planned.moves.push(left_behind);
                return Ok(());
            }
            false
        } else {
            identity.iter().all(|it| it.is_in(&holder))
        };

        let mut applies = is_in_place;
        let mut moved = act.clone();
        if !is_in_place {
            let is_personal = !holder.is_empty() || self.old.has_document();
            let is_same = (is_personal && self.is_same_person())
                || self.new.row.documents().any(|tag| holder.contains(&tag));
            let follows = is_same || self.restricts(kind, act)?;
            let targets = if follows {
                self.targets(kind, act, &identity)?
            } else {
                Tags::new()
            };

            if let Some(first) = targets.first() {
                applies = true;
                self.note_easing(kind, source, act)?;
                moved.unreviewed = tag_bytes(&self.unreviewed(act, &covered));
                moved.holder = tag_bytes(&(&self.still_identifying(&holder) | &targets));
                moved.covers = tag_bytes(&(&covered | &self.new.row.subjects().collect()));

                // A copy without a holder stays as it is: it is for anyone with that identifier.
                let copies = if holder.is_empty() {
                    &Tags::new()
                } else {
                    &covered
                };
                self.replace_copies(kind, act.audit, copies, Some(&moved))?;
                for tag in &targets {
                    self.store(kind, *tag, act.audit, Some(&moved))?;
                }

                if read_tags(&moved.holder) != holder {
                    let fate = if is_same || is_correction {
                        ActionFate::Followed
                    } else {
                        ActionFate::Kept
                    };
                    let new = targets.difference(&holder).next().unwrap_or(first);
                    self.planned.moves.push(note(fate, *new));
                }
            } else {
                self.planned.moves.push(left_behind);
            }
        }

        if is_correction {
            let released = self.release(kind, (act, &covered), applies.then_some(moved))?;
            self.planned
                .moves
                .extend(released.map(|(fate, subject)| note(fate, subject)));
        }
        Ok(())
    }

    /// Whether the real identifiers that an action covers are this customer's, and nobody else's. Strangers
    /// share a placeholder, so having it does not make the action theirs.
    fn is_only_owner(&self, covered: &Tags) -> Result<bool> {
        let mut owners = Vec::new();
        for tag in covered.difference(&self.settings.placeholders) {
            owners.extend(self.local(*tag)?.customers);
        }
        Ok(!owners.is_empty() && owners.iter().all(|it| it.reference == self.new.reference))
    }

    /// Takes an action off the identifiers that are not the customer's. `own` is the action as it now
    /// applies to the customer, if it does.
    fn release(
        &mut self,
        kind: ActKind,
        (act, covered): (&ActRow, &Tags),
        own: Option<ActRow>,
    ) -> Result<Option<(ActionFate, SubjectTag)>> {
        let mut right: Tags = self.new.row.subjects().collect();
        for account in self.other_accounts(self.new.row.documents())? {
            right.extend(account.subjects());
        }
        let wrong = covered - &right;
        let holders = if act.holder.is_empty() {
            wrong.clone()
        } else {
            &read_tags(&act.holder) & &wrong
        };
        let Some(subject) = holders.first().or(wrong.first()).copied() else {
            return Ok(None);
        };

        let without = |act: &ActRow, dropped: &Tags| ActRow {
            holder: tag_bytes(&(&read_tags(&act.holder) - dropped)),
            covers: tag_bytes(&(&read_tags(&act.covers) - dropped)),
            ..act.clone()
        };
        let own = own.map(|own| without(&own, &wrong));
        self.replace_copies(kind, act.audit, &right, own.as_ref())?;

        let needs_approval =
            self.settings.four_eyes && kind == ActKind::Override && act.measure() >= LEAST_GUARDED;
        // An action that covers all of another customer's identifiers may have been taken for them.
        let may_be_theirs = self.possible_owners(act, &holders)?.iter().any(|account| {
            let identifiers = account.as_registered();
            identifiers.iter().all(|it| it.is_in(covered))
        });
        let stays = !holders.is_empty() && (needs_approval || may_be_theirs);
        let theirs = stays.then(|| without(act, &right));
        self.replace_copies(kind, act.audit, &wrong, theirs.as_ref())?;

        Ok(Some((
            if stays {
                ActionFate::NotReleased
            } else {
                ActionFate::Released
            },
            subject,
        )))
    }

    /// The tags to store an action under. It never replaces another, and gives way to a later one,
    /// unless both are overrides and each has its own customer.
    fn targets(&self, kind: ActKind, act: &ActRow, identity: &[IdentifierTags]) -> Result<Tags> {
        let mut targets = Tags::new();
        for identifier in identity {
            // On a phone, card or device that others have too, the action would reach them.
            let is_held = identifier.is_in(&read_tags(&act.holder));
            if !(identifier.is_document() || is_held || self.is_exclusive(identifier)?) {
                return Ok(targets);
            }
        }
        for tag in identity.iter().flat_map(|it| &it.all) {
            let local = self.local(*tag)?;
            let is_obstacle = |it: &&ActRow| it.is_live(self.now) && !self.keeps_both(kind, &local);
            match local.slot(kind).0.filter(is_obstacle) {
                Some(other) if other.audit > act.audit => return Ok(Tags::new()),
                Some(other) if other.audit < act.audit => {}
                _ => _ = targets.insert(*tag),
            }
        }
        Ok(targets)
    }

    /// Whether a tag has another customer's override, and room for this customer's beside it.
    pub(super) fn keeps_both(&self, kind: ActKind, local: &LocalRow) -> bool {
        kind == ActKind::Override
            && local.displaced.len() < MAX_DISPLACED
            && local
                .overriding
                .as_ref()
                .is_some_and(|it| it.is_not_for(self.new.reference))
    }
}
