//! Imports a list of loans, such as the monthly overdue list, as loan reports.
//!
//! An import has three steps:
//!
//! 1. [`LoanList::read`] turns rows into loan states, without a node (`read`).
//! 2. [`LoanList::plan`] previews the reports at the node, and orders them (`plan`).
//! 3. [`Plan::apply`] sends as many as the feed's flag quota allows (`apply`). It then finishes a complete
//!    list (`complete`).
//!
//! To *ease* a flag is to end it or to make it milder. *Relief* is a cure, or the withdrawal of a
//! mistake. A report's *details* are its amounts and its buyer. The *map* says what the file's
//! columns and codes mean; `docs/reference/imports.md` describes it.

mod agreement;
mod apply;
mod complete;
mod days;
mod details;
mod doubts;
mod endings;
mod plan;
mod quota;
mod read;
mod relief;
mod remainders;
mod routine;
mod signs;
mod standing;
mod states;
mod write_offs;

use std::collections::{BTreeMap, BTreeSet};

use interlock_client::term::wire;
use interlock_client::view::ListView;
use interlock_client::{Borrower, Client};
use interlock_record::{Measure, Time};
use interlock_tables::{Cause, cause};
use interlock_wire::{timestamp, v1};
use itertools::Itertools as _;
use serde::Serialize;

use self::agreement::NegativeAmounts;
pub use self::details::Amounts;
use self::details::{decimal, withhold_other_units};
pub use self::quota::{Quota, hourly_quota};
use self::read::{Loan, LoanReader};
pub use self::states::LoanState;
use crate::examples::pick;
pub use crate::map::Sharing;
use crate::map::{Field, NOT_COMPLETE};
use crate::read::{ItemId, Items, RowId, subjects};
use crate::{Error, Example, Input, Map, Measures, OnProgress, RowOutcome, Source};

/// The options of an import, which apply to all rows.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "independent options")]
pub struct Options {
    /// When the loans were in the listed state.
    pub as_of: Time,
    /// The measure that this member applied to loans in arrears whose rows give none. Default: the map's.
    pub applied_measure: Option<Measure>,
    /// Whether other members should count the running loans. Default: what the map says.
    pub sharing: Option<Sharing>,
    /// The name of the list if it has every outstanding loan of its kind, or `no`. Default: what the map says.
    /// A correction or a past list is never complete.
    pub complete_list: Option<String>,
    /// Whether nobody reads the plan before it is applied, so that routine reports need no preview.
    pub is_unattended: bool,
    /// Whether the list replaces different reports with the same `as_of`.
    pub correction: bool,
    /// Whether the list is a past one, which only adds to the loans' histories, and shares no loan.
    pub backfill: bool,
    /// Whether `as_of` is right even if a caption gives the list another date.
    pub trust_as_of: bool,
    /// A label for the flags, by which they can be recalled; may be empty.
    pub rule_version: String,
}

/// A list of loans that has been read.
#[derive(Debug)]
pub struct LoanList {
    /// The file.
    pub input: Input,
    items: Items<Loan>,
    options: Options,
    /// The refused loans that count after all if the node accepts their remainders.
    remainders: Vec<ItemId>,
    /// The numbers and rows of those whose status says that they are not loans.
    skipped: Vec<(String, RowId)>,
}

/// Numbers of loans, in the order in which they are sent.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct Changes {
    /// Repaid, caught up or withdrawn, so that a flag or an activity is lowered or ended.
    pub repayments: u64,
    /// In arrears below the node's `min_overdue_amount`: not flagged, and an earlier flag is cured.
    pub exempt: u64,
    /// Sold to a member, so that the flags end and stay as history.
    pub sold: u64,
    /// Stored without a new flag, and without ending anything.
    pub others: u64,
    /// Newly flagged, or flagged with another severity or applied measure. In a back-fill, the
    /// flags are history flags.
    pub changes: u64,
    /// Flagged as before, with a later date.
    pub renewals: u64,
    /// In arrears as before, so that an earlier flag still covers them.
    pub still_flagged: u64,
    /// In arrears, but not flagged because they have lost a dispute.
    pub blocked: u64,
}

/// The loans that have to wait for the quota or the daily limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct Remaining {
    /// How many loans.
    pub loans: u64,
    /// By when there is room for more of them, if no other flags are raised.
    pub next_at: Time,
    /// By when all of them will have fitted, if the import continues whenever there is room.
    pub done_at: Time,
}

