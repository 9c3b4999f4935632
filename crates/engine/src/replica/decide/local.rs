//! The local part of a decision: what this member applies, what waits for a person, the deadlines
//! of disputes, and this member's settings.

use std::collections::BTreeSet;
use std::sync::Arc;

use interlock_record::{
    Digest, Measure, MemberId, Reason, Statement, StatementId, SubjectTag, Time,
};
use interlock_rules::charter::Charters;
use interlock_rules::evidence::{PositionedStatement, assemble};
use interlock_rules::policy::Schedule;
use interlock_rules::timeline::{
    DisputeScope, Disputes, EvaluationContext, Perspective, dispute_of, timeline,
};
use sha2::{Digest as _, Sha256};

use crate::ledger::rows::{
    DecisionRow, DisputeRow, LocalRow, ScopeRow, SettingsRow, StatementRow, measure,
};
use crate::ledger::{Column, DisputeOf, Ledger, MetaKey, Result, dispute_key, row};
use crate::local::{Applied, AppliedReason, ApplyInputs, LocalSettings, Mode};
use crate::replica::decide::brake::{Newly, WHILE_BRAKED};
use crate::replica::decide::expiry::{end_acts, next_cleanup};
use crate::replica::decide::placeholders::PlaceholderSweep;
use crate::replica::decide::queue::{stranger_proposal, update_queue};
use crate::replica::decide::{Decisions, next_change, scope_row};
use crate::replica::evidence::index::SubjectEvidence;
use crate::replica::replication::revisit::{RevisitCause, revisit_all};
use crate::replica::step::journal::{DisputeEnd, JournalEvent, LocalEvent};
use crate::replica::step::work::Work;

/// The local part of evaluating a subject, where its evidence was read.
#[derive(Default)]
pub(super) struct LocalEvidence {
    /// The open disputes, and as of when: clocks of other members may be slightly ahead.
    disputes: Option<(Time, Vec<DisputeRow>)>,
    simulated: SimulatedDecision,
}

/// The decision as it would be with the simulated flags.
#[derive(Default)]
enum SimulatedDecision {
    #[default]
    AsBefore,
    /// Recomputed; none if there are no such flags any more.
    Now(Option<ScopeRow>),
}

impl LocalEvidence {
    pub(super) const fn is_empty(&self) -> bool {
        self.disputes.is_none() && matches!(self.simulated, SimulatedDecision::AsBefore)
    }
}

/// The result for a subject at this node.
pub(super) struct LocalDecision {
    pub applied: Measure,
    pub applied_since: Option<i64>,
    /// When to decide again.
    pub due: Option<Time>,
}

impl Decisions {
    /// Sets this member's settings. If they differ from those in the ledger, all subjects are
    /// re-evaluated, some at each step.
    pub(crate) fn set_settings(
        &mut self,
        ledger: &dyn Ledger,
        settings: LocalSettings,
    ) -> Result<()> {
        let known = row::<SettingsRow>(ledger, MetaKey::LocalSettings.bytes())?.unwrap_or_default();
        let digest = Digest::from_slice(&known.digest);
        let digest = digest.unwrap_or_else(|| LocalSettings::default().digest());
        self.settings_changed = digest != settings.digest();
        self.revisiting |= self.settings_changed;

        let listed = known.placeholders.iter();
        let listed: BTreeSet<_> = listed.filter_map(|it| SubjectTag::from_slice(it)).collect();
        self.changed_placeholders = &listed ^ &settings.placeholders;
        self.placeholder_sweep = PlaceholderSweep::of(&settings);
        self.settings = settings;
        Ok(())
    }

    /// Starts the re-evaluation of the subjects that a change of the settings concerns, and stores the
    /// new settings.
    pub(crate) fn note_settings(&mut self, work: &mut Work<'_>) -> Result<()> {
        if !self.settings_changed && self.changed_placeholders.is_empty() {
            return Ok(());
        }

        let placeholders = self.settings.placeholders.iter();
        let stored = SettingsRow {
            digest: self.settings.digest().to_vec(),
            placeholders: placeholders.map(|it| it.0.to_vec()).collect(),
        };
        work.draft.put(MetaKey::LocalSettings.bytes(), &stored);

        work.touched.append(&mut self.changed_placeholders);
        if std::mem::take(&mut self.settings_changed) {
            revisit_all(RevisitCause::Settings, work)?;
        }
        Ok(())
    }

