//! What registering a customer again does to their overrides and exemptions.
//!
//! An action is stored under the tags that identify its holder, so it has to move when those change.
//! This module only plans the moves. The replica stores them, and a preview reads through them.

mod easing;
mod identity;
mod moving;
mod rows;
mod shared_document;

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{IdType, Measure, SubjectTag, Time};

use super::{ActKind, IdentifierTags, LocalSettings, Profile};
use crate::ledger::rows::{ActRow, CustomerRow, LocalRow};
use crate::ledger::{Ledger, Result, customer_key, row};

type Tags = BTreeSet<SubjectTag>;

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
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn plan(
        ledger: &dyn Ledger,
        new: Registration<'_>,
        settings: &LocalSettings,
        now: Time,
    ) -> Result<Self> {
        let is_update = new.kind == RegistrationKind::Update;
        let old = row::<CustomerRow>(ledger, &customer_key(new.reference))?;
        // The usual row of a list, which needs no allocation.
        if old.is_none() && new.row.documents().count() == 1 {
            return Ok(Self::default());
        }

        let is_same = |old: &CustomerRow| {
            is_update && (&old.tags, &old.identifiers) == (&new.row.tags, &new.row.identifiers)
        };
        let mut documents = new.row.as_registered();
        documents.retain(IdentifierTags::is_document);
        let id_numbers = documents
            .iter()
            .filter(|it| it.id_type == Some(IdType::IdNumber));
        let has_several_id_numbers = id_numbers.map(|it| it.current).collect::<Tags>().len() > 1;
        let mut planned = Self {
            has_several_id_numbers,
            ..Self::default()
        };
        // A new customer links nothing without a second document.
        if old.as_ref().map_or(documents.len() < 2, is_same) {
            return Ok(planned);
        }

        let old = old.unwrap_or_default();
        let profile = Profile::read(ledger, &[], Some(new.reference), old.epoch)?;
        let linked = Profile::read(ledger, &documents, None, new.row.epoch)?;
        planned.documents_replaced =
            is_update && old.has_document() && !old.documents().any(|tag| new.row.has(tag));

        let mut planner = Planner {
            ledger,
            new,
            old: &old,
            documents,
            settings,
            now,
            planned,
        };

        for kind in [ActKind::Override, ActKind::Exemption] {
            let applying = profile
                .tags
                .iter()
                .filter_map(|rows| profile.action(kind, rows));
            let displaced = profile.documents().flat_map(|rows| {
                let actions = displaced_actions(rows.stored_local(), kind);
                actions.iter().map(|act| (rows.tag, act))
            });
            let displaced = displaced.filter(|(_, act)| !act.is_not_for(new.reference));
            let live = applying
                .chain(displaced)
                .filter(|(_, act)| act.is_live(now));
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
        let moves = self
            .moves
            .iter()
            .filter(|it| it.fate != ActionFate::Followed);
        let replaced = self
            .documents_replaced
            .then_some(RegistrationWarning::DocumentsReplaced);
        let several = self
            .has_several_id_numbers
            .then_some(RegistrationWarning::SeveralIdNumbers);
        replaced
            .into_iter()
            .chain(several)
            .chain(moves.copied().map(RegistrationWarning::Action))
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

/// The displaced actions of one kind. Only overrides are ever displaced.
fn displaced_actions(local: &LocalRow, kind: ActKind) -> &[ActRow] {
    if kind == ActKind::Override {
        &local.displaced
    } else {
        &[]
    }
}
