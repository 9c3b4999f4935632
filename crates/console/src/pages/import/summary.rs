//! The page of a plan, and of its result.

use askama::Template;
use interlock_client::explanation::duration;
use interlock_client::v1::Role;
use interlock_client::view::{ChangeView, DiagnosticView, ListView};
use interlock_i18n::{Message, msg};
use interlock_import::loans::{self, Quota, Remaining};
use interlock_import::{Counts, Kind, Measures, activity, customers};
use interlock_tables::Cause;
use jiff::tz::TimeZone;

use super::answers::Trouble;
use super::causes::{self, Fate, Group};
use super::check::shown;
use super::decision::Decision;
use super::field;
use super::job::{MapStatus, State, Upload};
use super::plan::Plan;
use crate::effect::EffectSummary;
use crate::staff::Staff;
use crate::{filters, words};

/// How many different reasons are listed.
const MAX_REMARKS: usize = 50;
/// How many lines are named for one reason.
const MAX_LINES: usize = 8;
/// How many loans or groups are named in a notice.
const MAX_NAMED: usize = 50;

/// What a plan would do, or has done.
#[derive(Default)]
pub(super) struct Summary {
    pub counts: Counts,
    /// The encoding in which a text file was read.
    encoding: Option<&'static str>,
    is_plan: bool,
    is_empty: bool,
    /// The import's id at the node, once it has started.
    import: Option<u64>,
    /// The import that was sent to a second person, and the sentence that says so.
    pub pending: Option<(u64, Message)>,
    figures: Vec<(&'static str, u64)>,
    measures: Option<Measures>,
    quota: Option<Quota>,
    remaining: Option<Remaining>,
    /// Why applying stopped, and what is left.
    interruption: Vec<Message>,
    /// Each with the items that it is about.
    warnings: Vec<(Message, Option<Message>)>,
    /// What reading and the node remark on the whole file.
    notes: Vec<Cause>,
    /// Why a complete list is not finished, or why its absent loans do not end.
    list_remarks: Vec<DiagnosticView>,
    remarks: Vec<Remark>,
    /// The number of rows whose remarks are not listed.
    unlisted: usize,
}

struct Remark {
    fate: Fate,
    cause: Cause,
    /// The line that the cause is about, if it is only an example of those of the others.
    example: Option<u32>,
    rows: usize,
    lines: String,
}

#[derive(Template)]
#[template(path = "import/summary.html")]
struct SummaryPage<'a> {
    path: String,
    file: &'a str,
    state: &'a State,
    summary: &'a Summary,
    decision: Option<Decision>,
    effect: Message,
    zone: &'a TimeZone,
    notes: Vec<Message>,
    /// What has to wait for the quota, and until when.
    waiting: Vec<Message>,
    moves: Option<EffectSummary>,
    settings: Vec<(Message, Message)>,
    /// Whether the map was confirmed for this file, and so exists only here.
    has_new_map: bool,
    /// Whether the person may go on to the loans at risk.
    offers_exposure: bool,
}

pub(super) fn render(
    staff: &Staff,
    upload: &Upload,
    state: &State,
    summary: &Summary,
    decision: Option<Decision>,
) -> String {
    let waiting = summary.remaining.iter().flat_map(
        |&Remaining {
             loans,
             next_at,
             done_at,
         }| {
            let [next, done] = [next_at, done_at].map(|at| staff.locale.time(at));
            let left = if summary.is_plan {
                msg!(ui_import_will_remain, count = loans)
            } else {
                msg!(ui_import_remains, count = loans)
            };
            [left, msg!(ui_import_room, next, done)]
        },
    );
    let moves: Vec<_> = summary
        .measures
        .iter()
        .flat_map(Measures::moves)
        .map(|(from, to, subjects)| ChangeView { from, to, subjects })
        .collect();
    let zone = &staff.locale.zone;
    let notes = summary.notes.iter().filter_map(|it| causes::note(it, zone));
    let list_remarks = summary
        .list_remarks
        .iter()
        .map(interlock_client::Remark::from);
    let notes = notes.chain(list_remarks.filter_map(|it| it.message(zone)));
    staff.locale.render(&SummaryPage {
        path: upload.path(),
        state,
        file: &upload.name,
        effect: summary.effect(&super::hidden_effect(staff, super::kind_code(upload.kind))),
        summary,
        decision,
        zone,
        notes: notes.collect(),
        waiting: waiting.collect(),
        moves: (!moves.is_empty()).then(|| EffectSummary::of_changes(&moves)),
        settings: settings(upload.kind, state),
        offers_exposure: upload.kind == Kind::Loans && staff.may(&[Role::Review]),
        has_new_map: state.map_status == MapStatus::Confirmed,
    })
}