    /// The charter's policies with this member's overlay.
    pub(crate) fn own_policies(&mut self, charters: &Charters) -> Arc<Schedule> {
        let id = charters.newest().id();
        if let Some((of, policies)) = &self.own_policies
            && *of == id
        {
            return policies.clone();
        }
        let policies = Arc::new(self.settings.policies(charters.policies()));
        self.own_policies = Some((id, policies.clone()));
        policies
    }

    /// Combines the decision with this member's local state, and journals what changed. `scope` is
    /// this member's own decision, `old` the stored one.
    pub(super) fn decide_local(
        &mut self,
        subject: SubjectTag,
        (scope, old): (&ScopeRow, &DecisionRow),
        (before, found): (Option<LocalRow>, LocalEvidence),
        charters: &Charters,
        work: &mut Work<'_>,
    ) -> Result<LocalDecision> {
        let now = work.now;
        let policies = self.own_policies(charters);
        let mut local = before.clone().unwrap_or_default();
        if let SimulatedDecision::Now(simulated) = found.simulated {
            local.simulated = simulated;
        }
        local.group_limit = self.settings.group_limit(&local.customers).map(number);
        self.touched_customers
            .extend(local.customers.iter().map(|it| it.reference.clone()));
        self.brake.answer(scope, &mut local, work);
        let ended = end_acts(subject, scope, &policies, &mut local, work);
        self.journal_disputes(subject, found.disputes, &mut local, work);

        let from = measure(old.applied);
        let at_once = work.changes_now.contains(&subject);
        if at_once && !local.customers.is_empty() {
            work.adjusted.insert(subject);
        }
        let mut ground = ApplyInputs {
            scope,
            policies: &policies,
            local: &local,
        };
        let mut applied = self.applied(&ground, now);
        let last = ground.last_change(now).max(ended);
        // A change of settings or a manual action takes effect now, not at a time in the timeline.
        let at = if at_once { now } else { last.unwrap_or(now) };
        let newly = Newly {
            from,
            to: applied,
            at,
            local: &local,
        };
        if self.brake.stops(self.settings.brake, &newly, work)? {
            local.braked = Some(now.micros());
            // The brake holds back only what is new: a measure that applied before stays.
            local.while_braked = number(from.max(WHILE_BRAKED));
            ground = ApplyInputs {
                scope,
                policies: &policies,
                local: &local,
            };
            applied = self.applied(&ground, now);
        }
        let proposal = ground.proposal(now);
        let due = ground
            .next_change(now)
            .into_iter()
            .chain(local.disputes.iter().filter_map(deadline))
            .chain(
                local
                    .simulated
                    .as_ref()
                    .and_then(|scope| next_change(scope, now)),
            )
            .chain(next_cleanup(scope, &local, now))
            .min();

        let mut applied_since = old.applied_since;
        if applied.measure != from {
            applied_since = Some(at.micros());
            work.events.push(JournalEvent::Local(LocalEvent::Applied {
                subject,
                from,
                to: applied.measure,
                at,
                because: applied.because,
            }));
        }
        let outcome = self.simulated_outcome(scope, &policies, &local, now);
        let before_then = local.simulated_measure.map_or(from, measure);
        journal_simulated_measure(
            subject,
            (before_then, applied.measure),
            outcome,
            &mut local,
            work,
        );
        let proposal = match proposal.or(stranger_proposal(scope, &policies, &mut local, now)) {
            Some(proposal) if self.concerns(subject, &local, work)? => Some(proposal),
            _ => None,
        };
        update_queue(subject, proposal, &mut local, work);
        let waits = |local: &LocalRow| local.braked.is_some() && local.queued.is_some();
        let waited = before.as_ref().is_some_and(waits);
        let measure = proposal.map_or(applied.measure, |proposal| proposal.measure);
        self.brake
            .count((subject, measure), (waited, waits(&local)), work);
        if before.as_ref() != Some(&local) {
            if local != LocalRow::default() {
                work.draft.put(subject.0, &local);
            } else if before.is_some() {
                work.draft.remove(Column::Local, subject.0);
            }
        }
        Ok(LocalDecision {
            applied: applied.measure,
            applied_since,
            due,
        })
    }

    /// The measure that applies, which is none while the node only simulates.
    pub(super) fn applied(&self, ground: &ApplyInputs<'_>, now: Time) -> Applied {
        match self.settings.mode {
            Mode::Real => ground.apply(now),
            Mode::Simulated => Applied {
                measure: Measure::None,
                because: AppliedReason::Simulated,
            },
        }
    }

