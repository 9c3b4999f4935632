//! Checks a loan's state against the columns that are not read.
//!
//! No vocabulary is complete. A column whose title is not understood is judged by its numbers
//! instead: if they follow the arrears in nearly all rows, the exceptions get a warning.

use std::collections::BTreeMap;

use interlock_record::Span;
use interlock_tables::{Row, clean, folded, has_word, names_party};
use interlock_wire::v1::LoanStatus;

use super::agreement::{Claim, IMPERSONATED};
use super::remarks::{says_enforced, says_impersonated};
use crate::Rows;
use crate::checks::titles::is_unrelated;
use crate::checks::{Cell, contradiction};
use crate::rows::RowId;

/// For so long after a due date, lenders may still count 0 days overdue.
const GRACE: Span = Span::from_days(5);
/// How many overdue rows, and how many current ones, must follow a pattern before it counts.
const MIN_PATTERN_ROWS: usize = 5;
/// How many rows must follow a pattern for each one that does not.
const ROWS_PER_EXCEPTION: usize = 5;

/// What a title is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Topic {
    /// The oldest due date that has not been paid.
    UnpaidSince,
    /// A sum that has not been paid, and may not be due yet.
    Remaining,
    /// The stage of impairment under IFRS 9, where 3 is default.
    Impairment,
    Lawsuit,
    /// The number of an instalment.
    Instalment,
    /// A mark of identity theft.
    Impersonation,
    /// The past, other people, or the terms of the contract.
    Unrelated,
    Unknown,
}

/// For each topic, in order: groups of words of which its title needs one each, and words that it
/// must not have.
const TOPICS: [(Topic, &[&str], &str); 5] = [
    (Topic::Instalment, &["期次 期号 instalmentno installmentno"], "总 剩余"),
    (
        Topic::UnpaidSince,
        &[
            "未还 欠 逾期 违约 unpaid delinquen arrears default",
            "最早 起 开始 oldest earliest since start",
        ],
        "金额 诉 起息 amount",
    ),
    (
        Topic::Remaining,
        &[
            "余额 未还 未付 待还 剩余 结欠 尚欠 outstanding remaining unpaid balance",
            "本金 利息 本息 罚息 费 欠 还金额 还总额 principal interest fee",
        ],
        "额度 期数 日 结清 原始 还款前 剩余利息 before limit date original opening",
    ),
    (Topic::Impairment, &["ifrs ecl 减值 三阶段 impairment", "stage 阶段"], "金额 amount"),
    (Topic::Lawsuit, &["诉 法务 司法 案件 仲裁 legal litigat"], "投诉"),
];

/// The unread columns of a list, by title.
#[derive(Debug, Default)]
pub(super) struct UnreadColumns(BTreeMap<String, Column>);

#[derive(Debug)]
struct Column {
    topic: Topic,
    overdue_with_number: usize,
    overdue_without: usize,
    current_with_number: Vec<RowId>,
    current_without: usize,
}

impl UnreadColumns {
    /// Refuses a row that one of these columns contradicts, or gives a warning.
    pub(super) fn check(
        &mut self,
        id: RowId,
        row: &Row<'_>,
        claim: &Claim<'_>,
    ) -> Result<Option<String>, String> {
        let mut warning = None;
        for (title, text) in row.other_cells().filter(|it| !it.0.is_empty()) {
            let column = match self.0.get_mut(title) {
                Some(column) => column,
                None => self.0.entry(title.to_owned()).or_insert_with(|| Column::new(title)),
            };
            let cell = Cell { title, text: clean(text).into_owned() };
            if let Some(why) = objection(column.topic, &cell, claim) {
                return Err(contradiction(claim.basis, &cell, why));
            }
            if column.topic == Topic::Instalment
                && claim.status == LoanStatus::Settled
                && !has_word(&folded(claim.basis.title), "借据 贷款 借款 合同 账户 loan")
            {
                warning = Some(format!(
                    "{title}: the row may be about one instalment, but the whole loan is reported as repaid"
                ));
            } else if matches!(column.topic, Topic::Remaining | Topic::Unknown) {
                column.count(id, &cell.text, claim.status);
            }
        }
        Ok(warning)
    }

