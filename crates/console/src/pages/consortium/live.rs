//! The live cascade: a map of the members, and the lanes of the borrowers who were affected last.

use askama::Template;
use interlock_client::view::{StatementKind, SubjectsAt};
use interlock_i18n::{Message, msg};
use interlock_record::{Measure, Time};
use interlock_rules::charter::Charter;
use tokio::sync::Mutex;

use super::cascade::{Decision, Lane, Statement, Step, StepKind};
use super::map::Map;
use super::members::Link;
use super::reader::{MAX_ENTRIES, Reader};
use crate::problem::Problem;
use crate::staff::Staff;
use crate::{filters, words};

const LANES_SHOWN: usize = 4;
/// Two rows for the latest borrower, and one for each of the others.
const STEPS_PER_ROW: usize = 6;

#[derive(Template)]
#[template(path = "consortium/live.html")]
pub(super) struct Live {
    map: Map,
    lanes: Vec<LaneView>,
    /// The lanes that are not shown.
    more: usize,
    burst: Option<Message>,
    totals: Vec<SubjectsAt>,
}

struct LaneView {
    label: u64,
    at: Option<Time>,
    enforced: Option<Measure>,
    is_partial: bool,
    steps: Vec<StepView>,
}

struct StepView {
    /// Changes with the step, so that the page highlights it again.
    number: u64,
    icon: &'static str,
    /// The measure whose colour it has.
    measure: Option<Measure>,
    is_pending: bool,
    /// Whether it is a measure that was announced, and not the easing of one.
    is_announced: bool,
    title: Message,
    lines: Vec<Message>,
}

impl Live {
    /// Reads what is new. `charter` replaces the groups that the session knows.
    pub(super) async fn load(staff: &Staff, charter: Option<&Charter>) -> Result<Self, Problem> {
        let (status, peers) = tokio::try_join!(staff.client.status(), staff.client.peers())?;

        let reader = staff.session.state::<Mutex<Reader>>();
        let mut reader = reader.lock().await;
        if let Some(charter) = charter {
            let groups = charter
                .members
                .iter()
                .map(|(id, it)| (id.to_string(), it.group.clone()));
            reader.cascade.groups = groups.collect();
        }
        reader.update(&staff.client, staff.source.as_of).await?;

        let lanes = reader.cascade.latest(LANES_SHOWN);
        let view = |(index, lane)| {
            LaneView::new(
                staff,
                lane,
                if index == 0 {
                    2 * STEPS_PER_ROW
                } else {
                    STEPS_PER_ROW
                },
            )
        };
        let burst = |count| {
            msg!(
                ui_cascade_burst,
                count = words::number(count),
                most = words::number(MAX_ENTRIES)
            )
        };
        let is_restriction = |it: &SubjectsAt| it.measure > Measure::None && it.subjects > 0;
        Ok(Self {
            map: Map::new(staff, &peers.peers, lanes.first()),
            more: reader.cascade.len() - lanes.len(),
            lanes: lanes.iter().enumerate().map(view).collect(),
            burst: reader.skipped().map(burst),
            totals: status.subjects.into_iter().filter(is_restriction).collect(),
        })
    }
}

impl LaneView {
    fn new(staff: &Staff, lane: &Lane, most: usize) -> Self {
        let mut steps: Vec<StepView> = lane
            .steps
            .chunk_by(|one, next| one.is_receipt() && next.is_receipt())
            .filter_map(|run| StepView::new(staff, run))
            .collect();
        let cut = steps.len().saturating_sub(most);
        steps.drain(..cut);
        Self {
            label: lane.label,
            at: lane.steps.last().map(|step| step.at),
            enforced: lane.enforced,
            is_partial: lane.is_partial || cut > 0,
            steps,
        }
    }
}

