//! Previews changes to this member's applications and loans.

use std::collections::BTreeSet;

use interlock_engine::ledger::LedgerError;
use interlock_engine::ledger::rows::{DecisionRow, ImportRow};
use interlock_engine::local::Mode;
use interlock_engine::replica::{
    ActivityChange, ActivityState, StoredActivity, UndoScope, WriteMode,
};
use interlock_record::{ActivityKind, Measure, Statement, SubjectTag, Time, WithdrawCause};
use interlock_wire::{Violations, sentence_and_code, timestamp, v1};
use tonic::Status;

use super::super::borrower::{Borrower, Names, wipe_borrowers, wipe_identifiers};
use super::super::common::diagnostics::InvalidItem;
use super::super::common::requests::Draft;
use super::super::common::responses::measure_number;
use super::super::write::WritePreview;
use super::super::{ActivitiesService, ReadContext, WriteContext, read_store};
use super::drafts::{MAX_ACTIVITIES, activity};
use super::need_rules;
use super::own::{OwnCase, add_loan_identifiers, add_withdrawals};
use crate::access::Caller;

impl ActivitiesService {
    pub(super) async fn preview_changes(
        &self,
        request: v1::PreviewActivityRequest,
    ) -> Result<v1::PreviewActivityResponse, Status> {
        let measures_hidden = !Caller::require()?.may_look_up();
        let v1::PreviewActivityRequest {
            mut record,
            mut close,
            undo_import,
            causes,
        } = request;
        let count = record.len() + close.len();
        if !(1..=MAX_ACTIVITIES).contains(&count) {
            let recorded = record
                .iter_mut()
                .map(|it| (&mut it.subject, &mut it.borrower));
            for (subject, borrower) in recorded.chain(
                close
                    .iter_mut()
                    .map(|it| (&mut it.subject, &mut it.borrower)),
            ) {
                wipe_identifiers(subject);
                wipe_borrowers(borrower);
            }
            let mut violations = Violations::default();
            violations.add(
                "record",
                format!("expected 1 to {MAX_ACTIVITIES} changes, got {count}"),
            );
            return violations.finish(None);
        }
        let names = Names::default()
            .subjects(record.iter().filter_map(|it| it.subject.as_ref()))
            .subjects(close.iter().filter_map(|it| it.subject.as_ref()))
            .borrowers(record.iter().filter_map(|it| it.borrower.as_ref()))
            .borrowers(close.iter().filter_map(|it| it.borrower.as_ref()));
        let resolver = self.resolver(names).await?;
        let latest = self.latest_observation();
        let mut changes = Vec::with_capacity(count);
        for (index, draft) in record.iter_mut().enumerate() {
            let mut violations = Violations::default();
            let change =
                activity(&resolver, index, draft, latest, &mut violations).and_then(|it| {
                    let Statement::Activity(activity) = it.statement else {
                        return None;
                    };
                    let borrower = Borrower {
                        identifiers: it.borrower,
                        ..Borrower::default()
                    };
                    Some((borrower, ActivityChange::Record(activity)))
                });
            changes.push(violations.finish(change));
        }
        let mut causes = causes
            .into_iter()
            .map(|it| v1::WithdrawCause::try_from(it).unwrap_or_default());
        for (index, case) in (0..).zip(&mut close) {
            let mut violations = Violations::default();
            let cause = causes
                .next()
                .map_or(Ok(WithdrawCause::Repaid), TryInto::try_into);
            let cause = violations.check("causes", cause);
            let change = OwnCase::read(&resolver, index, case, &mut violations)
                .zip(cause)
                .map(|(it, cause)| {
                    (
                        it.borrower,
                        ActivityChange::Close(it.kind, it.case_ref, cause),
                    )
                });
            changes.push(violations.finish(change));
        }
        need_rules(resolver.rules)?;
        let store = self.store.clone();
        let undo = read_store(move || ImportRow::find(&store, undo_import)).await?;
        let mut valid: Vec<_> = changes.iter().flatten().cloned().collect();
        let node = self.read.clone();
        let valid = read_store(move || {
            for (borrower, change) in &mut valid {
                let number = match &*change {
                    ActivityChange::Record(it) if it.kind == ActivityKind::Granted => {
                        it.case_ref.as_ref()
                    }
                    ActivityChange::Record(_) => None,
                    ActivityChange::Close(_, number, _) => Some(number),
                };
                if let Some(number) = number {
                    add_loan_identifiers(&node, borrower, number)?;
                }
            }
            Ok(valid)
        })
        .await?;
        let mut response = self.write.sharing()?.preview(valid, undo).await?;
        for (index, status) in changes
            .into_iter()
            .enumerate()
            .filter_map(|(index, it)| Some((index, it.err()?)))
        {
            let (why, why_diagnostic) = sentence_and_code(Some(&InvalidItem(status)));
            response.previews.insert(
                index,
                v1::ActivityPreview {
                    why,
                    why_diagnostic,
                    ..Default::default()
                },
            );
        }
        response.measures_hidden |= measures_hidden;
        for preview in response
            .previews
            .iter_mut()
            .filter(|_| response.measures_hidden)
        {
            (preview.before, preview.after) = Default::default();
        }
        Ok(response)
    }
}

