//! One person's tags and rows, and which manual actions and group limits apply to that person.
//!
//! The consortium decides per tag. An identity document belongs to one person, but a phone, card or
//! device can be shared, so what this member grants to a person is not a property of the tag.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{IdType, Measure, SubjectTag, Time};

use super::{ActKind, IdentifierTags, LEAST_GUARDED, LocalSettings, MAX_OVERRIDE, read_tags};
use crate::ledger::rows::{
    ActRow, CustomerRow, DecisionRow, IdentifierRow, LocalRow, ScopeRow, StoredRow, TransitionRow,
};
use crate::ledger::{Column, Ledger, LedgerError, customer_key};

/// What this member has stored about one person.
#[derive(Debug, Default)]
pub struct Profile {
    /// The given identifiers in their order, then the other registered ones.
    pub identifiers: Vec<IdentifierTags>,
    /// How many of `identifiers` were given.
    pub given: usize,
    /// The rows under each tag of each identifier.
    pub tags: Vec<TagRows>,
    /// The person's registrations by reference. One person can have several accounts.
    pub customers: BTreeMap<String, CustomerRow>,
    /// Whether the person also gave a malformed identity document, and so may be anyone.
    pub has_unreadable_document: bool,
}

/// The rows under one tag.
#[derive(Debug)]
pub struct TagRows {
    /// The tag.
    pub tag: SubjectTag,
    /// The index of its identifier in [`Profile::identifiers`].
    pub identifier: usize,
    /// The decision, if there is one.
    pub decision: Option<Box<DecisionRow>>,
    /// The local state as stored. [`Profile::local`] gives what applies to the person.
    pub local: Option<Box<LocalRow>>,
}

impl TagRows {
    /// This member's own decision over time.
    pub fn scope(&self) -> &ScopeRow {
        static UNDECIDED: std::sync::LazyLock<ScopeRow> =
            std::sync::LazyLock::new(ScopeRow::default);
        let decision = self.decision.as_ref();
        decision
            .and_then(|row| row.own.as_ref().or(row.consortium.as_ref()))
            .unwrap_or(&UNDECIDED)
    }

    /// The local state as stored, or an empty one.
    pub fn stored_local(&self) -> &LocalRow {
        static EMPTY: std::sync::LazyLock<LocalRow> = std::sync::LazyLock::new(LocalRow::default);
        self.local.as_deref().unwrap_or(&EMPTY)
    }

    /// The references of all customers with this tag.
    pub fn references(&self) -> impl Iterator<Item = &String> {
        self.local
            .iter()
            .flat_map(|local| &local.customers)
            .map(|customer| &customer.reference)
    }
}

impl Profile {
    /// Announces at least `measure` for an identifier during a period, in this copy of its rows only.
    /// Manual actions and group limits then apply to a counter's measure as to any other.
    pub fn raise(
        &mut self,
        identifier: usize,
        measure: Measure,
        (at, until): (Time, Option<Time>),
    ) {
        let current = self.identifiers.get(identifier).map(|it| it.current);
        let Some(rows) = self.tags.iter_mut().find(|it| Some(it.tag) == current) else {
            return;
        };
        let mut scope = rows.scope().clone();
        let until = until.filter(|it| *it > at);
        let before = scope.announced(at);
        if measure <= before {
            return;
        }
        let step = |at: Time, from: Measure, to: Measure| TransitionRow {
            at: at.micros(),
            from: from.number().into(),
            to: to.number().into(),
            ..TransitionRow::default()
        };
        let end = until.map(|it| step(it, measure, scope.announced(it)));
        scope.transitions.retain(|it| it.at <= at.micros());
        scope
            .transitions
            .extend([step(at, before, measure)].into_iter().chain(end));
        rows.decision.get_or_insert_default().own = Some(scope);
    }

    /// Reads the person who has these identifiers or this customer reference. An identity document
    /// adds the customers registered with it; no other identifier does. A reference stands for the
    /// identifiers of that account only, under the group limits of all the person's accounts.
    /// `epoch` is the current pepper's.
    ///
    /// # Errors
    /// [`LedgerError`].
    pub fn read(
        ledger: &dyn Ledger,
        given: &[IdentifierTags],
        customer: Option<&str>,
        epoch: u32,
    ) -> Result<Self, LedgerError> {
        Self::read_with(
            &|column, key| ledger.get(column, key),
            given,
            customer,
            epoch,
        )
    }