    /// Warns about current loans that have a number where otherwise only overdue loans have one.
    pub(super) fn warn(&self, rows: &mut Rows) {
        let is_pattern = |rows: usize, exceptions: usize| {
            rows >= MIN_PATTERN_ROWS.max(exceptions * ROWS_PER_EXCEPTION)
        };
        for (title, column) in &self.0 {
            if is_pattern(column.overdue_with_number, column.overdue_without)
                && is_pattern(column.current_without, column.current_with_number.len())
            {
                let warning = format!(
                    "{title}: this column may hold arrears, and is not zero although nothing is overdue: assign it to arrears or ignore it in a map"
                );
                for id in &column.current_with_number {
                    rows.warn(*id, &warning);
                }
            }
        }
    }
}

impl Column {
    fn new(title: &str) -> Self {
        let (is_mark, title) = (says_impersonated(title), folded(title));
        let fits = |(_, needed, barred): &&(Topic, &[&str], &str)| {
            needed.iter().all(|words| has_word(&title, words)) && !has_word(&title, barred)
        };
        let topic = if is_unrelated(&title) || names_party(&title) || has_word(&title, "公证 条款")
        {
            Topic::Unrelated
        } else if is_mark && !has_word(&title, "分 级 核 查 score check protect") {
            Topic::Impersonation
        } else {
            TOPICS.iter().find(fits).map_or(Topic::Unknown, |it| it.0)
        };
        Self {
            topic,
            overdue_with_number: 0,
            overdue_without: 0,
            current_with_number: Vec::new(),
            current_without: 0,
        }
    }

    fn count(&mut self, id: RowId, text: &str, status: LoanStatus) {
        let has_number = text.bytes().all(|it| it.is_ascii_digit() || b",.".contains(&it))
            && text.bytes().any(|it| it > b'0');
        match (status, has_number) {
            (LoanStatus::Overdue, true) => self.overdue_with_number += 1,
            (LoanStatus::Overdue, false) => self.overdue_without += 1,
            (LoanStatus::Current, true) => self.current_with_number.push(id),
            (LoanStatus::Current, false) => self.current_without += 1,
            _ => {}
        }
    }
}

/// Why a cell contradicts what its row claims, if it does.
fn objection(topic: Topic, cell: &Cell<'_>, claim: &Claim<'_>) -> Option<&'static str> {
    let text = &cell.text;
    let has_words = || text.contains(char::is_alphabetic);
    let (contradicts, why) = match (claim.status, topic) {
        (LoanStatus::Overdue | LoanStatus::WrittenOff, Topic::Impersonation) => {
            (cell.yes_or_no() == Some(true), IMPERSONATED)
        }
        (LoanStatus::Overdue | LoanStatus::WrittenOff, _) => {
            (has_words() && says_impersonated(text), IMPERSONATED)
        }
        (LoanStatus::Settled, Topic::Remaining) => {
            (cell.is_positive(), "a repaid loan has no balance")
        }
        (LoanStatus::Current, Topic::UnpaidSince) => (
            // Beside a status, the date may be that of earlier arrears.
            (claim.rests_on_days() || has_word(&folded(cell.title), "未还 unpaid"))
                && cell.date(claim.offset).is_some_and(|at| at.plus(GRACE) < claim.as_of),
            "the loan is still in arrears",
        ),
        (LoanStatus::Current, Topic::Impairment) => (
            text.contains("III")
                || text
                    .chars()
                    .find(|it| "123一二三".contains(*it))
                    .is_some_and(|it| "3三".contains(it)),
            "the loan is not classified as performing",
        ),
        (LoanStatus::Current, Topic::Lawsuit | Topic::Unknown) => (
            (has_words() && says_enforced(text))
                || (topic == Topic::Lawsuit
                    && has_word(text, "执行中 审理中 已起诉 已立案 已判决")),
            "the lender is enforcing the debt",
        ),
        _ => return None,
    };
    contradicts.then_some(why)
}
