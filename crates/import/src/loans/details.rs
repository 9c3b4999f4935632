//! The optional parts of a report: its amounts and its buyer.
//!
//! A small overdue amount can lift a flag, so an amount is sent only if the whole row supports it.

use interlock_tables::{Row, folded, has_word};
use interlock_wire::v1::LoanStatus;

use super::agreement::is_sum;
use super::read::Loan;
use crate::Input;
use crate::checks::titles::{
    ARREARS, BALANCE, BUYER, INTEREST, OVERDUE_AMOUNT, OWED, WRITTEN_OFF, is_of_interest,
};
use crate::checks::{Cell, Checks, unit_note};
use crate::items::Items;

/// In hundredths. Hardly any loan is smaller in yuan, and few personal loans are larger in 万元.
const SMALL_AMOUNT: u64 = 10_000;
/// How many overdue amounts a list needs before their size says anything about their unit.
const MIN_AMOUNTS: usize = 10;

pub(super) const DOUBTFUL_UNIT: &str = "this may not be in yuan, so the amounts are not sent";

/// What is owed, in hundredths of the currency. Each is set if the row has exactly one such amount.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Amounts {
    /// The outstanding balance.
    pub balance: Option<u64>,
    /// The whole amount in arrears. Columns for only the principal or the interest do not give it.
    pub overdue: Option<u64>,
}

impl Amounts {
    /// A row's amounts, and a warning if the overdue amount is not sent as it is written.
    pub(super) fn of(
        row: &Row<'_>,
        checks: &Checks<'_>,
        status: LoanStatus,
    ) -> (Self, Option<String>) {
        let warning = |text: &str| Some(format!("{}: {text}", only(checks, OVERDUE_AMOUNT)?.title));
        if !checks.damaged.is_empty() {
            return (Self::default(), None);
        }
        if has_other_unit(row)
            || only(checks, OVERDUE_AMOUNT).is_some_and(|it| has_doubtful_unit(it, row))
        {
            return (Self::default(), warning(DOUBTFUL_UNIT));
        }
        let sums = |name| checks.all(name).filter(|it| is_sum(it)).filter_map(Cell::amount);
        let exact = |name| {
            let cell = only(checks, name)
                .filter(|it| !it.is_ambiguous() && !has_unknown_unit(it.title))?;
            cell.amount().filter(|it| *it > 0 || cell.is_zero())
        };
        let balance = exact(BALANCE);
        // The node compares a written-off loan's balance with its minimum too, if it is sent.
        let due = sums(WRITTEN_OFF).chain(sums(BALANCE).filter(|_| balance.is_none()));
        let due = due.filter(|_| status == LoanStatus::WrittenOff);
        let largest_part =
            sums(ARREARS).chain(sums(OWED)).chain(due).chain(possible_arrears(row, checks)).max();
        // The node refuses an overdue loan of which nothing is overdue.
        let stated = exact(OVERDUE_AMOUNT)
            .filter(|it| Some(*it) >= largest_part && (*it > 0 || status != LoanStatus::Overdue));
        let overdue = stated.map(|it| with_charges(it, checks));
        let warning = match overdue {
            None if only(checks, OVERDUE_AMOUNT).is_some_and(Cell::is_positive) => {
                warning("this is unclear or may not be all that is overdue, so it is not sent")
            }
            _ if overdue == stated => None,
            _ => warning(
                "interest and penalties from other columns are added, because this may not include them",
            ),
        };
        (Self { balance, overdue }, warning)
    }
}

/// Sums that may be overdue as well: unpaid interest, and a running total beside one period's amount.
fn possible_arrears(row: &Row<'_>, checks: &Checks<'_>) -> Option<u64> {
    let is_of_period = checks.all(OVERDUE_AMOUNT).any(|it| it.title.contains("本期"));
    let totals = row.other_cells().filter(|it| is_of_period && it.0.starts_with("累计逾期金额"));
    let totals = totals.filter_map(|(title, text)| Cell { title, text: text.to_owned() }.amount());
    let interest = checks
        .all(INTEREST)
        .filter(|it| !is_total(checks) && !has_word(&folded(it.title), "剩余 待还 应还 remaining"));
    interest.filter_map(Cell::amount).chain(totals).max()
}

fn is_total(checks: &Checks<'_>) -> bool {
    checks.all(OVERDUE_AMOUNT).any(|it| has_word(&folded(it.title), "总 合计 total"))
}

/// The most that may be overdue. Unless its title or its size shows that the stated amount is a
/// total, it may be only the principal.
fn with_charges(stated: u64, checks: &Checks<'_>) -> u64 {
    let has = |cell: &Cell<'_>, words| has_word(&folded(cell.title).replace("信息", ""), words);
    if is_total(checks) {
        return stated;
    }
    let parts = || checks.all(ARREARS).chain(checks.all(OWED)).filter(|it| is_sum(it));
    let has_interest = checks.all(OVERDUE_AMOUNT).any(|it| has(it, "本息"));
    let is_charge = |it: &&Cell<'_>| {
        has(it, "罚 违约金 滞纳金 费 penalt fee") || (!has_interest && is_of_interest(it.title))
    };
    // 表内欠息 and 表外欠息 are the two parts of 欠息.
    let has_subtotal = parts().any(|it| has(it, "欠息") && !has(it, "表内 表外"));
    let charges = parts().filter(is_charge).filter(|it| !(has_subtotal && has(it, "表内 表外")));
    let charges = charges.filter_map(Cell::amount).fold(0, u64::saturating_add);
    let principal = parts().find(|it| !has_interest && has(it, "本金 欠本 principal"));
    match principal.and_then(Cell::amount) {
        Some(principal) => stated.max(principal.saturating_add(charges)),
        None if charges == stated => stated,
        None => stated.saturating_add(charges),
    }
}