impl SummaryPage<'_> {
    /// After a rejection, applying the same plan would only ask again.
    fn can_apply(&self) -> bool {
        let is_rejected = self.decision.as_ref().is_some_and(|it| !it.is_approved);
        self.summary.is_plan && !self.summary.is_empty && !is_rejected
    }
}

impl Summary {
    pub(super) fn planned(plan: &Plan) -> Self {
        Self {
            is_plan: true,
            ..Self::default()
        }
        .describing(plan)
    }

    pub(super) fn pending(plan: &Plan, trouble: &Trouble) -> Self {
        Self {
            pending: match trouble {
                Trouble::Pending(import, message) => Some((*import, message.clone())),
                _ => None,
            },
            ..Self::planned(plan)
        }
    }

    pub(super) fn applied(plan: &Plan) -> Self {
        Self::default().describing(plan)
    }

    /// `done` and `total` are the last progress.
    pub(super) fn interrupted(plan: &Plan, trouble: &Trouble, done: u64, total: u64) -> Self {
        let left = match plan {
            Plan::Loans(plan) => plan.unsent() as u64,
            _ => total - done,
        };
        let left = match left {
            0 => msg!(ui_import_interrupted_kept),
            count => msg!(ui_import_interrupted, count),
        };
        let mut summary = Self::applied(plan);
        // The rest waits for the node, not for the quota.
        summary
            .remarks
            .retain(|remark| remark.fate == Fate::Refused);
        Self {
            interruption: vec![trouble.message(), left],
            remaining: None,
            unlisted: 0,
            ..summary
        }
    }

    pub(super) const fn is_finished(&self) -> bool {
        self.remaining.is_none() && self.interruption.is_empty()
    }

    const fn is_all_refused(&self) -> bool {
        self.counts.refused > 0 && self.counts.applied + self.counts.unchanged == 0
    }

    fn describing(mut self, plan: &Plan) -> Self {
        match plan {
            Plan::Loans(plan) => self.loans(plan),
            Plan::Customers(plan) => self.customers(plan),
            Plan::Activity(plan) => self.activity(plan),
        }
        let input = plan.input();
        self.is_empty = self.is_empty && !input.repeats_others();
        self.notes = input.gaps.iter().chain(&input.warnings).cloned().collect();
        self.counts = input.rows.counts();
        self.encoding = input.layout.encoding;
        self.import = input.import_id();

        let groups = causes::groups(&input.rows);
        let (listed, unlisted) = groups.split_at(groups.len().min(MAX_REMARKS));
        let has_sheets = input.layout.sheets.len() > 1;
        let remark = |it: &Group<'_>| Remark::of(it, if has_sheets { it.sheet } else { None });
        self.remarks = listed.iter().map(remark).collect();
        self.unlisted = unlisted.iter().map(|it| it.lines.len()).sum();
        self
    }

