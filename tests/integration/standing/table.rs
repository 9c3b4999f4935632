//! The expected standing of one loan. It uses nothing of the product, and counts time in days.

use std::collections::{BTreeMap, BTreeSet};

/// The policy's `dispute_deadline` and `dispute_rest`.
const DEADLINE: i64 = 20;
const REST: i64 = 90;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Target {
    Flag,
    Activity,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Ground {
    Repaid,
    WrongDetails,
    Other,
    NotMine,
    Unstated,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum End {
    Upheld,
    Lapsed,
    Corrected,
    Rejected,
}

/// A dispute, and how it will end.
pub(super) type Cell = (Target, Ground, End);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum State {
    Blocked,
    Denied,
    Uncounted,
    NeverCounted,
}

/// The states that the end of a dispute adds.
const fn states(cell: Cell) -> &'static [State] {
    use End::{Corrected, Lapsed, Rejected, Upheld};
    use Ground::{NotMine, Unstated};
    use State::{Blocked, Denied, NeverCounted, Uncounted};
    use Target::{Activity, Flag};

    match cell {
        (_, _, Rejected) | (Flag, _, Corrected) => &[],
        (Flag, NotMine, Upheld) | (Activity, NotMine | Unstated, Upheld) => &[Denied, NeverCounted],
        (Flag, NotMine | Unstated, Upheld | Lapsed) => &[Denied],
        (Flag, _, Upheld | Lapsed) => &[Blocked],
        (Activity, _, Upheld) => &[Blocked, Uncounted],
        (Activity, _, Lapsed | Corrected) => &[Uncounted],
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Status {
    Current,
    Settled,
    Overdue {
        since: i64,
    },
    /// Without `since`, the report has no days overdue.
    WrittenOff {
        since: Option<i64>,
    },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Caller {
    Backend,
    Person,
    Socket,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Report {
    pub(super) status: Status,
    pub(super) caller: Caller,
    pub(super) new_facts: bool,
    pub(super) notice: i64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Warning {
    Upheld,
    Lapsed,
    NotCounted,
    NotReinstated,
    Reopened,
    FlaggedAtNextReport,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Verdict {
    Applied,
    NotInEffect,
    Refused,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Outcome {
    pub(super) verdict: Verdict,
    pub(super) warnings: BTreeSet<Warning>,
}

/// What the lender and another member see.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct View {
    pub(super) is_flagged: bool,
    pub(super) is_running: bool,
    pub(super) block: Option<BlockView>,
    pub(super) uncounted: Option<Uncounted>,
    pub(super) is_listed: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct BlockView {
    pub(super) since: i64,
    pub(super) is_denied: bool,
    pub(super) is_lapse: bool,
    pub(super) suppresses_arrears: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Uncounted {
    pub(super) since: i64,
    pub(super) is_permanent: bool,
}

#[derive(Clone, Copy)]
pub(super) struct Dispute {
    pub(super) cell: Cell,
    pub(super) opened: i64,
    /// The day of the last flag before it opened.
    flagged: Option<i64>,
}

struct Block {
    since: i64,
    is_denied: bool,
    is_lapse: bool,
    flagged: Option<i64>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Flags {
    None,
    History,
    Counting,
}

pub(super) struct Loan {
    pub(super) reports: Vec<(i64, Report)>,
    /// The open disputes, at most one of each target.
    pub(super) disputes: BTreeMap<Target, Dispute>,
    pub(super) has_lost: bool,
    /// The cells and other cases that have occurred.
    pub(super) reached: BTreeSet<String>,
    flags: Flags,
    flagged: Option<i64>,
    /// The day on which a dispute of its flags was last upheld, or lapsed.
    cleared: Option<i64>,
    /// When the latest report's arrears began.
    arrears_since: Option<i64>,
    blocks: Vec<Block>,
    uncounted: Option<Uncounted>,
    /// The day of the last report that a person has confirmed.
    confirmed: Option<i64>,
    /// What the latest report was told.
    was_suppressed: bool,
    flag_rests_until: i64,
    /// A rejected dispute of the activity is final.
    is_activity_confirmed: bool,
}

impl Loan {
    pub(super) const fn new() -> Self {
        Self {
            reports: Vec::new(),
            disputes: BTreeMap::new(),
            has_lost: false,
            reached: BTreeSet::new(),
            flags: Flags::None,
            flagged: None,
            cleared: None,
            arrears_since: None,
            blocks: Vec::new(),
            uncounted: None,
            confirmed: None,
            was_suppressed: false,
            flag_rests_until: 0,
            is_activity_confirmed: false,
        }
    }

    pub(super) fn latest(&self) -> (i64, Report) {
        *self.reports.last().expect("a loan begins with a report")
    }

    pub(super) fn can_dispute(&self, target: Target, day: i64) -> bool {
        let is_disputable = match target {
            Target::Flag => self.flags != Flags::None && day > self.flag_rests_until,
            Target::Activity => self.is_running() && !self.is_activity_confirmed,
        };
        is_disputable && !self.disputes.contains_key(&target)
    }

    pub(super) fn open(&mut self, cell: Cell, day: i64) {
        if self.has_lost && self.blocks.is_empty() && self.uncounted.is_none() {
            self.reach(format!("{:?} disputed again", cell.0));
        }
        let dispute = Dispute {
            cell,
            opened: day,
            flagged: self.flagged,
        };
        self.disputes.insert(cell.0, dispute);
    }

    /// Lets the disputes lapse whose deadlines have passed.
    pub(super) fn begin_day(&mut self, day: i64) {
        for (target, dispute) in self.disputes.clone() {
            let deadline = dispute.opened + DEADLINE;
            if day > deadline {
                self.close(target, deadline);
            }
        }
    }

    pub(super) fn close(&mut self, target: Target, day: i64) {
        let dispute = self.disputes.remove(&target).expect("a dispute is open");
        let (_, _, end) = dispute.cell;
        if target == Target::Flag && end == End::Lapsed && self.flags == Flags::None {
            self.reach("moot lapse");
            return;
        }
        self.reach(format!("{:?}", dispute.cell));

        for &state in states(dispute.cell) {
            self.has_lost = true;
            match state {
                State::Blocked | State::Denied => self.blocks.push(Block {
                    since: day,
                    is_denied: state == State::Denied,
                    is_lapse: end == End::Lapsed,
                    flagged: match target {
                        Target::Flag => dispute.flagged,
                        Target::Activity => self.flagged,
                    },
                }),
                State::Uncounted | State::NeverCounted => {
                    self.uncounted = Some(Uncounted {
                        since: day,
                        is_permanent: state == State::NeverCounted,
                    });
                }
            }
        }

        // The loan is withdrawn as a whole, which leaves nothing of its activity to decide.
        if states(dispute.cell).contains(&State::NeverCounted) {
            self.flags = Flags::None;
            self.disputes.remove(&Target::Activity);
        }
        match (target, end) {
            (Target::Flag, End::Upheld | End::Lapsed) => {
                self.flags = Flags::None;
                self.cleared = Some(day);
            }
            (Target::Flag, End::Rejected) => self.flag_rests_until = day + REST,
            (Target::Activity, End::Rejected) => self.is_activity_confirmed = true,
            _ => {}
        }
    }

    /// Corrects every report of arrears to CURRENT, which leaves no flag.
    pub(super) fn retract(&mut self) {
        for (_, report) in &mut self.reports {
            if report.status != Status::Settled {
                report.status = Status::Current;
            }
        }
        self.flags = Flags::None;
    }

    pub(super) fn report(&mut self, report: Report, day: i64) -> Outcome {
        let mut warnings = BTreeSet::new();
        let fails_to_reinstate = report.new_facts && !self.reinstates(report);
        if report.new_facts {
            self.apply_new_facts(report, day);
        }
        if self.is_settled() && report.status != Status::Settled {
            warnings.insert(Warning::Reopened);
        }

        self.arrears_since = match report.status {
            Status::Current | Status::Settled => None,
            Status::Overdue { since } => Some(since),
            Status::WrittenOff { since } => since.or(self.arrears_since).or(Some(day)),
        };
        self.reports.push((day, report));

        let mut verdict = Verdict::Applied;
        // A report that raises no flag also ends the one that an upheld dispute of the activity has left.
        if self.flags == Flags::Counting {
            self.flags = Flags::History;
        }
        if self.arrears_since.is_none() {
            let is_denied = self.blocks.iter().any(|it| it.is_denied);
            if is_denied && report.status == Status::Current {
                warnings.insert(self.block_warning());
            }
        } else if self.suppresses_arrears() {
            verdict = Verdict::NotInEffect;
            warnings.insert(self.block_warning());
        } else {
            if !self.blocks.is_empty() {
                self.reach("new arrears");
            }
            self.blocks.clear();
            self.flags = Flags::Counting;
            self.flagged = Some(day);
        }

        if self.uncounted.is_some() && !self.is_settled() {
            warnings.insert(Warning::NotCounted);
        }
        if fails_to_reinstate && self.reversible_since().is_some() {
            warnings.insert(Warning::NotReinstated);
        }
        self.was_suppressed = verdict == Verdict::NotInEffect;
        Outcome { verdict, warnings }
    }

    /// The call that repeats the latest report with `new_facts`.
    pub(super) fn reinstate(&mut self, caller: Caller, notice: i64) -> Outcome {
        let (day, latest) = self.latest();
        let report = Report {
            caller,
            notice,
            new_facts: true,
            ..latest
        };
        if !self.reinstates(report) {
            let is_final = self.reversible_since().is_none() && self.uncounted.is_some();
            let why = if is_final {
                Warning::NotCounted
            } else {
                Warning::NotReinstated
            };
            return Outcome {
                verdict: Verdict::Refused,
                warnings: [why].into(),
            };
        }

        if Some(day) < self.cleared.max(self.reversible_since()) {
            return self.reinstate_earlier_report(report, day);
        }
        self.reports.pop();
        let mut outcome = self.report(report, day);
        outcome.warnings.remove(&Warning::Reopened);
        outcome
    }

    /// Reinstates a loan that has not been reported since the last dispute that it lost.
    fn reinstate_earlier_report(&mut self, report: Report, day: i64) -> Outcome {
        self.reach("reinstated before the next report");
        let lost = self.reversible_since().expect("it has lost a dispute");
        self.apply_new_facts(report, lost + 1);

        let mut warnings = BTreeSet::new();
        if self.was_suppressed && Some(day) > self.cleared {
            self.flags = Flags::Counting;
            self.flagged = Some(day);
        } else if self.arrears_since.is_some() && self.flags != Flags::Counting {
            warnings.insert(Warning::FlaggedAtNextReport);
        }
        if self.uncounted.is_some() && !self.is_settled() {
            warnings.insert(Warning::NotCounted);
        }

        self.was_suppressed = false;
        let verdict = Verdict::Applied;
        Outcome { verdict, warnings }
    }

    pub(super) fn view(&self) -> View {
        let (reported, _) = self.latest();
        let has_lost_flag = self.arrears_since.is_some() && self.flags != Flags::Counting;
        let block = self.blocks.last().map(|last| BlockView {
            since: last.since,
            is_denied: self.blocks.iter().any(|it| it.is_denied),
            is_lapse: last.is_lapse,
            suppresses_arrears: self.was_suppressed || has_lost_flag,
        });

        // A permanent end needs attention only if the lender keeps reporting the loan unconfirmed.
        let needs_count = self.uncounted.is_some_and(|it| {
            !it.is_permanent || (reported > it.since && self.confirmed <= Some(it.since))
        });
        // After a lapse, only the next report lists the loan.
        let is_conceded = |it: &Block| !it.is_lapse && it.since >= reported;
        let is_suppressed = block.as_ref().is_some_and(|it| it.suppresses_arrears)
            && (self.was_suppressed || self.blocks.iter().any(is_conceded));
        View {
            is_flagged: self.flags == Flags::Counting,
            is_running: self.is_running(),
            block,
            uncounted: self.uncounted,
            is_listed: (is_suppressed || needs_count) && !self.is_settled(),
        }
    }

    fn apply_new_facts(&mut self, report: Report, day: i64) {
        if !self.is_confirmed(report) {
            return;
        }

        // Without a dispute to reverse, the notice must differ from all earlier ones.
        let is_repeated = self
            .reports
            .iter()
            .any(|(_, it)| it.notice == report.notice);
        if !is_repeated || self.reversible_since().is_some() {
            self.confirmed = Some(day);
        }
        if !self.blocks.is_empty() {
            self.reach("block ended");
        }
        self.blocks.clear();
        if self.uncounted.take_if(|it| !it.is_permanent).is_some() {
            self.reach("count restored");
        }
    }

    /// Whether a report with `new_facts` ends a block or restores the count.
    fn reinstates(&self, report: Report) -> bool {
        self.reversible_since().is_some() && self.is_confirmed(report)
    }

    /// Whether a person sends it, with a new notice.
    fn is_confirmed(&self, report: Report) -> bool {
        let lost = self.reversible_since();
        let mut earlier = self.reports.iter().filter(|(day, _)| Some(*day) < lost);
        report.caller == Caller::Person && earlier.all(|(_, it)| it.notice != report.notice)
    }

    /// The day on which it lost the last dispute that a reinstatement can reverse.
    pub(super) fn reversible_since(&self) -> Option<i64> {
        let uncounted = self.uncounted.filter(|it| !it.is_permanent);
        let blocks = self.blocks.iter().map(|it| it.since);
        blocks.chain(uncounted.map(|it| it.since)).max()
    }

    fn block_warning(&self) -> Warning {
        match self.blocks.last() {
            Some(block) if block.is_lapse => Warning::Lapsed,
            _ => Warning::Upheld,
        }
    }

    fn suppresses_arrears(&self) -> bool {
        self.blocks.iter().any(|it| self.covers_arrears(it))
    }

    /// Whether the latest report has arrears that are not new.
    fn covers_arrears(&self, block: &Block) -> bool {
        let Some(began) = self.arrears_since else {
            return false;
        };
        let has_caught_up = self.reports.iter().any(|(day, report)| {
            report.status == Status::Current && block.flagged.is_none_or(|flagged| *day > flagged)
        });
        let are_new = has_caught_up && began > block.flagged.unwrap_or(block.since);
        block.is_denied || !are_new
    }

    pub(super) fn is_settled(&self) -> bool {
        let latest = self.reports.last();
        latest.is_some_and(|(_, it)| it.status == Status::Settled)
    }

    fn is_running(&self) -> bool {
        self.uncounted.is_none() && !self.is_settled()
    }

    fn reach(&mut self, case: impl Into<String>) {
        self.reached.insert(case.into());
    }
}
