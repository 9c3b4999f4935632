//! What registering a customer again does to their overrides and exemptions.
//!
//! An action is stored under the tags that identify its holder, so it has to move when those change.
//! This module only plans the moves. The replica stores them, and a preview reads through them.

mod shared_document;

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{IdType, Measure, SubjectTag, Time};

use super::{ActKind, IdentifierTags, LEAST_GUARDED, LocalSettings, MAX_OVERRIDE, Profile};
use crate::ledger::rows::{ActRow, CustomerRow, DecisionRow, LocalRow};
use crate::ledger::{Ledger, LedgerError, customer_key, row};

type Tags = BTreeSet<SubjectTag>;

/// The most overrides that wait behind another on one document.
const MAX_DISPLACED: usize = 8;

/// What a registration says about the identifiers that it omits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RegistrationKind {
    /// They may still be the customer's, like an expired passport.
    Update,
    /// They were never the customer's.
    Correction,
}

/// What became of an action.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ActionFate {
    /// It now also applies under the customer's new identifiers.
    Followed,
    /// The same, although nothing shows that the customer is still the same person.
    Kept,
    /// It no longer applies to the customer.
    LeftBehind,
    /// It no longer applies to the identifiers that a correction omitted.
    Released,
    /// It still applies to them, as a separate action.
    NotReleased,
    /// It now eases FREEZE or more on a document for which it was not taken.
    Eases,
    /// It would do so, but gives way on that document, because nobody has approved it there.
    GivesWay,
}

/// One effect of a registration on an override or exemption.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ActionMove {
    /// The effect.
    pub fate: ActionFate,
    /// The kind of action.
    pub kind: ActKind,
    /// Its measure.
    pub measure: Measure,
    /// The audit entry that recorded the action.
    pub audit: u64,
    /// A tag that gained, kept or lost the action.
    pub subject: SubjectTag,
}

/// What the caller of a registration should know.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RegistrationWarning {
    /// None of the customer's identity documents is registered any longer.
    DocumentsReplaced,
    /// A correction omits a document under which this member's flags count.
    WrongDocumentFlagged,
    /// The customer has more than one identity number.
    SeveralIdNumbers,
    /// The request for approval with this id is dropped, because the person's documents changed.
    RequestDropped(u64),
    /// An action did anything but follow the customer.
    Action(ActionMove),
}

/// The planned effects of a registration.
#[derive(Debug, Default)]
pub struct ActionMoves {
    /// The local rows that change.
    pub rows: BTreeMap<SubjectTag, LocalRow>,
    /// The effects, each of which is audited.
    pub moves: Vec<ActionMove>,
    documents_replaced: bool,
    has_several_id_numbers: bool,
}

/// A customer's new registration.
#[derive(Clone, Copy)]
pub struct Registration<'a> {
    /// The customer reference.
    pub reference: &'a str,
    /// The row that replaces the stored one.
    pub row: &'a CustomerRow,
    /// What it says about omitted identifiers.
    pub kind: RegistrationKind,
}