/// What a change names, and the tags of its borrower.
struct PreviewedActivity {
    stored: StoredActivity,
    tags: Vec<SubjectTag>,
    is_change: bool,
}

impl WriteContext {
    /// Previews the statements that recording and closing would publish.
    pub(super) async fn preview_in_feeds(
        &self,
        changes: Vec<(Borrower, ActivityChange)>,
        undo: Option<ImportRow>,
    ) -> Result<v1::PreviewActivityResponse, Status> {
        let node = self.clone();
        let hidden = !Caller::require()?.may_look_up();
        let (items, drafts) =
            read_store(move || activity_drafts(&node, changes, undo.as_ref())).await?;
        let WritePreview {
            result,
            effect,
            state,
        } = self
            .preview(self.statements(None, &drafts)?, WriteMode::Preview)
            .await?;
        let mut effect = self.effect(&effect, hidden);
        effect.no_effect |= drafts.is_empty();
        // The states are of use even while the node would refuse the write.
        if let Some(refused) = result.err().filter(|_| !drafts.is_empty()) {
            effect.warnings.push(v1::EffectWarning {
                why: refused.to_string(),
                why_diagnostic: None,
                count: 1,
            });
        }
        let before = self.clone();
        let after = self.with_store(self.store.with_changes(state.changes));
        let at = state.at.unwrap_or(self.now());
        let previews = read_store(move || {
            let mut changed = BTreeSet::new();
            let preview = |PreviewedActivity {
                               stored,
                               tags,
                               is_change,
                           }| {
                let old = announced(&before, &tags, at)?;
                let new = announced(&after, &tags, at)?;
                let measures = if is_change {
                    changed.extend(tags);
                    (old, new)
                } else if tags.iter().any(|it| changed.contains(it)) {
                    (new, new)
                } else {
                    (old, old)
                };
                Ok(to_wire(stored, measures))
            };
            items.into_iter().map(preview).collect()
        });
        Ok(v1::PreviewActivityResponse {
            previews: previews.await?,
            measures_hidden: hidden,
            effect: Some(effect),
        })
    }
}

fn activity_drafts(
    node: &ReadContext,
    changes: Vec<(Borrower, ActivityChange)>,
    undo: Option<&ImportRow>,
) -> Result<(Vec<PreviewedActivity>, Vec<Draft>), LedgerError> {
    let charters = node.charters.now();
    let mut undo = undo.map(|it| UndoScope::new(&node.store, it));
    let reader = node.evidence_reader(&charters);
    let mut items = Vec::new();
    let mut drafts = Vec::new();
    for (borrower, change) in changes {
        let tags: Vec<_> = node.expand(borrower.clone())?.tags().collect();
        let stored = reader.stored_activity(tags.iter().copied(), &change, undo.as_mut())?;
        let is_change = match change {
            ActivityChange::Record(_) if node.settings.mode == Mode::Simulated => false,
            ActivityChange::Record(activity) => {
                drafts.push(Draft::new(
                    drafts.len(),
                    Statement::Activity(activity),
                    borrower.identifiers,
                ));
                matches!(
                    stored.state,
                    ActivityState::Unknown | ActivityState::Withdrawn
                )
            }
            ActivityChange::Close(kind, case_ref, cause) => {
                let earlier = drafts.len();
                add_withdrawals(
                    node,
                    OwnCase {
                        borrower,
                        kind,
                        case_ref,
                    },
                    cause,
                    &mut drafts,
                )?;
                drafts.len() > earlier
            }
        };
        items.push(PreviewedActivity {
            stored,
            tags,
            is_change,
        });
    }
    Ok((items, drafts))
}

/// The consortium's most severe measure on these tags.
fn announced(node: &ReadContext, tags: &[SubjectTag], at: Time) -> Result<Measure, LedgerError> {
    tags.iter()
        .filter(|tag| !node.store.lacks_tag(**tag))
        .try_fold(Measure::None, |most, tag| {
            let scope = node.row::<DecisionRow>(*tag)?.and_then(|it| it.consortium);
            Ok(scope.map_or(most, |it| it.announced(at).max(most)))
        })
}

fn to_wire(stored: StoredActivity, (before, after): (Measure, Measure)) -> v1::ActivityPreview {
    let state = match stored.state {
        ActivityState::Unknown => v1::ActivityState::Unknown,
        ActivityState::Open => v1::ActivityState::Open,
        ActivityState::Ended => v1::ActivityState::Ended,
        ActivityState::Withdrawn => v1::ActivityState::Withdrawn,
    };
    v1::ActivityPreview {
        state: state.into(),
        history: stored.is_history,
        kept: stored.is_kept,
        recorded_at: stored.recorded_at.map(timestamp),
        before: measure_number(before),
        after: measure_number(after),
        ..Default::default()
    }
}
