//! Stores the result of a check, for explanations and reports. It is the same with and without a counter.

use interlock_engine::ledger::rows::{CheckRow, StatementRow};
use interlock_engine::ledger::{Column, Result};
use interlock_engine::local::{Mode, Profile};
use interlock_node::checks::note_degradation;
use interlock_record::{Measure, StatementId, SubjectTag, Time};
use interlock_rules::evidence::assemble;
use interlock_rules::timeline::{EvaluationContext, timeline};
use interlock_wire::v1;
use prost::Message as _;

use super::check::Application;
use crate::ReadContext;
use crate::borrower::PersonEvidence;

/// What the statements in the feeds say about an applicant. It is stored with the check.
pub(super) struct FeedFindings {
    /// The measure that this member's own evidence and manual actions would require, if it is known.
    pub own_measure: Option<Measure>,
    /// The ids that the application may have, each with its tag. A repeated check may prefer another tag.
    pub applications: Vec<(StatementId, SubjectTag)>,
}

/// Collects the findings under all of the applicant's tags.
pub(super) fn feed_findings(
    node: &ReadContext,
    evidence: &PersonEvidence,
    profile: &Profile,
    at: Time,
) -> Result<FeedFindings> {
    let charters = node.charters.now();
    let own_view = node.own_view();
    let setting = EvaluationContext::member(node.me, &own_view.policies, &charters);
    let mut own_measure = Measure::None;

    for rows in &profile.tags {
        let known = &evidence[&rows.tag];

        // What this member would decide alone, from its own statements and its simulated flags.
        let simulated = &rows.stored_local().simulated_flags;
        let own = if simulated.is_empty() {
            known.evidence.alone(node.me)
        } else {
            let mut statements = known.statements.clone();
            for bytes in simulated {
                statements.push(StatementRow::from_bytes(Column::Local, bytes)?.placed()?);
            }
            statements.sort_by_key(|it| it.position);
            assemble(&statements).0.alone(node.me)
        };

        let flagged = if own.flags.is_empty() {
            Measure::None
        } else {
            timeline(&setting, &own).announced(at)
        };
        let measure = profile
            .local(rows, &node.settings)
            .adjusted(flagged, setting.policies, at);
        own_measure = own_measure.max(measure);
    }
    Ok(FeedFindings {
        own_measure: Some(own_measure),
        applications: Vec::new(),
    })
}

/// Completes the row of a check from its response, and queues it to be stored in the background.
pub(super) fn keep_check(
    node: &ReadContext,
    mut row: CheckRow,
    application: &Application,
    found: &FeedFindings,
    response: &v1::CheckApplicationResponse,
) {
    let activity = &application.activity;
    let now = node.now();
    row.case_ref = activity.case_ref.clone().unwrap_or_default();

    let id = StatementId::from_slice(&response.activity)
        .unwrap_or_else(|| CheckRow::unrecorded_id(&row.case_ref));
    let recorded = found.applications.iter().find(|(known, _)| *known == id);
    row.subject = recorded
        .map_or(activity.subject, |(_, tag)| *tag)
        .0
        .to_vec();
    let others = application
        .applicant
        .borrower
        .tags()
        .filter(|it| row.subject != it.0);
    row.other_tags = others.map(|it| CheckRow::tag_prefix(&it.0)).collect();
    row.application = id.to_vec();

    row.attributes = response
        .attributes
        .as_ref()
        .map(v1::Attributes::encode_to_vec);
    row.answered_at = Some(now.micros());
    row.summary.measure = Some(response.apply.unsigned_abs());
    row.summary.own_measure = found.own_measure.map(|it| it.number().into());
    row.summary.is_complete = Some(response.complete);
    row.summary.is_partial |= response.counts_partial;
    row.summary.is_simulated = node.settings.mode == Mode::Simulated;

    if application.is_drawdown() {
        row.application = row.drawdown_id().to_vec();
    }
    if application.is_drawdown() || application.has_only_unreadable_documents() {
        // Only applications of known people are compared with what this member would have decided alone.
        row.summary.own_measure = None;
    }

    note_degradation(&mut row.summary, response);
    node.checks.push(row, now);
}