/// Whether the rest of the row suggests that an overdue amount is not in yuan.
fn has_doubtful_unit(overdue: &Cell<'_>, row: &Row<'_>) -> bool {
    const LOAN_SIZES: &str = "贷款金额 借款金额 放款金额 发放金额 合同金额 借据金额";
    if has_unknown_unit(overdue.title) {
        return true;
    }
    let is_bare =
        !overdue.has_unit() && !overdue.title.contains('元') && !overdue.text.contains('元');
    let Some(amount) = overdue.amount().filter(|it| is_bare && *it > 0) else { return false };
    // Longer fractions are the rounding errors of a spreadsheet.
    let decimals = overdue.text.split_once('.').map_or(0, |it| it.1.trim_end_matches('0').len());
    let suggests_multiple = |(title, text): (&String, &str)| {
        let sum = || Cell { title, text: text.trim().to_owned() }.amount();
        if has_word(title, "万 千元") && has_word(title, "金额 余额 本金 额度") {
            // With interest, arrears may exceed the loan.
            let unit = if title.contains('万') { 10_000 } else { 1_000 };
            sum().is_some_and(|it| amount.saturating_mul(unit) / 2 <= it)
        } else {
            has_word(title, LOAN_SIZES) && sum().is_some_and(|it| (1..=SMALL_AMOUNT).contains(&it))
        }
    };
    (amount < SMALL_AMOUNT && (3..=6).contains(&decimals))
        || row.titles().iter().zip(row.cells()).any(suggests_multiple)
}

/// Whether a title gives a multiple or a currency that is not converted.
fn has_unknown_unit(title: &str) -> bool {
    const UNITS: &str = "w wan k 10k m mn 000 000s million millions usd hkd eur gbp";
    let mut words = title.split(|it: char| !it.is_ascii_alphanumeric());
    has_word(title, "美元 港元 港币 欧元 (千) /千 千万 (分)")
        || words.any(|word| UNITS.split(' ').any(|it| it.eq_ignore_ascii_case(word)))
}

/// Removes all amounts of a list whose caption, or whose amounts as a whole, suggest another unit.
/// `doubted` rows have lost theirs for that reason already.
pub(super) fn withhold_other_units(input: &mut Input, items: &mut Items<Loan>, doubted: usize) {
    let overdue =
        || items.ids().filter_map(|id| items.get(id).data.amounts.overdue).filter(|it| *it > 0);
    let (count, large) = (overdue().count(), overdue().filter(|it| *it >= SMALL_AMOUNT).count());
    let mut columns = input.layout.sheets.iter().flat_map(|it| &it.columns);
    let bare = columns.find(|(title, name)| {
        *name == OVERDUE_AMOUNT && !title.is_ascii() && !has_word(title, "元 万")
    });
    let warning = match (&input.unit_note, bare) {
        (Some(note), _) => format!("{note:?}: amounts in such a unit are checked, but not sent"),
        (None, Some((title, _))) if count >= MIN_AMOUNTS.max(large * MIN_AMOUNTS) => format!(
            "{title}: nearly all amounts are below 100 and may not be in yuan, so they are not sent: add (元) or (万元) to the title"
        ),
        (None, Some((title, _))) if doubted >= count.max(1) => format!("{title}: {DOUBTFUL_UNIT}"),
        _ => return,
    };
    let mut has_amounts = false;
    for id in items.ids() {
        has_amounts |= std::mem::take(&mut items.data_mut(id).amounts) != Amounts::default();
    }
    input.warnings.extend(has_amounts.then_some(warning));
}

/// Whether a column of the row gives its amounts in a multiple of the yuan, or in another currency.
fn has_other_unit(row: &Row<'_>) -> bool {
    const YUAN: [&str; 8] = ["", "人民币", "人民币元", "元", "CNY", "RMB", "156", "01"];
    row.other_cells().any(|(title, text)| match title {
        "币种" | "币别" | "货币" | "CCY" | "ccy" | "Currency" | "currency" | "Currency Code" => {
            !YUAN.iter().any(|it| it.eq_ignore_ascii_case(text))
        }
        _ => {
            (title.ends_with("单位") || title.eq_ignore_ascii_case("unit"))
                && unit_note(text).is_some()
        }
    })
}

/// Who bought a sold loan; empty if the row does not say.
pub(super) fn buyer(checks: &Checks<'_>, status: LoanStatus) -> String {
    let named = only(checks, BUYER).filter(|it| it.yes_or_no().is_none());
    named.filter(|_| status == LoanStatus::Sold).map(|it| it.text.clone()).unwrap_or_default()
}

/// An amount as the API takes it; empty if there is none.
pub(super) fn decimal(hundredths: Option<u64>) -> String {
    hundredths.map(|it| format!("{}.{:02}", it / 100, it % 100)).unwrap_or_default()
}

fn only<'c, 'a>(checks: &'c Checks<'a>, name: &'static str) -> Option<&'c Cell<'a>> {
    checks.all(name).next().filter(|_| checks.all(name).count() == 1)
}
