//! A loan book or a list of applications: a table with a line for each.

use interlock_client::Borrower;
use interlock_engine::local::ID_PREFERENCE;
use interlock_record::{ActivityKind, IdType, NEWEST_RULES, Time, normalise};
use interlock_tables::{
    Column, FileErrors, Mistakes, RoundedNumbers, Row, Table, UtcOffset, moment,
};
use interlock_wire::v1::{self, subject::By};

use crate::client::{PASSPORT_COUNTRY_COLUMN, identifier_columns, row_identifiers};
use crate::term::wire;
use crate::view::timestamp;

/// The most lines of one file; they are all kept in memory.
const MAX_LINES: usize = 5_000_000;

const CASE: usize = 0;
const KIND: usize = 1;
const OBSERVED_AT: usize = 2;
const CLOSED_AT: usize = 3;
const PASSPORT_COUNTRY: usize = 4;
const CONTRACT: usize = 5;
const FIRST_IDENTIFIER: usize = 6;

const COLUMNS: [Column; 6] = [
    Column {
        name: "case_ref",
        titles: &[
            "case",
            "caseno",
            "loanid",
            "loanno",
            "loannumber",
            "applicationid",
            "applicationno",
            "ordernumber",
            "orderno",
            "借据号",
            "借据编号",
            "贷款编号",
            "申请编号",
            "申请号",
            "订单号",
            "进件编号",
        ],
        is_required: false,
    },
    Column { name: "kind", titles: &["activity", "type", "类型"], is_required: false },
    Column {
        name: "observed_at",
        titles: &[
            "date",
            "time",
            "grantedat",
            "granteddate",
            "loandate",
            "startdate",
            "disbursedat",
            "disbursementdate",
            "appliedat",
            "applicationdate",
            "放款日期",
            "放款日",
            "放款时间",
            "发放日期",
            "贷款发放日",
            "借款日期",
            "起息日",
            "贷款日期",
            "申请日期",
            "申请时间",
            "日期",
            "时间",
        ],
        is_required: false,
    },
    Column {
        name: "closed_at",
        titles: &[
            "repaidat",
            "repaiddate",
            "closedate",
            "closeddate",
            "settledat",
            "settlementdate",
            "payoffdate",
            "结清日期",
            "结清日",
            "结清时间",
            "还清日期",
        ],
        is_required: false,
    },
    PASSPORT_COUNTRY_COLUMN,
    // One contract may have several loans: it only numbers those that have no number of their own.
    Column {
        name: "contract_no",
        titles: &["contract", "contractnumber", "合同号", "合同编号", "贷款合同号"],
        is_required: false,
    },
];

/// What people write where a loan is not repaid.
const NOT_REPAID: [&str; 9] =
    ["-", "--", "/", "无", "未结清", "null", "n/a", "0000-00-00", "1900-01-01"];

/// How lines are understood.
#[derive(Debug, Clone, Copy)]
pub(super) struct Reading {
    /// What a line without a kind is.
    pub kind: ActivityKind,
    /// The offset of times that have none.
    pub offset: UtcOffset,
    /// A loan whose day of repayment is later still runs.
    pub now: Time,
}

/// One line.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct ActivityLine {
    /// Its number, from 1.
    pub line: u64,
    /// As it is recorded.
    pub draft: v1::ActivityDraft,
    /// All valid identity documents, if there are several: the loan may be recorded under any of them.
    pub documents: Option<v1::Borrower>,
    /// When it was.
    pub observed_at: Option<Time>,
    /// Whether it is over: a repaid loan.
    pub is_closed: bool,
}

/// What a file says.
#[derive(Debug, Default)]
pub(super) struct ActivityFile {
    pub lines: Vec<ActivityLine>,
    /// Lines that are wrong, and what is wrong.
    pub refused: Vec<(u64, String)>,
    /// The titles of columns that are not read.
    pub unread: Vec<String>,
}

