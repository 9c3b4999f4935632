//! What happened in a run, one JSON object a line: statements, decisions and what platforms did.
//! Borrower by borrower, each in order of time.

use interlock_record::{Statement, StatementId, Time};

use super::applications::{Applicant, Application, RequestKind};
use super::enforcement::Change;
use super::lending::{Answer, Course, Loan};
use super::plan::{Act, Draw, Plan, place};
use super::stories::{LockOrigin, Stories};
use super::world::World;

/// The most lines of a log; what comes after them is counted only.
pub const MAX_LOGGED_LINES: u64 = 2_000_000;

/// What happened.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Log {
    /// The lines, each with its end.
    pub text: String,
    /// How many they are.
    pub lines: u64,
    /// How many more there would have been.
    pub left_out: u64,
}

impl Log {
    /// Adds what happened to other borrowers.
    pub(super) fn append(&mut self, other: &Self) {
        self.left_out += other.left_out;
        if self.lines + other.lines <= MAX_LOGGED_LINES {
            self.text.push_str(&other.text);
            self.lines += other.lines;
        } else {
            self.left_out += other.lines;
        }
    }

    /// Adds what happened to a borrower.
    pub(super) fn borrower(&mut self, world: &World<'_>, plan: &Plan, stories: &Stories) {
        let mut lines: Vec<(Time, String)> = plan
            .acts
            .iter()
            .map(|act| (act.placed.position.time, said(world, plan, act)))
            .collect();
        let borrower = plan.borrower;

        for (first, count, changes) in &stories.decisions {
            let first = world.members[*first as usize];
            for &Change { at, measure } in changes {
                lines.push((at, format!(
                    r#"{{"time":"{at}","borrower":{borrower},"what":"decided","first":"{first}","platforms":{count},"measure":"{measure}"}}"#
                )));
            }
        }

        for story in &stories.platforms {
            let platform = world.members[story.platform as usize];
            for &Change { at, measure } in &story.done {
                let deserves = plan.deserves(at);
                let begun = story.begun_at(at).map_or_default(|it| begun_as(world, it));
                lines.push((at, format!(
                    r#"{{"time":"{at}","borrower":{borrower},"what":"did","platform":"{platform}","measure":"{measure}","deserves":"{deserves}"{begun}}}"#
                )));
            }
        }

        for &Draw {
            at,
            platform,
            amount,
        } in &plan.draws
        {
            let platform = world.members[platform as usize];
            lines.push((at, format!(
                r#"{{"time":"{at}","borrower":{borrower},"what":"draws","platform":"{platform}","amount":{amount}}}"#
            )));
        }

        self.write(lines);
    }

    /// Adds what came of somebody's applications.
    pub(super) fn applicant(&mut self, world: &World<'_>, applicant: &Applicant, course: &Course) {
        let borrower = applicant.borrower;
        let group = &world.scenario.applicants[applicant.group].name;
        let mut lines = Vec::new();
        for (asked, answer) in applicant.applications.iter().zip(&course.answers) {
            let platform = world.members[asked.platform as usize];
            let Application { at, amount, .. } = *asked;
            let measure = answer.measure;
            let what = match asked.kind {
                RequestKind::NewLoan => "applies",
                RequestKind::Drawdown => "requests_drawdown",
            };
            lines.push((at, format!(
                r#"{{"time":"{at}","borrower":{borrower},"what":"{what}","group":"{group}","platform":"{platform}","amount":{amount},"measure":"{measure}"}}"#
            )));
            let Answer { at, offer, .. } = *answer;
            lines.push((at, format!(
                r#"{{"time":"{at}","borrower":{borrower},"what":"answered","platform":"{platform}","offer":{offer}}}"#
            )));
        }
        for &Loan {
            at,
            platform,
            amount,
        } in &course.loans
        {
            let platform = world.members[platform as usize];
            lines.push((at, format!(
                r#"{{"time":"{at}","borrower":{borrower},"what":"borrows","platform":"{platform}","amount":{amount}}}"#
            )));
        }
        self.write(lines);
    }

    /// Adds lines in order of time, as many as there is room for.
    fn write(&mut self, mut lines: Vec<(Time, String)>) {
        // Stable: what happens at one instant keeps the order in which it is listed.
        lines.sort_by_key(|(at, _)| *at);
        for (_, line) in lines {
            if self.lines >= MAX_LOGGED_LINES {
                self.left_out += 1;
                continue;
            }
            self.lines += 1;
            self.text.push_str(&line);
            self.text.push('\n');
        }
    }
}

/// Which lock brought about the one that begins here.
fn begun_as(world: &World<'_>, begun: &LockOrigin) -> String {
    let after = begun.after.map(|whose| world.members[whose as usize]);
    let after = after.map_or_default(|whose| format!(r#","after":"{whose}""#));
    format!(r#","generation":{}{after}"#, begun.generation)
}

fn said(world: &World<'_>, plan: &Plan, act: &Act) -> String {
    let position = act.placed.position;
    let ordinal = |id: &StatementId| place(id).1;
    let head = format!(
        r#"{{"time":"{}","borrower":{},"what":"{}","platform":"{}","statement":{}"#,
        position.time,
        plan.borrower,
        act.placed.statement.kind(),
        position.member,
        ordinal(&act.placed.id),
    );

    let more = match &act.placed.statement {
        Statement::Flag(flag) => {
            let truth = act.flag;
            let cause = truth.and_then(|it| world.scenario.all_causes().nth(it.cause as usize));
            let cause = cause.map_or("", |it| &it.name);
            let mistaken = truth.is_some_and(|truth| truth.is_mistaken);
            let source = flag.derived_from.first().map(&ordinal);
            let derived = source.map_or_default(|it| format!(r#","derived_from":{it}"#));
            format!(
                r#","cause":"{cause}","mistaken":{mistaken},"held":{},"reason":"{}","severity":"{}","confidence":{},"applied":"{}"{derived}"#,
                act.placed.held, flag.reason, flag.severity, flag.confidence, flag.applied_measure
            )
        }
        Statement::Withdraw(withdraw) => {
            format!(
                r#","target":{},"cause":"{}""#,
                ordinal(&withdraw.statement),
                withdraw.cause
            )
        }
        Statement::Recall(recall) => format!(r#","cause":"{}""#, recall.cause),
        Statement::Dispute(dispute) => format!(r#","target":{}"#, ordinal(&dispute.flag)),
        Statement::Resolve(resolve) => {
            format!(
                r#","target":{},"outcome":"{}""#,
                ordinal(&resolve.flag),
                resolve.outcome
            )
        }
        Statement::Cure(cure) => format!(r#","cure":"{}""#, cure.kind),
        Statement::Activity(activity) => format!(r#","activity":"{}""#, activity.kind),
        Statement::Release(release) => {
            format!(
                r#","of":"{}","sequence":{}"#,
                release.feed.member, release.sequence
            )
        }
        Statement::Receipt(_) | Statement::Seen(_) | Statement::Erase(_) => String::new(),
    };

    head + &more + "}"
}