    fn loans(&mut self, plan: &loans::Plan) {
        let loans = if self.is_plan {
            plan.planned
        } else {
            plan.sent
        };
        self.figures = if plan.is_backfill() {
            vec![
                ("HISTORY", loans.changes),
                ("OTHERS", loans.repayments + loans.others),
            ]
        } else {
            vec![
                ("CHANGES", loans.changes),
                ("RENEWALS", loans.renewals),
                ("REPAYMENTS", loans.repayments),
                ("OTHERS", loans.others),
            ]
        };
        self.figures.extend(
            [
                ("STILL_FLAGGED", loans.still_flagged),
                ("BLOCKED", loans.blocked),
                ("EXEMPT", loans.exempt),
                ("SOLD", loans.sold),
            ]
            .into_iter()
            .filter(|it| it.1 > 0),
        );

        self.is_empty = plan.is_empty();
        self.measures.clone_from(&plan.measures);
        self.quota = plan.quota;
        self.remaining = plan.remaining;

        if let Some(flags) = plan.quota_to_propose() {
            self.warnings.push((msg!(ui_import_slow, flags), None));
        }
        if plan.not_in_effect > 0 {
            let count = plan.not_in_effect;
            self.warnings
                .push((msg!(ui_import_not_in_effect, count), None));
        }
        if plan.withheld() > 0 {
            let count = plan.withheld();
            self.warnings.push((msg!(ui_import_withheld, count), None));
        }
        if let Some(list) = &plan.list {
            self.complete_list(list);
        }
        if !plan.missing.is_empty() {
            let count = plan.missing.len();
            self.warnings
                .push((msg!(ui_import_missing, count), named(plan.missing.iter())));
        }
    }

    fn complete_list(&mut self, list: &ListView) {
        // A plan knows only the flagged loans that the list lacks.
        if list.finished && !self.is_plan {
            self.figures
                .extend([("ABSENT", list.absent), ("ENDED", list.ended)]);
        }
        self.list_remarks.clone_from(&list.diagnostics);

        let (ended, absent): (Vec<_>, Vec<_>) = list.loans.iter().partition(|it| it.absence.ended);
        let sentences = [
            msg!(ui_import_absent, count = list.overdue),
            msg!(ui_import_ended, count = ended.len()),
        ];
        for (sentence, loans) in sentences.into_iter().zip([absent, ended]) {
            if !loans.is_empty() {
                let numbers = named(loans.iter().map(|it| &it.loan));
                self.warnings.push((sentence, numbers));
            }
        }
    }

    fn customers(&mut self, plan: &customers::Plan) {
        let changes = &plan.changes;
        let figures = [
            ("ADDED", changes.added),
            ("CHANGED", changes.changed),
            ("UNCHANGED", changes.unchanged),
            ("REMOVED", changes.removed),
        ];
        self.figures = figures.map(|(name, count)| (name, count.into())).into();
        self.is_empty = plan.is_empty();
        self.measures = Some(plan.measures.clone());

        if changes.not_removed > 0 {
            let count = changes.not_removed;
            self.warnings
                .push((msg!(ui_import_not_removed, count), None));
        }
        if let Some(groups) = named(changes.groups_without_limit.iter()) {
            self.warnings
                .push((msg!(ui_import_group_without_limit, groups), None));
        }
    }

    fn activity(&mut self, plan: &activity::Plan) {
        let changes = &plan.changes;
        self.figures = vec![
            ("RECORDED", changes.recorded),
            ("KNOWN", changes.known),
            ("CLOSED", changes.closed),
            ("TOO_OLD", changes.too_old),
        ];
        self.is_empty = plan.is_empty();
        self.measures.clone_from(&plan.measures);
    }

    fn title(&self) -> Message {
        match self {
            _ if self.is_all_refused() => msg!(ui_import_all_refused),
            Self {
                is_plan: true,
                is_empty: true,
                ..
            } => msg!(ui_import_plan_empty),
            Self { is_plan: true, .. } => msg!(ui_import_plan_title),
            _ if !self.is_finished() => msg!(ui_import_partly_title),
            _ if self.counts.refused > 0 => msg!(ui_import_done_refused),
            _ => msg!(ui_import_done_title),
        }
    }

    fn rows(&self) -> Message {
        let rows = self.counts;
        let [total, applied, unchanged, skipped, refused] = [
            rows.total,
            rows.applied,
            rows.unchanged,
            rows.skipped,
            rows.refused,
        ]
        .map(words::number);
        msg!(
            ui_import_counts,
            total,
            applied,
            unchanged,
            skipped,
            refused
        )
    }

    fn effect(&self, hidden: &Message) -> Message {
        match self.measures.as_ref().map(|it| (it.rise(), it.fall())) {
            None => hidden.clone(),
            Some((0, 0)) => msg!(ui_effect_no_changes),
            Some((rise, fall)) => msg!(ui_import_effect_summary, rise, fall),
        }
    }