/// Reads a file; `file` is its name, for errors.
///
/// # Errors
/// When it is no such table, has nobody, or was damaged as a whole by a spreadsheet.
pub(super) fn read(
    file: &str,
    bytes: Vec<u8>,
    reading: Reading,
) -> Result<ActivityFile, FileErrors> {
    let identifiers = identifier_columns();
    let columns: Vec<Column> =
        COLUMNS.into_iter().chain(identifiers.iter().map(|(_, column)| *column)).collect();
    let id_types: Vec<IdType> = identifiers.into_iter().map(|(id_type, _)| id_type).collect();
    let mut table = Table::read(file, bytes, &columns)?;
    let mut mistakes = Mistakes::new(file);
    let mut rounded = RoundedNumbers::default();
    let unread = table.other_titles().map(|(_, title)| title.to_owned()).collect();
    let mut found = ActivityFile { unread, ..ActivityFile::default() };
    loop {
        match table.next_row() {
            Ok(None) => break,
            Ok(Some(row)) => match activity(&row, &id_types, reading, &mut rounded) {
                Ok(line) => found.lines.push(line),
                Err(message) => found.refused.push((row.line, message)),
            },
            Err(error) => found.refused.push((error.line.into(), error.message)),
        }
        if found.lines.len() > MAX_LINES {
            mistakes.add(1, format!("expected at most {MAX_LINES} lines: split the file"));
            break;
        }
    }
    if let Some((line, message)) = rounded.found() {
        mistakes.add(line, message);
    }
    if found.lines.is_empty() && found.refused.is_empty() {
        mistakes.add(1, "expected loans or applications below the header, got none");
    }
    mistakes.or(found)
}

fn activity(
    row: &Row<'_>,
    id_types: &[IdType],
    reading: Reading,
    rounded: &mut RoundedNumbers,
) -> Result<ActivityLine, String> {
    let case_ref = match row.text(CASE)? {
        Some(case) => case,
        None => row.text(CONTRACT)?.ok_or("expected the number of the loan (case_ref, 借据号)")?,
    };
    let kind = match row.text(KIND)? {
        None => reading.kind,
        Some(text) => named_kind(&text)?,
    };
    let at = |column: usize| -> Result<_, String> {
        let Some(text) = row.text(column)? else { return Ok(None) };
        if column == CLOSED_AT && NOT_REPAID.contains(&text.to_lowercase().as_str()) {
            return Ok(None);
        }
        let moment = moment(&text, reading.offset);
        Ok(Some(moment.map_err(|error| format!("{}: {error}", COLUMNS[column].name))?.at))
    };
    let observed_at = at(OBSERVED_AT)?;
    let is_closed = at(CLOSED_AT)?.is_some_and(|closed_at| closed_at <= reading.now);
    let columns = (FIRST_IDENTIFIER, PASSPORT_COUNTRY);
    let mut subjects = row_identifiers(row, columns, id_types, rounded)?;
    subjects.sort_by_key(|subject| {
        let (id_type, _) = raw(subject)?;
        ID_PREFERENCE.iter().position(|it| *it == id_type)
    });
    let is_valid_document = |subject: &&v1::Subject| {
        raw(subject).is_some_and(|(id_type, value)| {
            id_type.is_document() && normalise(id_type, value, NEWEST_RULES).is_ok()
        })
    };
    let documents: Vec<v1::Subject> = subjects.iter().filter(is_valid_document).cloned().collect();
    // A line whose preferred identifier is mistyped is sent with that alone, and refused.
    let is_usable = documents.len() > 1 && documents.first() == subjects.first();
    let documents = is_usable.then(|| Borrower::new(documents).into());
    let subject = subjects.into_iter().next();
    let subject = subject.ok_or("expected an identity number, or another identifier")?;
    let draft = v1::ActivityDraft {
        subject: Some(subject),
        kind: wire(kind),
        observed_at: observed_at.map(timestamp),
        case_ref,
        ..Default::default()
    };
    Ok(ActivityLine { line: row.line, draft, documents, observed_at, is_closed })
}

fn raw(subject: &v1::Subject) -> Option<(IdType, &str)> {
    let Some(By::Identifier(raw)) = &subject.by else { return None };
    Some((raw.id_type().try_into().ok()?, &raw.value))
}

