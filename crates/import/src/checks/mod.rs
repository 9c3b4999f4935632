//! The cells of a row that are not reported, but must agree with what is.
//!
//! This module has the checks that loans and activity share: the person's role, and whether the
//! loan has ended.

pub(crate) mod caption;
mod cell;
pub(crate) mod titles;

use interlock_record::Time;
use interlock_tables::{Row, UtcOffset, consists_of, folded, has_word};

pub(crate) use self::cell::{Cell, Stated, contradiction, stated, unit_note};
use self::titles::{BUYER, CLASSIFICATION, OTHER_DAYS, REMARK, ROLE, SETTLED, SOLD, WRITTEN_OFF};
use crate::Status;
use crate::input::Unusable;
use crate::status::usual_meaning;

const OTHER_ROLES: &str = "保证 担保 抵押 质押 出质 共同 共借 共有 配偶 联系人 guarant surety coborrower cosigner \
    joint mortgagor pledgor spouse contact authorizeduser authoriseduser";
const COMPANIES: &str = "企业 对公 公司 法人 机构 客户 company corporate";
const BORROWER_ROLES: &str =
    "借款 主借 主贷 贷款人 债务人 申请人 本人 客户 borrower primary main debtor applicant";

/// The filled cells of a row's check columns.
pub(crate) struct Checks<'a> {
    cells: Vec<(&'static str, Cell<'a>)>,
    /// The checks whose cells cannot be read, and why.
    pub damaged: Vec<(&'static str, String)>,
}

impl<'a> Checks<'a> {
    /// # Errors
    /// When the row is not about a borrower, or a count of days cannot be read.
    pub(crate) fn of(row: &Row<'a>) -> Result<Self, Unusable> {
        let mut checks = Self { cells: Vec::new(), damaged: Vec::new() };
        for (name, title, value) in row.checks() {
            match value {
                Ok(text) => checks.cells.extend(text.map(|text| (name, Cell { title, text }))),
                Err(cause) if name == OTHER_DAYS || name == ROLE => return Err(cause.into()),
                // Remarks may be long, and have several lines.
                Err(_) if name == REMARK => {}
                Err(cause) => checks.damaged.push((name, cause)),
            }
        }
        for (title, text) in row.other_cells() {
            let name = titles::recognise_value(title, text);
            checks.cells.extend(name.map(|name| (name, Cell { title, text: text.to_owned() })));
        }
        let heading = row.heading.map(|text| Cell { title: "the heading", text: text.to_owned() });
        checks.cells.extend(heading.map(|cell| (REMARK, cell)));
        checks.cells.extend(relationship(row).map(|cell| (ROLE, cell)));
        checks.all(ROLE).try_for_each(check_role)?;
        if checks.all(ROLE).next().is_none()
            && let Some(cell) = caption::about_others(row)
        {
            return Err(Unusable::Skipped(format!("{cell}: the row is not about the borrower")));
        }
        Ok(checks)
    }

    pub(crate) fn all(&self, name: &'static str) -> impl Iterator<Item = &Cell<'a>> + Clone {
        self.cells.iter().filter(move |(it, _)| *it == name).map(|(_, cell)| cell)
    }

    /// Leaves out the cells under these titles.
    pub(crate) fn omit(&mut self, titles: &[String]) {
        self.cells.retain(|(_, cell)| titles.iter().all(|title| title != cell.title));
    }

    /// The status column's value, completed by the marks of a repayment, a write-off and a sale.
    pub(crate) fn status(
        &self,
        mut status: Stated<'a, Status>,
        offset: UtcOffset,
        until: Time,
    ) -> Result<Stated<'a, Status>, String> {
        if matches!(status, Some((Status::Skip | Status::ReportedInError, _))) {
            return Ok(status);
        }
        // A loan may be written off and then sold, so the order matters.
        for (name, event) in [
            (SETTLED, Status::Settled),
            (WRITTEN_OFF, Status::WrittenOff),
            (SOLD, Status::Sold),
            (BUYER, Status::Sold),
        ] {
            for cell in self.all(name) {
                let has_happened = match name {
                    BUYER => Some(self.is_sold_to(cell, offset, until)?),
                    SETTLED => cell.has_happened(offset, until),
                    _ => cell.has_happened(offset, until).or(cell.is_pending().then_some(false)),
                };
                match has_happened {
                    Some(true) => status = Some(after(status, event, cell)?),
                    Some(false) => check_denial(status.as_ref(), event, cell)?,
                    None => {
                        return Err(format!(
                            "{cell}: expected yes or no (是 or 否): correct it, or ignore the column in a map"
                        ));
                    }
                }
            }
        }
        Ok(status)
    }