    /// As [`Self::read`], from another source of rows, such as a cache.
    ///
    /// # Errors
    /// Those of `get`, or a row that cannot be decoded.
    pub fn read_with<E: From<LedgerError>>(
        get: &impl Fn(Column, &[u8]) -> Result<Option<Vec<u8>>, E>,
        given: &[IdentifierTags],
        customer: Option<&str>,
        epoch: u32,
    ) -> Result<Self, E> {
        let mut profile = Self {
            identifiers: given.to_vec(),
            given: given.len(),
            ..Self::default()
        };
        for (index, identifier) in given.iter().enumerate() {
            profile.add_tags(get, index, &identifier.all)?;
        }

        let mut pending = profile.document_holders();
        pending.extend(customer.map(str::to_owned));
        let mut seen = BTreeSet::new();
        while let Some(reference) = pending.pop_first() {
            if !seen.insert(reference.clone()) {
                continue;
            }
            let Some(row) = read::<CustomerRow, E>(get, &customer_key(&reference))? else {
                continue;
            };

            if customer.is_none_or(|named| named == reference) {
                for identifier in row.identifier_tags(epoch) {
                    let (index, added) = profile.merge(identifier);
                    profile.add_tags(get, index, &added)?;
                }
            }
            profile.customers.insert(reference, *row);
            pending.extend(profile.document_holders());
        }
        Ok(profile)
    }

    /// All of the person's tags.
    pub fn subjects(&self) -> BTreeSet<SubjectTag> {
        self.tags.iter().map(|rows| rows.tag).collect()
    }