    /// The measure that would be applied if nothing were simulated, and since when; none if nothing
    /// is.
    fn simulated_outcome(
        &self,
        scope: &ScopeRow,
        policies: &Schedule,
        local: &LocalRow,
        now: Time,
    ) -> Option<(Measure, Time)> {
        let simulates = self.settings.mode == Mode::Simulated || local.simulated.is_some();
        let scope = local.simulated.as_ref().unwrap_or(scope);
        let ground = ApplyInputs {
            scope,
            policies,
            local,
        };
        simulates.then(|| {
            (
                ground.apply(now).measure,
                ground.last_change(now).unwrap_or(now),
            )
        })
    }

    /// Evaluates the local part of a subject: its open disputes, and the decision with simulated
    /// flags.
    pub(super) fn evaluate_local(
        &mut self,
        subject: SubjectTag,
        known: &SubjectEvidence,
        local: Option<&LocalRow>,
        charters: &Charters,
        now: Time,
    ) -> Result<LocalEvidence> {
        let own = self.own_policies(charters);
        let members = charters.member_ids();

        // A dispute from a clock that is slightly ahead arrives before its own time, and no timer
        // would check for it later.
        let latest = known
            .statements
            .last()
            .map_or(now, |placed| placed.position.time);
        let as_of = latest.max(now);

        let disputes = Disputes::new(charters.policies(), &known.evidence);
        let rows = disputes
            .all()
            .filter(|dispute| dispute.is_open(as_of))
            .map(|dispute| {
                let index = dispute.latest_flag(&known.evidence, as_of);
                let flag = &known.evidence.flags[index];
                DisputeRow {
                    subject: subject.to_vec(),
                    issuer: flag.position.member.to_string(),
                    reason: u32::from(flag.reason.number()),
                    since: dispute.since().micros(),
                    deadline: dispute.deadline.micros(),
                    flag: known.ids.flags[index].0.to_vec(),
                    entry: Vec::new(),
                    case: match dispute.scope {
                        DisputeScope::Identity => Vec::new(),
                        DisputeScope::Case(case) => {
                            Sha256::digest(case.unwrap_or_default())[..16].to_vec()
                        }
                    },
                }
            });
        let rows: Vec<DisputeRow> = rows
            .chain(self.open_disputes_of_activities(subject, known, as_of, charters))
            .collect();

        if local.is_none() && rows.is_empty() {
            // No dispute was open, and none is.
            return Ok(LocalEvidence::default());
        }
        let mut found = LocalEvidence {
            disputes: Some((as_of, rows)),
            ..LocalEvidence::default()
        };

        let local = local.filter(|it| !it.simulated_flags.is_empty() || it.simulated.is_some());
        let Some(local) = local else { return Ok(found) };
        let mut simulated = Vec::new();
        for row in &local.simulated_flags {
            let row = StatementRow::from_bytes(Column::Local, row)?;
            let placed = row.placed()?;
            // The flag no longer counts if its reason is no longer simulated.
            let is_simulated = matches!(&placed.statement, Statement::Flag(flag) if self.settings.simulates(flag.reason));
            if is_simulated {
                simulated.push(placed);
            }
        }

        let scope = (!simulated.is_empty()).then(|| {
            let mut statements: Vec<PositionedStatement> = known.statements.clone();
            statements.extend(simulated);
            statements.sort_by_key(|placed| placed.position);
            let (evidence, ids) = assemble(&statements);
            let setting = EvaluationContext {
                policies: &own,
                members,
                view: Perspective::Member(self.me),
            };
            scope_row(&timeline(&setting, &evidence), &ids, &own)
        });
        found.simulated = SimulatedDecision::Now(scope);
        Ok(found)
    }

    /// The open disputes of this member's own applications and loans. Those of other members are private.
    fn open_disputes_of_activities(
        &self,
        subject: SubjectTag,
        known: &SubjectEvidence,
        as_of: Time,
        charters: &Charters,
    ) -> Vec<DisputeRow> {
        let activities = known.evidence.activities.iter().zip(&known.ids.activities);
        let own = activities.filter(|(activity, _)| activity.position.member == self.me);
        let open = own.filter_map(|(activity, id)| {
            let dispute = dispute_of(charters.policies(), activity)?;
            let is_open = dispute.since <= as_of && as_of < dispute.deadline;
            let withdrawn = activity.withdrawn_at.is_some_and(|at| at <= as_of);
            (is_open && dispute.answer.is_none() && !withdrawn).then(|| DisputeRow {
                subject: subject.to_vec(),
                issuer: self.me.to_string(),
                reason: 0,
                since: dispute.since.micros(),
                deadline: dispute.deadline.micros(),
                flag: id.to_vec(),
                ..DisputeRow::default()
            })
        });
        open.collect()
    }

