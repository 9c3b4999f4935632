//! Previews changes to this member's applications and loans.

use std::collections::BTreeSet;

use interlock_engine::ledger::Result;
use interlock_engine::ledger::rows::{DecisionRow, ImportRow};
use interlock_engine::replica::{
    ActivityChange, ActivityState, StoredActivity, UndoScope, WriteMode,
};
use interlock_node::access::Caller;
use interlock_node::sentences::sentence_and_code;
use interlock_record::{ActivityKind, Measure, Statement, SubjectTag, Time, WithdrawCause};
use interlock_wire::{ErrorReason, Violations, refusal, timestamp, v1};
use tonic::Status;

use super::drafts::{MAX_ACTIVITIES, activity};
use super::feeds::NEEDS_COUNTER;
use super::need_rules;
use super::own::{OwnCase, add_loan_identifiers, add_withdrawals};
use crate::borrower::{Borrower, Names, Resolver, wipe_borrowers, wipe_identifiers};
use crate::diagnostics::{InvalidItem, PartialFailure};
use crate::requests::{Draft, Validated, invalid};
use crate::responses::{act_refused, measure_number};
use crate::write::WritePreview;
use crate::{ActivitiesService, ReadContext, WriteContext, read_store};

/// A validated change, and the borrower whom it concerns.
type Change = (Borrower, ActivityChange);

impl ActivitiesService {
    /// Handles `PreviewActivity`. An invalid change gets its error as its preview, and fails no other.
    pub(super) async fn preview_changes(
        &self,
        mut request: v1::PreviewActivityRequest,
    ) -> Result<v1::PreviewActivityResponse, Status> {
        let measures_hidden = !Caller::require()?.may_look_up();
        check_change_count(&mut request)?;

        let names = Names::default()
            .subjects(request.record.iter().filter_map(|it| it.subject.as_ref()))
            .subjects(request.close.iter().filter_map(|it| it.subject.as_ref()))
            .borrowers(request.record.iter().filter_map(|it| it.borrower.as_ref()))
            .borrowers(request.close.iter().filter_map(|it| it.borrower.as_ref()));
        let resolver = self.resolver(names).await?;
        let changes = read_changes(&resolver, &mut request, self.latest_observation());
        need_rules(resolver.rules)?;

        let undo_import = request.undo_import;
        let undo = read_store(&self.store, move |store| {
            ImportRow::find(&store, undo_import)
        })
        .await?;
        let valid: Vec<_> = changes.iter().flatten().cloned().collect();
        let valid = read_store(self, move |node| {
            changes_with_loan_identifiers(&node, valid)
        })
        .await?;

        let mut response = match self.at_counter()? {
            Some(counter) => Box::pin(counter.preview(valid, undo)).await?,
            None => Box::pin(self.write.preview_in_feeds(valid, undo)).await?,
        };

        // Insert the error of each invalid change among the previews of the valid ones, in the request's order.
        for (index, change) in changes.into_iter().enumerate() {
            if let Err(status) = change {
                response.previews.insert(index, refused(status));
            }
        }

        response.measures_hidden |= measures_hidden;
        if response.measures_hidden {
            for preview in &mut response.previews {
                preview.before = 0;
                preview.after = 0;
            }
        }
        Ok(response)
    }
}

/// Refuses a request with no changes or too many, and then wipes its raw identifiers.
fn check_change_count(request: &mut v1::PreviewActivityRequest) -> Result<(), Status> {
    let count = request.record.len() + request.close.len();
    if (1..=MAX_ACTIVITIES).contains(&count) {
        return Ok(());
    }

    for draft in &mut request.record {
        wipe_identifiers(&mut draft.subject);
        wipe_borrowers(&mut draft.borrower);
    }
    for case in &mut request.close {
        wipe_identifiers(&mut case.subject);
        wipe_borrowers(&mut case.borrower);
    }

    Err(invalid(
        "record",
        format!("expected 1 to {MAX_ACTIVITIES} changes, got {count}"),
    ))
}

/// Validates each change by itself: first those in `record`, then those in `close`.
fn read_changes(
    resolver: &Resolver,
    request: &mut v1::PreviewActivityRequest,
    latest: Time,
) -> Vec<Validated<Change>> {
    let mut changes = Vec::with_capacity(request.record.len() + request.close.len());
    for (index, item) in request.record.iter_mut().enumerate() {
        let mut violations = Violations::default();
        let change = activity(resolver, index, item, latest, &mut violations).and_then(|draft| {
            let Statement::Activity(activity) = draft.statement else {
                return None;
            };
            let borrower = Borrower::with(draft.borrower);
            Some((borrower, ActivityChange::Record(activity)))
        });
        changes.push(violations.finish(change));
    }

    let mut causes = request
        .causes
        .iter()
        .map(|it| v1::WithdrawCause::try_from(*it).unwrap_or_default());
    for (index, item) in (0..).zip(&mut request.close) {
        let mut violations = Violations::default();
        let cause = causes
            .next()
            .map_or(Ok(WithdrawCause::Repaid), TryInto::try_into);
        let cause = violations.check("causes", cause);
        let case = OwnCase::read(resolver, index, item, &mut violations);
        let change = case.zip(cause).map(|(case, cause)| {
            let close = ActivityChange::Close(case.kind, case.case_ref, cause);
            (case.borrower, close)
        });
        changes.push(violations.finish(change));
    }
    changes
}