/// What importing a list of loans would change.
#[derive(Debug)]
pub struct Plan {
    /// The file.
    pub input: Input,
    /// The changes of the whole list, including those that have to wait.
    pub planned: Changes,
    /// The changes that [`Self::apply`] has made.
    pub sent: Changes,
    /// How the announced measures change once the whole list is sent; `None` if the node cannot
    /// compute that, or hides measures from the caller.
    pub measures: Option<Measures>,
    /// Loans with an unpaid OVERDUE flag that are not in the list, and do not belong to it. They are left as
    /// they are.
    pub missing: Vec<String>,
    /// What a complete list has shown. Until it is applied, this covers only the flagged loans.
    pub list: Option<ListView>,
    /// The quota; `None` if there is none, or the node does not report it.
    pub quota: Option<Quota>,
    /// The node's feed, as `MEMBER/NUMBER`; empty if the node does not report it.
    pub feed: String,
    /// The loans that do not fit the quota or the daily limit now.
    pub remaining: Option<Remaining>,
    /// How many stored reports have a flag or cure that does not count, other than those of blocked loans.
    pub not_in_effect: u64,
    /// The loans that [`Self::withheld`] counts.
    withheld: BTreeSet<ItemId>,
    /// The unchanged loans whose last report the node has refused.
    no_longer_refused: Vec<String>,
    items: Items<Loan>,
    options: Options,
    /// The reports that are still to be sent, in order.
    queue: Vec<Queued>,
    /// The loans that are still to be sent without a preview.
    routine: Vec<ItemId>,
    /// The refused loans that are items of the import all the same.
    refused_items: BTreeSet<ItemId>,
    /// By item: whether the node has received its report.
    is_sent: Vec<bool>,
    /// Whether it is a complete list that the node does not have yet.
    must_finish_list: bool,
}

/// A report to send. The queue is sorted by these fields, from first to last.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Queued {
    turn: Turn,
    class: Class,
    severity: std::cmp::Reverse<i32>,
    id: ItemId,
    /// How many flags it raises, each of which needs room in the quota.
    flags: u8,
    /// Whether it has cures or withdrawals of mistakes, which the node signs even if its flags must wait.
    has_relief: bool,
    /// Whether it raises a flag other than a history flag, and keeps the loan's borrower.
    replaces_flag: bool,
}

/// When a report is sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Turn {
    /// It needs no room in the quota.
    First,
    /// Its flag is milder than the loan's present one. If the quota is full, the node withdraws
    /// the old flag at once and signs the new one later.
    Easing,
    /// It is sent even if the quota is full, because its cures and withdrawals must not wait.
    AtOnce,
    /// It waits until the quota has room for its flags.
    WithRoom,
}

/// What a report does to the loan's flag. Each class has its count in [`Changes`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Class {
    Repayment,
    Exempt,
    Sale,
    Other,
    StillFlagged,
    Blocked,
    Change,
    Renewal,
}

/// The fields that this node and the sharing of loans require, for [`Draft::require`](crate::Draft::require).
pub async fn required_fields(node: &Client, sharing: Option<Sharing>) -> Vec<&'static str> {
    let request = v1::ListImportsRequest {
        limit: 1,
        ..Default::default()
    };
    // If the node does not answer, the preview of the rows will say so.
    let needs_notice = node.call(&request).await.is_ok_and(|it| it.require_notice);

    let mut fields = Vec::new();
    fields.extend((sharing == Some(Sharing::Shared)).then_some(Field::GrantedAt.name()));
    fields.extend(needs_notice.then_some(Field::Notice.name()));
    fields
}

impl LoanList {
    /// A few rows, and what they say.
    pub fn examples(&self) -> Vec<Example> {
        examples(&self.input, &self.items, &[])
    }