impl ActionMoves {
    /// Plans the moves from a ledger that still has the earlier registration.
    ///
    /// # Errors
    /// [`LedgerError`].
    pub fn plan(
        ledger: &dyn Ledger,
        new: Registration<'_>,
        settings: &LocalSettings,
        now: Time,
    ) -> Result<Self, LedgerError> {
        let is_update = new.kind == RegistrationKind::Update;
        let old = row::<CustomerRow>(ledger, &customer_key(new.reference))?;
        // The usual row of a list, which needs no allocation.
        if old.is_none() && new.row.documents().count() == 1 {
            return Ok(Self::default());
        }
        let is_same = |old: &CustomerRow| {
            is_update && (&old.tags, &old.identifiers) == (&new.row.tags, &new.row.identifiers)
        };
        let mut documents = new.row.identifier_tags(new.row.epoch);
        documents.retain(IdentifierTags::is_document);
        let id_numbers = documents.iter().filter(|it| it.id_type == Some(IdType::IdNumber));
        let has_several_id_numbers = id_numbers.map(|it| it.current).collect::<Tags>().len() > 1;
        let mut planned = Self { has_several_id_numbers, ..Self::default() };
        // A new customer links nothing without a second document.
        if old.as_ref().map_or(documents.len() < 2, is_same) {
            return Ok(planned);
        }
        let old = old.unwrap_or_default();
        let profile = Profile::read(ledger, &[], Some(new.reference), old.epoch)?;
        let linked = Profile::read(ledger, &documents, None, new.row.epoch)?;
        planned.documents_replaced = is_update
            && old.documents().next().is_some()
            && !old.documents().any(|tag| new.row.has(tag));
        let mut planner = Planner { ledger, new, old: &old, documents, settings, now, planned };
        for kind in [ActKind::Override, ActKind::Exemption] {
            let applying = profile.tags.iter().filter_map(|rows| profile.action(kind, rows));
            let displaced = profile
                .documents()
                .filter(|_| kind == ActKind::Override)
                .flat_map(|rows| rows.stored_local().displaced.iter().map(|act| (rows.tag, act)));
            let displaced = displaced.filter(|(_, act)| !act.is_not_for(new.reference));
            let live = applying.chain(displaced).filter(|(_, act)| act.is_live(now));
            let distinct: BTreeMap<_, _> = live.map(|it| (it.1.audit, it)).collect();
            planner.mark_others_actions(kind, |act| distinct.contains_key(&act.audit))?;
            for (source, act) in distinct.into_values() {
                planner.move_action(kind, source, &planner.marked_as_own(kind, act)?)?;
            }
            for (source, act) in linked.actions(kind) {
                if act.is_live(now) && new.row.documents().any(|tag| tag == source.tag) {
                    planner.note_easing(kind, source.tag, act)?;
                }
            }
        }
        Ok(planner.planned)
    }

    /// What to tell the caller.
    pub fn warnings(&self) -> impl Iterator<Item = RegistrationWarning> {
        let moves = self.moves.iter().filter(|it| it.fate != ActionFate::Followed);
        let replaced = self.documents_replaced.then_some(RegistrationWarning::DocumentsReplaced);
        let several = self.has_several_id_numbers.then_some(RegistrationWarning::SeveralIdNumbers);
        replaced.into_iter().chain(several).chain(moves.copied().map(RegistrationWarning::Action))
    }
}

struct Planner<'a> {
    ledger: &'a dyn Ledger,
    new: Registration<'a>,
    old: &'a CustomerRow,
    /// The identity documents of the new registration.
    documents: Vec<IdentifierTags>,
    settings: &'a LocalSettings,
    now: Time,
    planned: ActionMoves,
}