    /// Journals disputes that were opened or closed, and stores the open ones.
    fn journal_disputes(
        &self,
        subject: SubjectTag,
        found: Option<(Time, Vec<DisputeRow>)>,
        local: &mut LocalRow,
        work: &mut Work<'_>,
    ) {
        let (as_of, open) = found.unwrap_or_else(|| {
            let open = local
                .disputes
                .iter()
                .filter(|row| row.deadline > work.now.micros());
            (work.now, open.cloned().collect())
        });
        if open == local.disputes {
            return;
        }

        let old = std::mem::replace(&mut local.disputes, open);
        for row in &old {
            if let Some(key) = self.key_of(subject, row) {
                work.draft.remove(Column::Disputes, key);
            }
            if !local.disputes.iter().any(|other| same_scope(other, row)) {
                work.events
                    .extend(dispute_closed(subject, row, as_of, work.now));
            }
        }

        for row in &local.disputes {
            if let Some(key) = self.key_of(subject, row) {
                work.draft.put(key, row);
            }
            if !old.iter().any(|other| same_scope(other, row)) {
                work.events.extend(dispute_opened(subject, row));
            }
        }
    }

    fn key_of(&self, subject: SubjectTag, row: &DisputeRow) -> Option<Vec<u8>> {
        let issuer: MemberId = row.issuer.parse().ok()?;
        let whose = if issuer == self.me {
            DisputeOf::Own
        } else {
            DisputeOf::Others
        };
        let mut key = dispute_key(whose, deadline(row)?, subject, issuer, row.reason);
        key.extend(if row.reason == 0 {
            &row.flag
        } else {
            &row.case
        });
        Some(key)
    }
}

/// Journals the measure that would be applied, if it changed. Once nothing is simulated, that is
/// the applied one.
fn journal_simulated_measure(
    subject: SubjectTag,
    (from, applied): (Measure, Measure),
    outcome: Option<(Measure, Time)>,
    local: &mut LocalRow,
    work: &mut Work<'_>,
) {
    let (to, at) = outcome.unwrap_or((applied, work.now));
    if to != from && (outcome.is_some() || local.simulated_measure.is_some()) {
        let event = LocalEvent::Simulated {
            subject,
            from,
            to,
            at,
        };
        work.events.push(JournalEvent::Local(event));
    }
    let differs = outcome.is_some() && to != applied;
    local.simulated_measure = differs.then(|| u32::from(to.number()));
}

fn number(measure: Measure) -> u32 {
    measure.number().into()
}

fn deadline(row: &DisputeRow) -> Option<Time> {
    Time::from_micros(row.deadline)
}

fn parties(row: &DisputeRow) -> Option<(MemberId, Reason, Time)> {
    let reason = Reason::from_number(row.reason)?;
    Some((
        row.issuer.parse().ok()?,
        reason,
        Time::from_micros(row.since)?,
    ))
}

fn same_scope(one: &DisputeRow, other: &DisputeRow) -> bool {
    (&one.issuer, one.reason, &one.case) == (&other.issuer, other.reason, &other.case)
        && (one.reason > 0 || one.flag == other.flag)
}

fn dispute_opened(subject: SubjectTag, row: &DisputeRow) -> Option<JournalEvent> {
    let (issuer, reason, at) = parties(row)?;
    let flag = StatementId::from_slice(&row.flag);
    let deadline = deadline(row)?;
    let opened = LocalEvent::DisputeOpened {
        subject,
        issuer,
        reason,
        flag,
        at,
        deadline,
    };
    Some(JournalEvent::Local(opened))
}

fn dispute_closed(
    subject: SubjectTag,
    row: &DisputeRow,
    as_of: Time,
    now: Time,
) -> Option<JournalEvent> {
    let (issuer, reason, _) = parties(row)?;
    let flag = StatementId::from_slice(&row.flag);
    let deadline = deadline(row)?;
    let (at, end) = if deadline <= as_of {
        (deadline, DisputeEnd::Lapsed)
    } else {
        (now, DisputeEnd::Answered)
    };
    Some(JournalEvent::Local(LocalEvent::DisputeClosed {
        subject,
        issuer,
        reason,
        flag,
        at,
        end,
    }))
}