impl StepView {
    /// One step, or consecutive receipts as one.
    fn new(staff: &Staff, run: &[Step]) -> Option<Self> {
        let Step {
            number, at, kind, ..
        } = run.last()?;
        let clock = |at: Time| staff.locale.format(at, &msg!(ui_cascade_format_clock));
        let when = Message::verbatim(clock(*at));

        let (icon, measure, title, lines) = match kind {
            StepKind::Statement(statement) => {
                let member = statement.record.member().map_or_else(
                    || msg!(report_unnamed_lender),
                    |member| Message::verbatim(staff.member_name(member)),
                );
                let who = match run.iter().map(|step| step.count).sum::<usize>() - 1 {
                    0 => member,
                    count => msg!(ui_cascade_and_others, member, count),
                };
                (
                    icon(statement.kind),
                    None,
                    statement_title(statement),
                    vec![who, when],
                )
            }
            &StepKind::Decision(Decision {
                from,
                to,
                announced,
                effective,
            }) => {
                let is_eased = effective.is_some() && to < from;
                let measure = words::measure(to);
                let announced = if is_eased { None } else { announced };
                let mut lines = Vec::from_iter(
                    announced.map(|at| msg!(ui_cascade_announced, time = clock(at))),
                );
                lines.push(match effective {
                    Some(_) if is_eased => when,
                    Some(at) => msg!(ui_cascade_effective, time = clock(at)),
                    None => msg!(ui_cascade_not_effective),
                });

                if is_eased {
                    lines.insert(0, msg!(ui_cascade_now, measure));
                    ("unlock", Some(to), eased_title(from, to), lines)
                } else {
                    (measure_icon(to), Some(to), measure, lines)
                }
            }
            StepKind::Revised(to) => {
                let now = msg!(ui_cascade_now, measure = words::measure(*to));
                (
                    "withdraw",
                    Some(*to),
                    msg!(ui_cascade_revised),
                    vec![now, when],
                )
            }
            StepKind::Local(to, because) => {
                let here = msg!(ui_cascade_here, measure = words::measure(*to));
                (
                    "person",
                    Some(*to),
                    msg!(ui_cascade_local, because),
                    vec![here, when],
                )
            }
        };

        let is_pending = match kind {
            StepKind::Decision(decision) => decision.effective.is_none(),
            StepKind::Statement(statement) => statement.is_held,
            StepKind::Revised(_) | StepKind::Local(..) => false,
        };
        let is_announced = matches!(kind, StepKind::Decision(it) if it.to > it.from);
        Some(Self {
            number: *number,
            icon,
            measure,
            is_pending,
            is_announced,
            title,
            lines,
        })
    }
}

/// A symbol in `consortium/page.html`.
pub(super) const fn icon(kind: StatementKind) -> &'static str {
    match kind {
        StatementKind::Flag => "flag",
        StatementKind::Withdraw => "withdraw",
        StatementKind::Dispute | StatementKind::Resolve => "dispute",
        StatementKind::Cure | StatementKind::Receipt => "check",
    }
}

/// A symbol in `consortium/page.html`.
pub(super) fn measure_icon(measure: Measure) -> &'static str {
    if measure >= Measure::Lock {
        "lock"
    } else {
        "measure"
    }
}

pub(super) fn statement_title(statement: &Statement) -> Message {
    match statement.kind {
        StatementKind::Flag if statement.corroborates => msg!(ui_cascade_corroborated),
        StatementKind::Flag if statement.is_held => msg!(ui_cascade_held),
        StatementKind::Flag => msg!(ui_cascade_flagged),
        StatementKind::Withdraw => msg!(ui_cascade_withdrawn),
        StatementKind::Dispute => msg!(ui_cascade_disputed),
        StatementKind::Resolve => msg!(ui_cascade_resolved),
        StatementKind::Cure => msg!(ui_cascade_cured),
        StatementKind::Receipt => msg!(ui_cascade_receipt),
    }
}

fn eased_title(from: Measure, to: Measure) -> Message {
    if from >= Measure::Lock && to < Measure::Lock {
        msg!(ui_cascade_lock_lifted)
    } else if to == Measure::None {
        msg!(ui_cascade_lifted)
    } else {
        msg!(ui_cascade_eased)
    }
}
