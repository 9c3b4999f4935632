//! Under which tags a person's exemption or override is stored and lifted.
//!
//! [`Profile`] needs only the copy under the person's documents. The other copies keep the journal,
//! the review queue and questions about a single tag in step with it.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{Measure, SubjectTag, Time};
use interlock_rules::charter::Charters;

use crate::ledger::Result;
use crate::ledger::rows::{ActRow, LocalRow, ScopeRow};
use crate::local::{
    ActKind, ActTarget, ActionError, IdentifierTags, ManualAction, Profile, TagRows, read_tags,
    tag_bytes,
};
use crate::replica::step::work::Work;

const MICROS_PER_SECOND: i64 = 1_000_000;

/// New local rows by tag.
pub(super) type LocalUpdates = BTreeMap<SubjectTag, LocalRow>;

/// The person that a manual action is about.
pub(super) struct Coverage {
    pub profile: Profile,
    /// The tag, if the caller named nothing else.
    bare_tag: Option<SubjectTag>,
    /// Whether an identifier can have several tags under this charter.
    pub has_other_tags: bool,
}

impl Coverage {
    pub(super) fn read(
        target: &ActTarget,
        act: &ManualAction,
        charters: &Charters,
        work: &Work<'_>,
    ) -> Result<Self> {
        let epoch = charters.at(work.now).pepper_epoch;
        let bare_tag = match (&target.identifiers[..], &target.customer) {
            (
                [
                    IdentifierTags {
                        id_type: None,
                        current,
                        ..
                    },
                ],
                None,
            ) => Some(*current),
            _ => None,
        };

        let is_answer = matches!(
            act,
            ManualAction::Confirm { .. }
                | ManualAction::Refuse { .. }
                | ManualAction::Lift(ActKind::Confirmation | ActKind::Refusal)
        );
        let registered = match bare_tag {
            Some(tag) if !is_answer => registered(tag, epoch, work)?,
            _ => None,
        };

        let given = registered
            .as_ref()
            .map_or(&target.identifiers[..], std::slice::from_ref);
        let profile = Profile::read(&work.draft, given, target.customer.as_deref(), epoch)?;
        let has_other_tags = charters.chain()[0].pepper_epoch != charters.newest().pepper_epoch;
        Ok(Self {
            profile,
            bare_tag,
            has_other_tags,
        })
    }

    /// Stores an exemption or override in place of the person's earlier one.
    pub(super) fn set(
        &self,
        kind: ActKind,
        mut act: ActRow,
        work: &Work<'_>,
    ) -> Result<LocalUpdates> {
        let mut covers = self.profile.subjects();
        let mut holder = self.holder();
        for (source, earlier) in self.live(kind, work.now) {
            let may_identify = holder.contains(&source.tag)
                || self.profile.identifiers[source.identifier]
                    .id_type
                    .is_none();
            if may_identify && read_tags(&earlier.holder).contains(&source.tag) {
                covers.extend(read_tags(&earlier.covers));
                holder.extend(read_tags(&earlier.holder));
            }
        }

        if covers.len() > 1 {
            act.covers = tag_bytes(&covers);
        }
        act.holder = tag_bytes(&holder);
        if self.profile.documents().next().is_none() {
            act.customer = self.profile.customers.keys().next().cloned();
        }

        let mut changes = LocalUpdates::new();
        for tag in covers {
            let mut local = work.local(tag)?;
            let stored = local.slot(kind).0;
            let is_own = stored.is_some_and(|it| !read_tags(&it.holder).is_disjoint(&holder));
            let is_shared = local
                .customers
                .iter()
                .any(|it| !self.profile.customers.contains_key(&it.reference));
            let is_free = !is_shared && (stored.is_none() || self.is_named(tag));
            if holder.is_empty() || holder.contains(&tag) || is_own || is_free {
                self.replace(kind, (tag, &mut local), Some(act.clone()), act.audit);
                changes.insert(tag, local);
            }
        }
        Ok(changes)
    }