    /// Reads a file.
    ///
    /// # Errors
    /// [`Error::File`], [`Error::MapRequired`], [`Error::MapOutdated`] or [`Error::MeasureNeeded`].
    pub fn read(
        source: Source,
        map: &Map,
        mut options: Options,
        progress: OnProgress<'_>,
    ) -> Result<Self, Error> {
        options.sharing = options
            .sharing
            .or(map.sharing())
            .filter(|_| !options.backfill);
        options.applied_measure = options.applied_measure.or(map.applied_measure());
        options.complete_list = options
            .complete_list
            .or_else(|| map.complete_list().map(str::to_owned))
            .filter(|it| it != NOT_COMPLETE && !options.backfill && !options.correction);
        let map = &source.localised(map);
        let mut reader = LoanReader {
            options: &options,
            map,
            as_of: options.as_of,
            end_of_day: map.zone().day_later(options.as_of).just_before(),
            remainders: BTreeMap::new(),
            skipped: Vec::new(),
            negatives: NegativeAmounts::default(),
        };
        let (mut input, mut items) = Input::read(source, map, &mut reader, progress)?;

        // A loan is sent only if all of its rows agree, and then only its first row is sent.
        let mut repeated = Vec::new();
        for group in items.groups() {
            let key = items.key(group[0]);
            let first = items.get(group[0]).data;
            let facts = |id| {
                let loan = items.get(id).data.without_details();
                (
                    Loan {
                        stated_grant: None,
                        has_application: false,
                        ..loan
                    },
                    items.text(id).borrower(),
                )
            };
            if group.len() > 1 {
                repeated.push(group.to_vec());
            }

            let rows_disagree = group[1..].iter().any(|id| facts(*id) != facts(group[0]));
            // The amounts of a loan with several rows are not sent, so nobody could judge a remainder.
            let hides_remainder = group.len() > 1
                && items
                    .rows(group)
                    .any(|it| reader.remainders.contains_key(&it));
            let refusal = if rows_disagree {
                let lines = input.rows.name(items.rows(group));
                cause!(Disagree, lines)
            } else if input.has_unread_row(key)
                || hides_remainder
                || (!first.is_in_arrears() && input.may_contradict(&items.text(group[0])))
            {
                cause!(InDoubt)
            } else if items.rows(group).any(|it| reader.negatives.is_owing(it)) {
                cause!(NegativeDebts)
            } else {
                for row in items.rows(&group[1..]) {
                    input.rows.set(row, RowOutcome::Skipped, &cause!(Repeated));
                }
                continue;
            };
            items
                .rows(group)
                .for_each(|row| input.rows.set(row, RowOutcome::Refused, &refusal));
        }

        for group in repeated {
            keep_common_details(&mut input, &mut items, &group);
        }
        withhold_other_units(&mut input, &mut items);
        let is_earlier = |id: &ItemId| items.get(*id).data.as_of < options.as_of;
        let count = items.ids().filter(is_earlier).count();
        input
            .warnings
            .extend((count > 0).then(|| cause!(OwnDay, count)));

        let LoanReader {
            remainders,
            skipped,
            ..
        } = reader;
        // A file of refused rows is only part of a list.
        if input.mapping.is_refused_rows() {
            options.complete_list = None;
            input.unread_loans = None;
        }
        let mut list = Self {
            input,
            items,
            options,
            remainders: Vec::new(),
            skipped,
        };
        list.refuse_remainders(&remainders);
        Ok(list)
    }
}

/// Reduces a loan with several rows to the optional values on which they agree. Amounts are left
/// out even if they are equal, because each row may be one instalment with a part of them.
fn keep_common_details(input: &mut Input, items: &mut Items<Loan>, group: &[ItemId]) {
    let texts = || group.iter().map(|id| items.text(*id));
    let has_one_buyer = texts().map(|it| it.buyer).all_equal();
    let has_one_application = texts().map(|it| it.application).all_equal();
    let loans = || group.iter().map(|id| items.get(*id).data);
    let grant = loans().find_map(|it| it.stated_grant);
    let has_one_grant = loans().filter_map(|it| it.stated_grant).all_equal();
    let has_amounts = loans().any(|it| it.amounts != Amounts::default());

    let warnings = [
        (!has_one_application).then(|| cause!(BadApplication).under("application")),
        (!has_one_grant).then(|| cause!(GrantsDiffer).under("granted_at")),
        has_amounts.then(|| cause!(AmountsOfRows)),
    ];
    for warning in warnings.into_iter().flatten() {
        input.rows.warn(items.get(group[0]).row, &warning);
    }

    let loan = items.data_mut(group[0]);
    *loan = Loan {
        stated_grant: if has_one_grant { grant } else { None },
        has_buyer: loan.has_buyer && has_one_buyer,
        has_application: loan.has_application && has_one_application,
        ..loan.without_details()
    };
}

impl Queued {
    /// Whether it ends a flag or makes one milder.
    fn eases(&self) -> bool {
        self.has_relief
            || self.turn == Turn::Easing
            || matches!(self.class, Class::Repayment | Class::Sale)
    }
}

impl Changes {
    const fn of(&mut self, class: Class) -> &mut u64 {
        match class {
            Class::Repayment => &mut self.repayments,
            Class::Exempt => &mut self.exempt,
            Class::Sale => &mut self.sold,
            Class::Other => &mut self.others,
            Class::StillFlagged => &mut self.still_flagged,
            Class::Blocked => &mut self.blocked,
            Class::Change => &mut self.changes,
            Class::Renewal => &mut self.renewals,
        }
    }
}

