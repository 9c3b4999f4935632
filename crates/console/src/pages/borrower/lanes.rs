//! The timeline's lane for each lender that flagged the person. It names only the lenders that the history names.

use std::collections::BTreeMap;

use interlock_client::view::{Standing, group_periods};
use interlock_client::{Reason, Time};
use interlock_i18n::{Message, msg};
use interlock_report::history::FlagHistory;

use super::case::{Case, has_ended};

pub(super) struct LenderLane {
    pub name: String,
    /// The reason and the state of the flag with the most points, or else of the latest.
    pub reason: Message,
    pub state: Message,
    /// From when to when its flags were active.
    pub spans: Vec<(Time, Time)>,
    /// The time and the class of each event, the earliest first.
    pub marks: Vec<(Time, &'static str)>,
}

impl LenderLane {
    /// The lanes, in the order in which their lenders first flagged.
    pub(super) fn all(case: &Case, now: Time) -> Vec<Self> {
        let mut by_lender = BTreeMap::<_, Vec<_>>::new();
        for history in &case.flags {
            by_lender
                .entry(&history.flag.issuer)
                .or_default()
                .push(history);
        }
        let mut lanes: Vec<_> = by_lender
            .values()
            .filter_map(|it| Self::new(case, it, now))
            .collect();
        lanes.sort_by_key(Self::start);
        lanes
    }

    pub(super) fn start(&self) -> Option<Time> {
        self.marks.first().map(|(at, _)| *at)
    }

    fn new(case: &Case, flags: &[&FlagHistory], now: Time) -> Option<Self> {
        let main = flags
            .iter()
            .max_by_key(|it| (it.flag.points, !has_ended(it), it.flag.time))?;

        let mut spans = Vec::new();
        let mut marks = Vec::new();
        // Nightly repeats of a flag get one mark.
        for period in group_periods(flags, |it| &it.flag) {
            let start = period.first()?.flag.time?;
            let last = period.last()?;
            marks.push((start, "flag"));
            let eased = [last.flag.cured_at, last.taken_back_at];
            marks.extend(eased.into_iter().flatten().map(|at| (at, "relief")));
            if let Some(end) = active_until(case, last, now)
                && end > start
            {
                spans.push((start, end));
            }
        }

        for dispute in &case.disputes {
            if case
                .flag(&interlock_record::hex(&dispute.flag))
                .is_some_and(|it| it.flag.issuer == main.flag.issuer)
            {
                marks.extend(dispute.since.map(|at| (at, "dispute")));
            }
        }
        marks.sort_unstable();
        marks.dedup();

        let flag = &main.flag;
        let state = if flag.points == 0 || flag.disputed_since.is_some() {
            main.state()
        } else if flag.reason == Reason::IdentityTheftVictim {
            msg!(ui_flag_not_adverse)
        } else {
            case.severity(flag)
        };
        let reason = msg!(report_reason, reason = flag.reason);
        Some(Self {
            name: main.issuer_name.clone(),
            reason,
            state,
            spans,
            marks,
        })
    }
}

/// `None` if the flag was never active, or reached the policy's age limit, whose date a case does not have.
fn active_until(case: &Case, history: &FlagHistory, now: Time) -> Option<Time> {
    let flag = &history.flag;
    let end = match flag.standing {
        Standing::Counts => Some(now),
        Standing::Replaced => {
            let same_case = case.flags.iter().map(|it| &it.flag).filter(|it| {
                (&it.issuer, it.reason, &it.case_ref) == (&flag.issuer, flag.reason, &flag.case_ref)
            });
            same_case
                .filter(|it| it.time > flag.time)
                .filter_map(|it| it.time)
                .min()
        }
        Standing::Expired | Standing::TakenBack | Standing::Settled => None,
        _ => return None,
    };
    let cured_at = if flag.cured == 0 { flag.cured_at } else { None };
    let ends = [end, cured_at, history.taken_back_at, flag.expires_at];
    ends.into_iter().flatten().filter(|at| *at <= now).min()
}