    /// Removes every copy of the person's exemption or override, and returns its measure. A separate
    /// action on an identifier that was not named is lifted only if there is no other.
    pub(super) fn lift(
        &self,
        kind: ActKind,
        audit: u64,
        work: &Work<'_>,
    ) -> Result<Result<(Measure, LocalUpdates), ActionError>> {
        let is_direct = |(source, _): &(&TagRows, &ActRow)| {
            self.is_named(source.tag) || self.profile.identifiers[source.identifier].is_document()
        };
        let subjects = self.profile.subjects();
        let (own, foreign): (Vec<_>, Vec<_>) = self.live(kind, work.now).partition(|(_, act)| {
            act.holder.is_empty() || !read_tags(&act.holder).is_disjoint(&subjects)
        });
        let (direct, others): (Vec<_>, Vec<_>) = own.into_iter().partition(is_direct);
        let lifted = if direct.is_empty() && self.bare_tag.is_none() {
            others
        } else {
            direct
        };
        let Some((_, latest)) = lifted.iter().max_by_key(|(_, act)| act.audit) else {
            return Ok(Err(if foreign.is_empty() {
                ActionError::NothingToLift(kind)
            } else {
                ActionError::HolderNotNamed(kind)
            }));
        };

        let copies = lifted
            .iter()
            .flat_map(|(source, act)| read_tags(&act.covers).into_iter().chain([source.tag]));
        let mut changes = LocalUpdates::new();
        for tag in copies.collect::<BTreeSet<_>>() {
            let mut local = work.local(tag)?;
            let is_lifted = |it: &ActRow| lifted.iter().any(|(_, act)| act.audit == it.audit);
            let was_displaced = local.displaced.extract_if(.., |it| is_lifted(it)).count() > 0;
            let was_applied = local.slot(kind).0.is_some_and(is_lifted);
            if was_applied {
                self.replace(kind, (tag, &mut local), None, audit);
                local.rank_overrides(work.now);
            }
            if was_applied || was_displaced {
                changes.insert(tag, local);
            }
        }
        Ok(Ok((latest.measure(), changes)))
    }

    /// A caller who names a person cannot find the exact time in the queue, so whole seconds will do.
    pub(super) fn exact_since(&self, seen: Time, scope: &ScopeRow, now: Time) -> Time {
        let exact = scope.latest(now).map(|step| step.at);
        let exact = exact
            .filter(|at| self.bare_tag.is_none() && at - at % MICROS_PER_SECOND == seen.micros());
        exact.and_then(Time::from_micros).unwrap_or(seen)
    }

    fn replace(
        &self,
        kind: ActKind,
        (tag, local): (SubjectTag, &mut LocalRow),
        act: Option<ActRow>,
        audit: u64,
    ) {
        if kind == ActKind::Override && (act.is_some() || self.bare_tag == Some(tag)) {
            local.displaced.clear();
        }
        let (slot, valid_from) = local.slot_mut(kind);
        let had_copies =
            std::mem::replace(slot, act).is_some_and(|earlier| !earlier.covers.is_empty());
        // The other tags of a bare tag's identifier are unknown, so earlier actions there are voided on reading.
        if self.bare_tag == Some(tag) && (self.has_other_tags || had_copies) {
            *valid_from = audit;
        }
    }

    fn live(&self, kind: ActKind, now: Time) -> impl Iterator<Item = (&TagRows, &ActRow)> {
        self.profile
            .actions(kind)
            .filter(move |(_, act)| act.is_live(now))
    }

    /// The person's documents; for a customer without one, the tags that no other customer has, or else all.
    fn holder(&self) -> BTreeSet<SubjectTag> {
        let documents: BTreeSet<SubjectTag> =
            self.profile.documents().map(|rows| rows.tag).collect();
        if !documents.is_empty() || self.profile.customers.is_empty() {
            return documents;
        }
        let exclusive = self
            .profile
            .tags
            .iter()
            .filter(|rows| rows.references().count() == 1);
        let exclusive: BTreeSet<SubjectTag> = exclusive.map(|rows| rows.tag).collect();
        if exclusive.is_empty() {
            self.profile.subjects()
        } else {
            exclusive
        }
    }

    fn is_named(&self, tag: SubjectTag) -> bool {
        self.profile.identifiers[..self.profile.given]
            .iter()
            .any(|it| it.all.contains(&tag))
    }
}

/// The registered identifier that has this tag, if its type is known.
fn registered(tag: SubjectTag, epoch: u32, work: &Work<'_>) -> Result<Option<IdentifierTags>> {
    for member in work.local(tag)?.customers {
        let customer = work.customer(&member.reference)?;
        let mut identifiers = customer
            .unwrap_or_default()
            .identifier_tags(epoch)
            .into_iter();
        if let Some(found) = identifiers.find(|it| it.id_type.is_some() && it.all.contains(&tag)) {
            return Ok(Some(found));
        }
    }
    Ok(None)
}