    fn quota(&self) -> Option<Message> {
        let quota @ Quota {
            flags,
            window,
            used,
            ..
        } = self.quota?;
        Some(msg!(
            ui_import_quota,
            used,
            flags,
            window = duration(window),
            share = quota.share()
        ))
    }
}

impl Remark {
    fn of(group: &Group<'_>, sheet: Option<&str>) -> Self {
        let lines = &group.lines;
        let first: Vec<_> = lines.iter().take(MAX_LINES).map(u32::to_string).collect();
        let sheet = sheet.map_or_default(|name| shown(name) + ": ");
        let more = if lines.len() > MAX_LINES { ", …" } else { "" };
        Self {
            fate: group.fate,
            cause: group.cause.general(),
            example: (!group.is_uniform()).then(|| lines[0]),
            rows: lines.len(),
            lines: format!("{sheet}{}{more}", first.join(", ")),
        }
    }

    fn message(&self, zone: &TimeZone) -> Message {
        let cause = causes::in_zone(&self.cause, zone);
        match self.example {
            Some(line) => msg!(ui_import_remark_example, line, cause),
            None => cause,
        }
    }
}

/// The answers and the columns that the plan rests on.
fn settings(
    kind: Kind,
    State {
        answers,
        draft,
        map,
        ..
    }: &State,
) -> Vec<(Message, Message)> {
    let text = |name| Message::verbatim(answers.get(name));
    let mut settings = Vec::new();
    match kind {
        Kind::Loans => {
            settings.push((msg!(ui_import_as_of), text("as_of")));
            let measure = answers
                .get("measure")
                .parse()
                .ok()
                .or(map.applied_measure());
            let measure = measure.map_or_else(|| msg!(ui_import_measure_in_file), words::measure);
            settings.push((field("applied_measure"), measure));
            if let Some(list) = map.complete_list() {
                let is_part = ["partial", "correction", "backfill"]
                    .iter()
                    .any(|it| answers.has(it));
                let name = if is_part { None } else { Some(list) };
                let setting = msg!(ui_import_setting, setting = "COMPLETE_LIST");
                settings.push((setting, msg!(ui_import_complete_list, name)));
            }
            let ticked = [
                ("correction", msg!(ui_import_correction)),
                ("backfill", msg!(ui_import_backfill)),
                ("trust_as_of", msg!(ui_import_trust_as_of)),
            ];
            let ticked = ticked.into_iter().filter(|(name, _)| answers.has(name));
            settings.extend(ticked.map(|(_, label)| (msg!(ui_import_option), label)));
            settings.extend(answers.sharing().map(|_| {
                let value = answers.get("sharing").to_ascii_uppercase();
                let name = msg!(ui_import_setting, setting = "RUNNING_LOANS");
                (name, msg!(ui_import_setting_value, value))
            }));
            settings.extend(
                answers
                    .has("label")
                    .then(|| (msg!(ui_import_label), text("label"))),
            );
        }
        Kind::Customers => {
            let others = match answers.get("others") {
                "remove" => msg!(ui_import_others_remove),
                _ => msg!(ui_import_others_keep),
            };
            settings.push((msg!(ui_import_complete), others));
            if answers.has("wrong_identifiers") {
                settings.push((msg!(ui_import_option), msg!(ui_import_wrong_identifiers)));
            }
        }
        Kind::Activity => {
            let kind = msg!(ui_import_activity, kind = answers.get("activity"));
            settings.push((field("kind"), kind));
        }
    }

    let Some(draft) = draft.as_deref() else {
        return settings;
    };
    settings.push((
        msg!(ui_import_zone),
        Message::verbatim(draft.zone().to_string()),
    ));
    settings.extend(draft.read_columns());
    settings
}

/// Loan numbers or groups that the node has accepted, and so are no identifiers.
fn named<'a>(names: impl ExactSizeIterator<Item = &'a String>) -> Option<Message> {
    let count = names.len().saturating_sub(MAX_NAMED);
    let items = words::items(names.take(MAX_NAMED).map(Message::verbatim))?;
    Some(if count == 0 {
        items
    } else {
        msg!(ui_import_and_more, items, count)
    })
}