fn named_kind(text: &str) -> Result<ActivityKind, String> {
    const NAMES: [(&str, ActivityKind); 8] = [
        ("申请", ActivityKind::Applied),
        ("进件", ActivityKind::Applied),
        ("application", ActivityKind::Applied),
        ("applied", ActivityKind::Applied),
        ("放款", ActivityKind::Granted),
        ("贷款", ActivityKind::Granted),
        ("loan", ActivityKind::Granted),
        ("granted", ActivityKind::Granted),
    ];
    let plain = text.to_lowercase();
    let found = NAMES.iter().find(|(name, _)| *name == plain);
    found
        .map(|(_, kind)| *kind)
        .ok_or_else(|| format!("kind: expected APPLIED or GRANTED, got {text:?}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<ActivityFile, String> {
        let now = "2026-06-01T00:00:00Z".parse().expect("a time");
        let as_loans = Reading { kind: ActivityKind::Granted, offset: UtcOffset::default(), now };
        super::read("loans.csv", text.as_bytes().to_vec(), as_loans).map_err(|it| it.to_string())
    }

    #[test]
    fn a_loan_book_is_read_as_lenders_keep_it() {
        let text = "借据号,身份证号,手机号,放款日期,结清日期,产品\nL-1,11010519491231002X,13912345678,2026/1/5,,A\nL-2,,13912345678,2026年1月5日,2026-03-01,A\n,13900139000,,,,\n";
        let found = read(text).expect("it is a table");
        let lines: Vec<_> = found.lines.iter().map(|it| (it.line, it.is_closed)).collect();
        assert_eq!(lines, [(2, false), (3, true)]);
        let by = |line: usize| match &found.lines[line].draft.subject.as_ref().expect("one").by {
            Some(By::Identifier(raw)) => raw.id_type(),
            other => panic!("{other:?}"),
        };
        assert_eq!((by(0), by(1)), (v1::IdType::IdNumber, v1::IdType::Phone));
        assert_eq!(found.lines[0].draft.observed_at, found.lines[1].draft.observed_at);
        assert_eq!((found.refused.len(), found.unread), (1, vec!["产品".to_owned()]));
    }

    #[test]
    fn the_preferred_document_is_recorded_and_the_others_are_kept() {
        let found = read("case,passport,travel_permit,phone\nL-1,USA 910239248,H76543210,139\n")
            .expect("a table");
        let ActivityLine { draft, documents, .. } = &found.lines[0];
        assert_eq!(draft.subject.as_ref().and_then(raw), Some((IdType::TravelPermit, "H76543210")));
        assert_eq!(documents.as_ref().map(|it| it.identifiers.len()), Some(2));
    }

    #[test]
    fn only_a_day_of_repayment_that_has_come_ends_a_loan() {
        let ends =
            ["2026-03-01", "2027-03-01", "9999-12-31", "1900-01-01", "未结清", "-", "NULL", ""];
        let lines = ends.map(|end| format!("L-1,13912345678,2026-01-05,{end}\n")).concat();
        let found =
            read(&format!("借据号,手机号,发放日期,结清日期\n{lines}")).expect("it is a table");
        let closed: Vec<bool> = found.lines.iter().map(|line| line.is_closed).collect();
        assert_eq!((closed.len(), closed.iter().position(|it| *it)), (ends.len(), Some(0)));
        assert_eq!(closed.iter().filter(|it| **it).count(), 1);
    }

    #[test]
    fn a_loan_without_a_number_has_that_of_its_contract() {
        let text = "合同号,借据号,业务类型,手机号\nC-1,L-1,消费贷,13912345678\nC-2,,消费贷,13912345678\n,,,13912345678\n";
        let found = read(text).expect("it is a table");
        let cases = found.lines.iter().map(|line| line.draft.case_ref.as_str());
        assert_eq!(cases.collect::<Vec<_>>(), ["L-1", "C-2"]);
        let missing = "expected the number of the loan (case_ref, 借据号)";
        assert_eq!(found.refused, [(4, missing.to_owned())]);
    }

    #[test]
    fn a_wrong_header_is_named_and_not_taken_for_a_line() {
        let line = "L-1,L-1,13912345678\n";
        let cases = [
            ("编号,序号,电话号\n", "titles such as case_ref (借据号), kind (类型)"),
            ("借据号,贷款编号,手机号\n", "one column \"case_ref\", got [\"借据号\", \"贷款编号\"]"),
        ];
        for (header, expected) in cases {
            let error = read(&format!("{header}{line}")).expect_err(expected);
            assert!(error.contains(expected), "{error}");
        }
        let found = read(&format!("2026年贷款台账,,\n借据号,合同号,手机号\n{line}"));
        assert_eq!(found.expect("it is below a title").lines.len(), 1);
    }

    #[test]
    fn a_kind_is_read_in_both_languages_and_a_wrong_one_costs_its_line() {
        let text = "case,type,phone\nA-1,Application,13912345678\nL-1,放款,13912345678\nX,gift,13912345678\n";
        let found = read(text).expect("it is a table");
        let kinds: Vec<i32> = found.lines.iter().map(|line| line.draft.kind).collect();
        assert_eq!(kinds, [wire(ActivityKind::Applied), wire(ActivityKind::Granted)]);
        let wrong = "kind: expected APPLIED or GRANTED, got \"gift\"";
        assert_eq!(found.refused, [(4, wrong.to_owned())]);
        let found = read("case,date,phone\nA-1,soon,13912345678\n").expect("it is a table");
        let why = &found.refused[0].1;
        assert!(why.starts_with("observed_at: ") && why.contains("soon"), "{why}");
    }
}
