//! Prevents activity from being recorded again after an erasure or a lost dispute, and finds its copies in
//! the feeds.

use std::collections::BTreeSet;

use interlock_engine::ledger::LedgerError;
use interlock_engine::ledger::rows::{CounterWriteItem, ErasedLoan};
use interlock_engine::replica::{NoEffect, activities_of_case};
use interlock_node::counter::{CounterKey, NamedLoan, UnsealedEntry};
use interlock_node::sentences::sentence_and_code;
use interlock_record::{Activity, ActivityKind, Statement, SubjectTag};
use interlock_wire::counter::Entry;
use interlock_wire::v1;
use tonic::Result;

use super::super::own::add_loan_identifiers;
use super::CounterSharing;
use crate::borrower::Borrower;
use crate::diagnostics::NotCounted;
use crate::requests::Draft;
use crate::{ReadContext, read_store};

impl CounterSharing<'_> {
    /// For each item, whether it is a loan that was erased, and so must not be shared again.
    pub(super) async fn are_erased(&self, loans: Vec<Option<NamedLoan>>) -> Result<Vec<bool>> {
        let named: Vec<_> = loans.iter().flatten().cloned().collect();
        self.node.bar_erased_loans(named).await?;

        read_store(&self.node.store, move |store| {
            let is_erased = |loan: Option<NamedLoan>| {
                let Some((number, tags)) = loan else {
                    return Ok(false);
                };
                Ok(ErasedLoan::barred_since(&store, &number, tags.into_iter())?.is_some())
            };
            loans.into_iter().map(is_erased).collect()
        })
        .await
    }

    /// For each activity, an item without effect to write in its place, if it was erased or a dispute in
    /// the feeds has ended it. `None` for an activity that may be recorded.
    pub(super) async fn barred(&self, drafts: &[Draft]) -> Result<Vec<Option<CounterWriteItem>>> {
        let mut named = Vec::new();
        let mut loans = Vec::new();
        for draft in drafts {
            if let Statement::Activity(activity) = &draft.statement {
                loans.push(named_loan(activity, draft.named_tags()));
                named.push((activity.clone(), draft.named_tags()));
            }
        }
        let erased = self.are_erased(loans).await?;

        let key = self.counter.key.clone();
        read_store(self.node, move |node| {
            let charters = node.charters.now();
            let mut items = Vec::new();
            for ((activity, tags), is_erased) in named.into_iter().zip(erased) {
                let id = if is_erased && let Some(number) = &activity.case_ref {
                    key.ids(
                        node.me,
                        activity.kind,
                        number,
                        [activity.subject].into_iter(),
                    )
                    .pop()
                } else {
                    let copy = node
                        .evidence_reader(&charters)
                        .disproved_copy(&activity, tags)?;
                    copy.map(|id| id.0.to_vec())
                };
                items.push(id.map(|id| CounterWriteItem {
                    id,
                    is_repeat: true,
                    is_erased,
                    ..Default::default()
                }));
            }
            Ok(items)
        })
        .await
    }
}

/// The ids of this member's statements in the feeds that record the same activity as an entry. Blocks.
pub(super) fn feed_copies(
    node: &ReadContext,
    key: &CounterKey,
    entry: &Entry,
) -> Result<Vec<Vec<u8>>, LedgerError> {
    let Some(UnsealedEntry { subject, case_ref }) = key.open(node.me, entry) else {
        return Ok(Vec::new());
    };
    let Ok(kind) = ActivityKind::try_from(entry.kind()) else {
        return Ok(Vec::new());
    };

    let mut borrower = Borrower::of_tag(subject);
    add_loan_identifiers(node, &mut borrower, &case_ref)?;
    let tags: BTreeSet<_> = node.expand(borrower)?.tags().collect();

    let mut copies = Vec::new();
    for tag in tags {
        let known = node.evidence_on(tag)?;
        if case_ref.is_empty() {
            // Without a number, the entry's id was derived from the id of its statement.
            let ids = known.statements.iter().map(|it| it.id);
            copies.extend(ids.filter(|id| {
                let case = CounterKey::unnumbered_case(*id);
                key.ids(node.me, kind, &case, [tag].into_iter())
                    .contains(&entry.id)
            }));
        } else {
            let own = activities_of_case(&known, node.me, (tag, &case_ref)).into_iter();
            copies.extend(
                own.filter(|it| it.kind == kind && !it.is_retracted)
                    .map(|it| it.id),
            );
        }
    }
    Ok(copies.into_iter().map(|id| id.0.to_vec()).collect())
}

/// `None` unless it is a loan with a number.
pub(super) fn named_loan(activity: &Activity, tags: Vec<SubjectTag>) -> Option<NamedLoan> {
    if activity.kind != ActivityKind::Granted {
        return None;
    }
    Some((activity.case_ref.clone()?, tags))
}

/// The preview of recording an erased loan.
pub(super) fn preview() -> v1::ActivityPreview {
    let (why, why_diagnostic) = sentence_and_code(Some(&NotCounted::NoEffect(NoEffect::Erased)));
    let state = v1::ActivityState::Ended.into();
    v1::ActivityPreview {
        state,
        why,
        why_diagnostic,
        ..Default::default()
    }
}