/// Applies [`add_loan_identifiers`] to each change that may name a loan, as the real calls do. Blocks.
fn changes_with_loan_identifiers(
    node: &ReadContext,
    mut changes: Vec<Change>,
) -> Result<Vec<Change>> {
    for (borrower, change) in &mut changes {
        let number = match &*change {
            ActivityChange::Record(it) if it.kind == ActivityKind::Granted => it.case_ref.as_ref(),
            ActivityChange::Record(_) => None,
            ActivityChange::Close(_, number, _) => Some(number),
        };
        if let Some(number) = number {
            add_loan_identifiers(node, borrower, number)?;
        }
    }
    Ok(changes)
}

/// The preview of a change that the real call would refuse.
fn refused(status: Status) -> v1::ActivityPreview {
    let (why, why_diagnostic) = sentence_and_code(Some(&InvalidItem(status)));
    v1::ActivityPreview {
        why,
        why_diagnostic,
        ..Default::default()
    }
}

/// The stored activity that a change names, and the tags of its borrower.
struct PreviewedActivity {
    stored: StoredActivity,
    tags: Vec<SubjectTag>,
    /// Whether the change would have an effect.
    is_change: bool,
    /// Whether it would record something, which takes a counter.
    needs_counter: bool,
}

impl WriteContext {
    /// Previews the withdrawals that closing would publish. Nothing can be recorded in the feeds.
    pub(super) async fn preview_in_feeds(
        &self,
        changes: Vec<(Borrower, ActivityChange)>,
        undo: Option<ImportRow>,
    ) -> Result<v1::PreviewActivityResponse, Status> {
        let hidden = !Caller::require()?.may_look_up();
        let (items, drafts) = read_store(self, move |node| {
            activity_drafts(&node, changes, undo.as_ref())
        })
        .await?;
        let WritePreview {
            result,
            effect,
            state,
        } = self
            .preview(self.statements(None, &drafts)?, WriteMode::Preview)
            .await?;

        let mut effect = self.effect(&effect, hidden);
        effect.no_effect |= drafts.is_empty();
        // A refusal is only a warning, because the activities' states are useful even then.
        if !drafts.is_empty()
            && let Err(refusal) = result
        {
            let status = act_refused(&refusal, self.now());
            let (why, why_diagnostic) = sentence_and_code(Some(&PartialFailure::Write(&status)));
            effect.warnings.push(v1::EffectWarning {
                why,
                why_diagnostic,
                count: 1,
            });
        }

        let after = self.with_changes(state.changes);
        let at = state.at.unwrap_or(self.now());
        let previews = read_store(self, move |before| {
            let mut changed = BTreeSet::new();
            let preview = |PreviewedActivity {
                               stored,
                               tags,
                               is_change,
                               needs_counter,
                           }| {
                if needs_counter {
                    return Ok(refused(refusal(ErrorReason::NoCounter, NEEDS_COUNTER)));
                }
                let old = announced(&before, &tags, at)?;
                let new = announced(&after, &tags, at)?;
                // An item without effect shows the new measure only after an item that changes its borrower.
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

/// Finds the stored activity for each change, and drafts the statements that the changes would publish.
fn activity_drafts(
    node: &ReadContext,
    changes: Vec<(Borrower, ActivityChange)>,
    undo: Option<&ImportRow>,
) -> Result<(Vec<PreviewedActivity>, Vec<Draft>)> {
    let charters = node.charters.now();
    let mut undo = undo.map(|it| UndoScope::new(&node.store, it));
    let reader = node.evidence_reader(&charters);

    let mut items = Vec::new();
    let mut drafts = Vec::new();
    for (borrower, change) in changes {
        let tags: Vec<_> = node.expand(borrower.clone())?.tags().collect();
        let stored = reader.stored_activity(tags.iter().copied(), &change, undo.as_mut())?;
        let is_new = matches!(
            stored.state,
            ActivityState::Unknown | ActivityState::Withdrawn
        );
        let needs_counter = matches!(change, ActivityChange::Record(_)) && is_new && undo.is_none();

        let earlier = drafts.len();
        if let ActivityChange::Close(kind, case_ref, cause) = change {
            let case = OwnCase {
                borrower,
                kind,
                case_ref,
            };
            add_withdrawals(node, case, cause, &mut drafts)?;
        }
        items.push(PreviewedActivity {
            stored,
            tags,
            is_change: drafts.len() > earlier,
            needs_counter,
        });
    }
    Ok((items, drafts))
}

/// The consortium's most severe measure on these tags.
fn announced(node: &ReadContext, tags: &[SubjectTag], at: Time) -> Result<Measure> {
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