    /// The local state of a tag, with the exemption, override and group limit that apply to this person.
    pub fn local<'a>(&self, rows: &'a TagRows, settings: &LocalSettings) -> Cow<'a, LocalRow> {
        let mut local = Cow::Borrowed(rows.stored_local());
        let identifier = &self.identifiers[rows.identifier];
        // Another account can link a document to an action that was approved without it.
        let yields = |source: &TagRows, act: &ActRow| {
            act.yields_on(&identifier.all)
                || (settings.four_eyes
                    && identifier.may_be_document()
                    && act.measure() < MAX_OVERRIDE
                    && source.identifier != rows.identifier
                    && !act.lists(&identifier.all))
        };
        for kind in [ActKind::Exemption, ActKind::Override] {
            let latest = self.latest(kind, rows, yields);
            let applying = latest.map(|(source, act)| (act, yields(source, act)));
            if local.slot(kind).0.map(|act| (act, act.yields)) != applying {
                *local.to_mut().slot_mut(kind).0 = applying.map(|(act, yields)| ActRow {
                    yields,
                    ..act.clone()
                });
            }
        }
        let group_limit = self.group_limit(rows, settings);
        if local.group_limit != group_limit {
            local.to_mut().group_limit = group_limit;
        }
        local
    }

    /// The latest exemption or override that covers a tag for this person, and a tag that stores it.
    pub fn action(&self, kind: ActKind, target: &TagRows) -> Option<(SubjectTag, &ActRow)> {
        let tags = &self.identifiers[target.identifier].all;
        let latest = self.latest(kind, target, |_, act| act.yields_on(tags));
        latest.map(|(source, act)| (source.tag, act))
    }

    fn latest(
        &self,
        kind: ActKind,
        target: &TagRows,
        yields: impl Fn(&TagRows, &ActRow) -> bool,
    ) -> Option<(&TagRows, &ActRow)> {
        let covering = self
            .actions(kind)
            .filter(|(source, act)| self.covers(source, act, target));
        let rank =
            |(source, act): &(&TagRows, &ActRow)| (!act.ended, act.audit, source.tag == target.tag);
        let (mut yielding, firm): (Vec<_>, Vec<_>) =
            covering.partition(|(source, act)| yields(source, act));
        let firm = firm.into_iter().max_by_key(rank);
        // One person's action does not replace an approved lock, even if identifiers are linked afterwards.
        let current = yielding.iter().chain(&firm).filter(|(_, act)| !act.ended);
        let guarded = current
            .map(|(_, act)| act.measure())
            .filter(|it| *it >= LEAST_GUARDED)
            .max();
        yielding.retain(|(_, act)| Some(act.measure()) >= guarded);
        yielding.into_iter().chain(firm).max_by_key(rank)
    }

    /// The tags outside this profile that the person's exemption or override also covers.
    pub fn also_covered(&self, kind: ActKind) -> BTreeSet<SubjectTag> {
        let covered = self.tags.iter().filter_map(|rows| self.action(kind, rows));
        let covered: BTreeSet<_> = covered
            .flat_map(|(_, act)| read_tags(&act.covers))
            .collect();
        &covered - &self.subjects()
    }

    /// The stored exemptions or overrides that are not another person's, superseded or displaced.
    pub(crate) fn actions(&self, kind: ActKind) -> impl Iterator<Item = (&TagRows, &ActRow)> {
        self.tags.iter().filter_map(move |rows| {
            let act = rows.local.as_ref()?.slot(kind).0?;
            let epochs = self
                .tags
                .iter()
                .filter(|other| other.identifier == rows.identifier);
            let mut epochs = epochs.filter_map(|other| other.local.as_ref());
            let is_superseded = epochs.any(|other| act.audit < other.slot(kind).1);
            let mut displaced = self.documents().flat_map(|it| &it.stored_local().displaced);
            let is_displaced = displaced.any(|it| it.audit == act.audit);
            (!is_superseded && !is_displaced && self.is_holder(act)).then_some((rows, act))
        })
    }

    /// The tags of the person's identity documents.
    pub(crate) fn documents(&self) -> impl Iterator<Item = &TagRows> {
        self.tags
            .iter()
            .filter(|rows| self.identifiers[rows.identifier].is_document())
    }

    fn covers(&self, source: &TagRows, act: &ActRow, target: &TagRows) -> bool {
        let tags = &self.identifiers[target.identifier].all;
        let is_document_of = |customer: &CustomerRow| {
            let source = &self.identifiers[source.identifier].all;
            customer.documents().any(|tag| source.contains(&tag))
        };
        source.identifier == target.identifier
            || act.lists(tags)
            || self.customers.values().any(|customer| {
                is_document_of(customer) && tags.iter().any(|tag| customer.has(*tag))
            })
    }

    /// Whether nothing shows that an action was made for someone else.
    fn is_holder(&self, act: &ActRow) -> bool {
        let undocumented = self.customers.values().filter(|it| !it.has_document());
        let mut own = self
            .documents()
            .map(|rows| rows.tag)
            .chain(undocumented.flat_map(CustomerRow::subjects));
        act.holder.is_empty()
            || self.is_anonymous()
            || own.any(|tag| act.holder.iter().any(|holder| *holder == tag.0))
    }

    /// Whether only tags or shared identifiers were given.
    fn is_anonymous(&self) -> bool {
        !self.has_unreadable_document
            && self.customers.is_empty()
            && self.documents().next().is_none()
    }

    fn group_limit(&self, rows: &TagRows, settings: &LocalSettings) -> Option<u32> {
        let epochs = self
            .tags
            .iter()
            .filter(|other| other.identifier == rows.identifier);
        let mut registered = epochs
            .filter_map(|other| other.local.as_ref())
            .flat_map(|local| &local.customers);
        let limit = if self.is_anonymous() {
            settings.limit_of_groups(registered.map(|customer| &customer.group))
        } else if self.identifiers[rows.identifier].is_document() && registered.next().is_none() {
            // An unregistered document can be another person's.
            None
        } else {
            settings.limit_of_groups(self.customers.values().map(|customer| &customer.group))
        };
        limit.map(|limit| limit.number().into())
    }

    fn document_holders(&self) -> BTreeSet<String> {
        self.documents()
            .flat_map(TagRows::references)
            .cloned()
            .collect()
    }

    /// Adds a customer's identifier, and returns its index and the tags that are new.
    fn merge(&mut self, identifier: IdentifierTags) -> (usize, Vec<SubjectTag>) {
        let mut added = identifier.all.clone();
        let Some(index) = self
            .tags
            .iter()
            .find(|rows| added.contains(&rows.tag))
            .map(|rows| rows.identifier)
        else {
            self.identifiers.push(identifier);
            return (self.identifiers.len() - 1, added);
        };
        let known = &mut self.identifiers[index];
        added.retain(|tag| !known.all.contains(tag));
        known.id_type = known.id_type.or(identifier.id_type);
        if !added.is_empty() {
            known.all.retain(|tag| !identifier.all.contains(tag));
            known.all.splice(..0, identifier.all);
        }
        (index, added)
    }

    fn add_tags<E: From<LedgerError>>(
        &mut self,
        get: &impl Fn(Column, &[u8]) -> Result<Option<Vec<u8>>, E>,
        identifier: usize,
        tags: &[SubjectTag],
    ) -> Result<(), E> {
        for &tag in tags {
            let decision = read(get, &tag.0)?;
            let local = read(get, &tag.0)?;
            self.tags.push(TagRows {
                tag,
                identifier,
                decision,
                local,
            });
        }
        Ok(())
    }
}