impl Plan {
    /// A few rows, and what they do to their flags.
    pub fn examples(&self) -> Vec<Example> {
        let mut effects: Vec<_> = self.items.ids().map(|_| None).collect();
        for queued in &self.queue {
            effects[queued.id as usize] = Some(queued.class);
        }
        examples(&self.input, &self.items, &effects)
    }

    /// Whether nothing would be sent.
    pub fn is_empty(&self) -> bool {
        self.planned == Changes::default() && !self.must_finish_list
    }

    /// How many reports have not been sent yet.
    pub const fn unsent(&self) -> usize {
        self.queue.len() + self.routine.len()
    }

    /// How many loans in arrears get no flag, because the list dates from before the node lost data.
    pub fn withheld(&self) -> u64 {
        self.withheld.len() as u64
    }

    /// The hourly quota to propose, if the import takes more than a day at the current quota.
    pub fn quota_to_propose(&self) -> Option<u64> {
        let in_arrears = self
            .items
            .groups()
            .filter(|it| self.loan(it[0]).is_in_arrears());
        let loans = in_arrears.count() as u64 - self.planned.exempt;

        let quota = self.quota?;
        let is_slow = self.remaining.is_some() && quota.is_too_small_for(loans);
        is_slow.then(|| quota.hourly_for(loans))
    }

    /// When the loans were in the listed state.
    pub const fn as_of(&self) -> Time {
        self.options.as_of
    }

    /// Whether the list only adds to the loans' histories.
    pub const fn is_backfill(&self) -> bool {
        self.options.backfill
    }

    /// A request with the reports of these loans.
    fn request(&self, ids: impl Iterator<Item = ItemId>) -> v1::ReportLoansRequest {
        let report = |id| {
            let text = self.items.text(id);
            let loan = self.loan(id);
            let is_running = loan.is_in_arrears() || loan.status == v1::LoanStatus::Current;
            let sharing = self.options.sharing.filter(|_| is_running);
            v1::LoanReport {
                borrower: Some(Borrower::new(subjects(text.identifiers)).into()),
                loan: text.key,
                as_of: Some(timestamp(loan.as_of)),
                status: loan.status.into(),
                days_overdue: loan.days_overdue.into(),
                applied_measure: loan.applied_measure.map(wire),
                record_activity: sharing == Some(Sharing::Shared),
                keep_private: sharing == Some(Sharing::Private),
                granted_at: loan.granted_at.or(loan.stated_grant).map(timestamp),
                correction: self.options.correction,
                notice_ref: text.note,
                rule_version: self.options.rule_version.clone(),
                buyer: if loan.has_buyer {
                    text.buyer
                } else {
                    String::new()
                },
                application: if loan.has_application {
                    text.application
                } else {
                    String::new()
                },
                balance: decimal(loan.amounts.balance),
                overdue_amount: decimal(loan.amounts.overdue),
                ..Default::default()
            }
        };

        let mut request = v1::ReportLoansRequest::default();
        let list = if self.options.backfill {
            &mut request.backfill
        } else {
            &mut request.loans
        };
        list.extend(ids.map(report));
        request
    }

    fn loan(&self, id: ItemId) -> Loan {
        self.items.get(id).data
    }

    fn fate(&self, id: ItemId) -> RowOutcome {
        self.input.rows.fate(self.items.get(id).row)
    }

    fn set(&mut self, id: ItemId, fate: RowOutcome, cause: &Cause) {
        self.input.rows.set(self.items.get(id).row, fate, cause);
    }
}

/// Picks example rows. `classes` is indexed by item, and has the class of each one that is sent.
fn examples(input: &Input, items: &Items<Loan>, classes: &[Option<Class>]) -> Vec<Example> {
    let describe = |id: ItemId| {
        let status = items.get(id).data.status;
        let effect = classes
            .get(id as usize)
            .copied()
            .flatten()
            .map(|class| match class {
                Class::Repayment | Class::Other if status == v1::LoanStatus::Sold => "FLAG_STAYS",
                Class::Repayment => "FLAG_ENDS",
                Class::Exempt => "EXEMPT",
                Class::Sale => "SOLD",
                Class::Other | Class::Blocked => "NO_FLAG",
                Class::StillFlagged => "FLAG_STAYS",
                Class::Change => "FLAGGED",
                Class::Renewal => "RENEWED",
            });
        (
            status.as_str_name().trim_start_matches("LOAN_STATUS_"),
            effect,
        )
    };

    pick(&input.rows, items, describe, |loan, example| {
        let amount = loan.amounts.overdue.filter(|it| *it > 0);
        example.days_overdue = loan.days_overdue;
        example.overdue_amount = amount.map(|_| decimal(amount));
    })
}