    /// Whether a buyer's cell shows that the loan had been sold by `until`.
    fn is_sold_to(&self, buyer: &Cell<'_>, offset: UtcOffset, until: Time) -> Result<bool, String> {
        // In a list of purchases on credit, the "buyer" is the customer.
        let may_be_customer = folded(buyer.title) == BUYER
            && buyer.text.contains(|it: char| it == ' ' || !it.is_ascii());
        let is_later =
            |it: &Cell<'_>| it.is_pending() || it.date(offset).is_some_and(|at| at > until);
        if buyer.yes_or_no() == Some(false) || may_be_customer || self.all(SOLD).any(is_later) {
            return Ok(false);
        }
        match self.all(SOLD).find(|it| it.amount().is_none() && it.yes_or_no() == Some(false)) {
            Some(denial) => {
                Err(contradiction(denial, buyer, "they disagree on whether the loan has been sold"))
            }
            None => Ok(true),
        }
    }

    /// Checks that the other cells agree on whether the loan is repaid. `basis` is the cell that says so.
    pub(crate) fn check_end(&self, status: Option<Status>, basis: &Cell<'_>) -> Result<(), String> {
        let is_settled = status == Some(Status::Settled);
        let denial = self.all(SETTLED).find(|it| is_settled && it.yes_or_no() == Some(false));
        let other = self.all(CLASSIFICATION).find(|cell| match usual_meaning(&cell.text) {
            Some(Status::Settled | Status::Skip | Status::ReportedInError) => {
                matches!(
                    status,
                    None | Some(Status::Running | Status::Overdue | Status::WrittenOff)
                )
            }
            Some(Status::Running | Status::Overdue | Status::WrittenOff | Status::Sold) => {
                is_settled
            }
            Some(Status::Current) | None => false,
        });
        denial.or(other).map_or(Ok(()), |cell| {
            Err(contradiction(basis, cell, "they disagree on whether the loan has been repaid"))
        })
    }
}

/// The status after an event that a cell states.
fn after<'a>(
    status: Stated<'a, Status>,
    event: Status,
    cell: &Cell<'a>,
) -> Result<(Status, Cell<'a>), String> {
    use Status::{Current, Settled, Sold, WrittenOff};
    let why = match (status.as_ref().map(|it| it.0), event) {
        (Some(Settled), Sold | WrittenOff) | (Some(Sold | WrittenOff), Settled) => {
            "a sale or write-off is not a repayment"
        }
        (Some(Current), WrittenOff) => "a current loan is not written off",
        (Some(before), Settled) if before != Settled && before != Current => {
            "they disagree on whether the loan has been repaid"
        }
        (Some(Sold), _) => return Ok(status.unwrap_or((event, cell.clone()))),
        _ => return Ok((event, cell.clone())),
    };
    Err(contradiction(status.as_ref().map_or(cell, |it| &it.1), cell, why))
}

/// Checks that the status does not claim an event that a cell denies. A sum of zero denies nothing.
fn check_denial(
    status: Option<&(Status, Cell<'_>)>,
    event: Status,
    cell: &Cell<'_>,
) -> Result<(), String> {
    match status {
        Some((claimed, basis))
            if *claimed == event && cell.amount().is_none() && cell.yes_or_no().is_some() =>
        {
            Err(contradiction(basis, cell, "they disagree on how the loan has ended"))
        }
        _ => Ok(()),
    }
}

/// The cell that relates the row's own person to the borrower. In a table that has columns for a
/// contact or a guarantor, such a cell describes them instead.
fn relationship<'a>(row: &Row<'a>) -> Option<Cell<'a>> {
    const TITLES: [&str; 4] = ["与借款人关系", "与借款人的关系", "与主借人关系", "与主贷人关系"];
    let (title, text) = row.other_cells().find(|(title, _)| TITLES.contains(title))?;
    let others = || row.titles().iter().filter(|it| *it != title);
    let count = |words| others().filter(|it| has_word(it, words)).count();
    let has_one_person = count("人 配偶 联络 紧急 亲属 家属") == 0
        && count("姓名 名称") <= 1
        && count("身份证 证件号") <= 1;
    (has_one_person && !text.is_empty()).then(|| Cell { title, text: text.to_owned() })
}

fn check_role(cell: &Cell<'_>) -> Result<(), Unusable> {
    let role = folded(&cell.text);
    // A column such as 客户类型 may just as well tell farmers from traders, or secured loans from others.
    let is_of_roles = has_word(&folded(cell.title), "角色 role");
    let is_person =
        role.is_ascii() || cell.title.contains("责任") || role.ends_with(['人', '方', '偶']);
    let is_marked = has_word(&folded(cell.title), OTHER_ROLES) && cell.yes_or_no() == Some(true);
    if is_marked || (has_word(&role, OTHER_ROLES) && (is_of_roles || is_person)) {
        return Err(Unusable::Skipped(format!("{cell}: the row is not about the borrower")));
    }
    if !role.is_empty() && consists_of(&role, COMPANIES) && role != "客户" {
        return Err(format!("{cell}: the borrower is not a person").into());
    }
    if is_of_roles && !has_word(&role, BORROWER_ROLES) {
        return Err(format!(
            "{cell}: expected a role such as 借款人 (borrower) or 保证人 (guarantor)"
        )
        .into());
    }
    Ok(())
}