fn read<R: StoredRow, E: From<LedgerError>>(
    get: &impl Fn(Column, &[u8]) -> Result<Option<Vec<u8>>, E>,
    key: &[u8],
) -> Result<Option<Box<R>>, E> {
    Ok(get(R::COLUMN, key)?
        .map(|bytes| R::decode(&bytes).map(Box::new))
        .transpose()?)
}

impl LocalRow {
    /// The stored exemption or override, and the audit number below which others are void.
    pub(crate) fn slot(&self, kind: ActKind) -> (Option<&ActRow>, u64) {
        match kind {
            ActKind::Exemption => (self.exemption.as_ref(), self.exemptions_from),
            ActKind::Override => (self.overriding.as_ref(), self.overrides_from),
            ActKind::Confirmation | ActKind::Refusal => (None, 0),
        }
    }

    /// As [`Self::slot`], for an exemption or override.
    pub(crate) fn slot_mut(&mut self, kind: ActKind) -> (&mut Option<ActRow>, &mut u64) {
        if kind == ActKind::Override {
            (&mut self.overriding, &mut self.overrides_from)
        } else {
            (&mut self.exemption, &mut self.exemptions_from)
        }
    }
}

impl CustomerRow {
    /// The newest tag of the preferred identifier.
    pub fn preferred(&self) -> Option<SubjectTag> {
        self.as_registered().first().map(|it| it.current)
    }

    /// The customer's identifiers in the pepper epoch of the registration.
    pub(crate) fn as_registered(&self) -> Vec<IdentifierTags> {
        self.identifier_tags(self.epoch)
    }

    pub(crate) fn has_document(&self) -> bool {
        self.documents().next().is_some()
    }

    /// Whether the customer has one of an identifier's tags.
    pub(crate) fn has_identifier(&self, identifier: &IdentifierTags) -> bool {
        identifier.all.iter().any(|tag| self.has(*tag))
    }

    /// The customer's identifiers while `epoch` is current. In a row without identifiers, each tag
    /// counts as an identifier of unknown type.
    pub fn identifier_tags(&self, epoch: u32) -> Vec<IdentifierTags> {
        if self.identifiers.is_empty() {
            return self
                .subjects()
                .map(|tag| IdentifierTags::of_tag(tag, None))
                .collect();
        }
        let identifiers = self.identifiers.iter().filter_map(|row| {
            let all: Vec<SubjectTag> = self.tags_of(row).collect();
            let current = row
                .epochs
                .iter()
                .rposition(|of_tag| *of_tag <= epoch)
                .unwrap_or(0);
            Some(IdentifierTags {
                id_type: IdType::from_number(row.id_type),
                current: *all.get(current)?,
                all,
            })
        });
        identifiers.collect()
    }

    /// The tags of the identifiers that were registered as identity documents.
    pub fn documents(&self) -> impl Iterator<Item = SubjectTag> {
        let is_document = |row: &&IdentifierRow| {
            IdType::from_number(row.id_type).is_some_and(IdType::is_document)
        };
        self.identifiers
            .iter()
            .filter(is_document)
            .flat_map(|row| self.tags_of(row))
    }

    fn tags_of(&self, row: &IdentifierRow) -> impl Iterator<Item = SubjectTag> {
        row.tags
            .iter()
            .filter_map(|index| SubjectTag::from_slice(self.tags.get(*index as usize)?))
    }
}