impl Planner<'_> {
    /// Plans one action that applies to the customer. `source` is a tag that stores it.
    fn move_action(
        &mut self,
        kind: ActKind,
        source: SubjectTag,
        act: &ActRow,
    ) -> Result<(), LedgerError> {
        let (holder, covered) = (tags(&act.holder), &tags(&act.covers) | &Tags::from([source]));
        let is_correction = self.new.kind == RegistrationKind::Correction;
        let note = |fate, subject| ActionMove {
            fate,
            kind,
            measure: act.measure(),
            audit: act.audit,
            subject,
        };
        if act.is_not_for(self.new.reference) && !self.possible_owners(act, &covered)?.is_empty() {
            // Under four eyes, a copy stays on the other customer's wrong document.
            let mut still_applies = false;
            for tag in self.new.row.documents() {
                still_applies |= covered.contains(&tag)
                    || self.stored(kind, tag)?.iter().any(|it| it.audit == act.audit);
            }
            if !still_applies {
                self.planned.moves.push(note(ActionFate::LeftBehind, source));
            }
            return Ok(());
        }
        if self.may_be_anothers(act, &holder)? {
            if !self.documents.is_empty() || !holder.iter().any(|tag| self.new.row.has(*tag)) {
                self.planned.moves.push(note(ActionFate::LeftBehind, source));
            }
            return Ok(());
        }
        let identity = self.identity()?;
        let is_in_place = if holder.is_empty() {
            // It was taken on an identifier, or by a release that knew no holders.
            if covered.iter().any(|tag| self.new.row.has(*tag)) {
                return Ok(());
            }
            if self.old.documents().next().is_some() && !self.old.documents().any(|it| it == source)
            {
                self.planned.moves.push(note(ActionFate::LeftBehind, source));
                return Ok(());
            }
            false
        } else {
            identity.iter().all(|it| it.all.iter().any(|tag| holder.contains(tag)))
        };
        let mut applies = is_in_place;
        let mut moved = act.clone();
        if !is_in_place {
            let is_personal = !holder.is_empty() || self.old.documents().next().is_some();
            let is_same = (is_personal && self.is_same_person())
                || self.new.row.documents().any(|tag| holder.contains(&tag));
            let follows = is_same || self.restricts(kind, act)?;
            let targets = if follows { self.targets(kind, act, &identity)? } else { Tags::new() };
            if let Some(first) = targets.first() {
                applies = true;
                self.note_easing(kind, source, act)?;
                moved.unreviewed = bytes(&self.unreviewed(act, &covered));
                moved.holder = bytes(&(&self.still_identifying(&holder) | &targets));
                moved.covers = bytes(&(&covered | &self.new.row.subjects().collect()));
                // A copy without a holder stays as it is: it is for anyone with that identifier.
                let copies = if holder.is_empty() { &Tags::new() } else { &covered };
                self.replace_copies(kind, act.audit, copies, Some(&moved))?;
                for tag in &targets {
                    self.store(kind, *tag, act.audit, Some(&moved))?;
                }
                if tags(&moved.holder) != holder {
                    let fate = if is_same || is_correction {
                        ActionFate::Followed
                    } else {
                        ActionFate::Kept
                    };
                    let new = targets.difference(&holder).next().unwrap_or(first);
                    self.planned.moves.push(note(fate, *new));
                }
            } else {
                self.planned.moves.push(note(ActionFate::LeftBehind, source));
            }
        }
        if is_correction {
            let released = self.release(kind, (act, &covered), applies.then_some(moved))?;
            self.planned.moves.extend(released.map(|(fate, subject)| note(fate, subject)));
        }
        Ok(())
    }

    /// Whether an action reached a customer without a document only through an identifier that they
    /// share with another such customer.
    fn may_be_anothers(&self, act: &ActRow, holder: &Tags) -> Result<bool, LedgerError> {
        if act.customer.as_deref() == Some(self.new.reference)
            || self.old.documents().next().is_some()
            || self.new.row.documents().any(|tag| holder.contains(&tag))
        {
            return Ok(false);
        }
        let others = self.other_accounts(holder.iter().copied())?;
        Ok(others.iter().any(|it| it.documents().next().is_none()))
    }

    /// The tags on which an approved action gives way once it covers the new documents.
    fn unreviewed(&self, act: &ActRow, covered: &Tags) -> Tags {
        let mut unreviewed = tags(&act.unreviewed);
        let is_approved = !(act.yields && unreviewed.is_empty());
        let is_limited = self.settings.four_eyes && is_approved && act.measure() < MAX_OVERRIDE;
        let identifiers = self.new.row.identifier_tags(self.new.row.epoch);
        for document in identifiers.iter().filter(|it| it.may_be_document()) {
            let is_in = |set: &Tags| document.all.iter().any(|tag| set.contains(tag));
            if is_in(&unreviewed) || (is_limited && !is_in(covered)) {
                unreviewed.extend(&document.all);
            }
        }
        unreviewed
    }

    /// Notes an action that is milder than the FREEZE or more on a document that it did not cover.
    fn note_easing(
        &mut self,
        kind: ActKind,
        source: SubjectTag,
        act: &ActRow,
    ) -> Result<(), LedgerError> {
        let (measure, audit) = (act.measure(), act.audit);
        let gives_way = self.settings.four_eyes || act.yields_on(&[]);
        let fate = if gives_way { ActionFate::GivesWay } else { ActionFate::Eases };
        if measure >= MAX_OVERRIDE
            || self.planned.moves.iter().any(|it| (it.fate, it.audit) == (fate, audit))
        {
            return Ok(());
        }
        let added =
            self.documents.iter().filter(|it| !it.all.contains(&source) && !act.lists(&it.all));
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
                self.planned.moves.push(ActionMove { fate, kind, measure, audit, subject });
                break;
            }
        }
        Ok(())
    }

    /// The measure that is announced or in force under a tag, whichever is more severe.
    fn decided(&self, tag: SubjectTag) -> Result<Measure, LedgerError> {
        let decision = row::<DecisionRow>(self.ledger, &tag.0)?.unwrap_or_default();
        let scope = decision.own.or(decision.consortium).unwrap_or_default();
        Ok(scope.announced(self.now).max(scope.in_force(self.now)))
    }

    /// Takes an action off the identifiers that are not the customer's. `own` is the action as it now
    /// applies to the customer, if it does.
    fn release(
        &mut self,
        kind: ActKind,
        (act, covered): (&ActRow, &Tags),
        own: Option<ActRow>,
    ) -> Result<Option<(ActionFate, SubjectTag)>, LedgerError> {
        let mut right: Tags = self.new.row.subjects().collect();
        for account in self.other_accounts(self.new.row.documents())? {
            right.extend(account.subjects());
        }
        let wrong = covered - &right;
        let holders =
            if act.holder.is_empty() { wrong.clone() } else { &tags(&act.holder) & &wrong };
        let Some(subject) = holders.first().or(wrong.first()).copied() else { return Ok(None) };
        let without = |act: &ActRow, dropped: &Tags| ActRow {
            holder: bytes(&(&tags(&act.holder) - dropped)),
            covers: bytes(&(&tags(&act.covers) - dropped)),
            ..act.clone()
        };
        let own = own.map(|own| without(&own, &wrong));
        self.replace_copies(kind, act.audit, &right, own.as_ref())?;
        let needs_approval =
            self.settings.four_eyes && kind == ActKind::Override && act.measure() >= LEAST_GUARDED;
        // An action that covers all of another customer's identifiers may have been taken for them.
        let may_be_theirs = self.possible_owners(act, &holders)?.iter().any(|account| {
            let identifiers = account.identifier_tags(account.epoch);
            identifiers.iter().all(|it| it.all.iter().any(|tag| covered.contains(tag)))
        });
        let stays = !holders.is_empty() && (needs_approval || may_be_theirs);
        let theirs = stays.then(|| without(act, &right));
        self.replace_copies(kind, act.audit, &wrong, theirs.as_ref())?;
        Ok(Some((if stays { ActionFate::NotReleased } else { ActionFate::Released }, subject)))
    }

    /// Whether a document is kept, or the first is added. Without any, another identifier must be kept.
    fn is_same_person(&self) -> bool {
        let (old, new) = (self.old, self.new.row);
        if old.documents().any(|tag| new.has(tag)) || new.documents().any(|tag| old.has(tag)) {
            return true;
        }
        if new.documents().next().is_none() {
            return old.documents().next().is_none() && old.subjects().any(|tag| new.has(tag));
        }
        // An identifier of unknown type may have been a document.
        let identifiers = old.identifier_tags(old.epoch);
        let mut documents = identifiers.iter().filter(|it| it.may_be_document());
        documents.all(|it| it.all.iter().any(|tag| new.has(*tag)))
    }

    /// Whether an action is an override that eases nothing for the new identifiers, and was not taken
    /// to spare the earlier ones.
    fn restricts(&self, kind: ActKind, act: &ActRow) -> Result<bool, LedgerError> {
        let earlier = self.old.subjects().filter(|_| act.measure() < LEAST_GUARDED);
        let mut decided = Measure::None;
        for tag in self.new.row.subjects().chain(earlier) {
            decided = decided.max(self.decided(tag)?);
        }
        Ok(kind == ActKind::Override
            && act.measure() > Measure::None
            && act.measure() >= decided.min(MAX_OVERRIDE))
    }

    /// The new documents; without one, the identifiers that no other customer has, or else all.
    fn identity(&self) -> Result<Vec<IdentifierTags>, LedgerError> {
        let all = self.new.row.identifier_tags(self.new.row.epoch);
        let mut found = self.documents.clone();
        if found.is_empty() {
            for identifier in &all {
                if self.is_exclusive(identifier)? {
                    found.push(identifier.clone());
                }
            }
        }
        Ok(if found.is_empty() { all } else { found })
    }

    /// An earlier holder's tags. A phone, card or device identifies only a customer without a document.
    fn still_identifying(&self, holder: &Tags) -> Tags {
        if self.new.row.documents().next().is_none() {
            return holder.clone();
        }
        let identifiers = [self.old, self.new.row].map(|row| row.identifier_tags(row.epoch));
        let shared =
            identifiers.iter().flatten().filter(|it| it.id_type.is_some() && !it.is_document());
        holder - &shared.flat_map(|it| it.all.iter().copied()).collect()
    }

    /// The tags to store an action under. It never replaces another, and gives way to a later one,
    /// unless both are overrides and each has its own customer.
    fn targets(
        &self,
        kind: ActKind,
        act: &ActRow,
        identity: &[IdentifierTags],
    ) -> Result<Tags, LedgerError> {
        let mut targets = Tags::new();
        for identifier in identity {
            // On a phone, card or device that others have too, the action would reach them.
            let is_held = identifier.all.iter().any(|tag| tags(&act.holder).contains(tag));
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
    fn keeps_both(&self, kind: ActKind, local: &LocalRow) -> bool {
        kind == ActKind::Override
            && local.displaced.len() < MAX_DISPLACED
            && local.overriding.as_ref().is_some_and(|it| it.is_not_for(self.new.reference))
    }

    fn is_exclusive(&self, identifier: &IdentifierTags) -> Result<bool, LedgerError> {
        Ok(self.other_accounts(identifier.all.iter().copied())?.is_empty())
    }

    /// The other customers who have one of these tags.
    fn other_accounts(
        &self,
        tags: impl Iterator<Item = SubjectTag>,
    ) -> Result<Vec<CustomerRow>, LedgerError> {
        let mut accounts = Vec::new();
        for tag in tags {
            for member in self.local(tag)?.customers {
                if member.reference != self.new.reference {
                    accounts
                        .extend(row::<CustomerRow>(self.ledger, &customer_key(&member.reference))?);
                }
            }
        }
        Ok(accounts)
    }

    /// Replaces or removes the copies of the action with this audit number.
    fn replace_copies(
        &mut self,
        kind: ActKind,
        audit: u64,
        under: &Tags,
        act: Option<&ActRow>,
    ) -> Result<(), LedgerError> {
        for tag in under {
            if self.stored(kind, *tag)?.iter().any(|stored| stored.audit == audit) {
                self.store(kind, *tag, audit, act)?;
            }
        }
        Ok(())
    }

    /// The actions of one kind under a tag, including displaced ones.
    fn stored(&self, kind: ActKind, tag: SubjectTag) -> Result<Vec<ActRow>, LedgerError> {
        let local = self.local(tag)?;
        let displaced = local.displaced.iter().filter(|_| kind == ActKind::Override);
        Ok(displaced.chain(local.slot(kind).0).cloned().collect())
    }

    /// Stores or removes one copy of the action with this audit number.
    fn store(
        &mut self,
        kind: ActKind,
        tag: SubjectTag,
        audit: u64,
        act: Option<&ActRow>,
    ) -> Result<(), LedgerError> {
        let mut local = self.local(tag)?;
        if kind == ActKind::Override {
            local.displaced.extend(local.overriding.take());
            local.displaced.retain(|it| it.audit != audit && it.is_live(self.now));
        }
        let (slot, valid_from) = local.slot_mut(kind);
        *slot = act.map(|act| ActRow { yields: act.yields_on(&[tag]), ..act.clone() });
        *valid_from = act.map_or(*valid_from, |act| act.audit.min(*valid_from));
        local.rank_overrides(self.now);
        self.planned.rows.insert(tag, local);
        Ok(())
    }

    fn local(&self, tag: SubjectTag) -> Result<LocalRow, LedgerError> {
        match self.planned.rows.get(&tag) {
            Some(planned) => Ok(planned.clone()),
            None => Ok(row(self.ledger, &tag.0)?.unwrap_or_default()),
        }
    }
}

fn tags(stored: &[Vec<u8>]) -> Tags {
    stored.iter().filter_map(|bytes| SubjectTag::from_slice(bytes)).collect()
}

fn bytes(tags: &Tags) -> Vec<Vec<u8>> {
    tags.iter().map(|tag| tag.0.to_vec()).collect()
}
