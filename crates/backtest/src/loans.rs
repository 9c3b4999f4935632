//! The table of past loans with their outcomes.

use std::io::{Read, Seek};

use interlock_record::{Country, IdType, NEWEST_RULES, Normalised, Time, normalise_in};
use interlock_tables::{
    Column, FileErrors, Mistakes, Options, Outcome, Row, Table, Zone, is_masked, plain_number,
    qualified,
};

use crate::{Money, MonthlyLists};

const SUBJECT: usize = 0;
const APPLIED_AT: usize = 1;
const AMOUNT: usize = 2;
const OUTCOME: usize = 3;

const COLUMNS: [Column; 4] = [
    Column {
        name: "subject",
        titles: &[
            "idnumber",
            "身份证号",
            "身份证号码",
            "证件号码",
            "borrower",
            "借款人",
        ],
        is_required: true,
    },
    Column {
        name: "applied_at",
        titles: &[
            "applicationdate",
            "申请日期",
            "申请时间",
            "进件日期",
            "date",
            "日期",
        ],
        is_required: true,
    },
    Column {
        name: "amount",
        titles: &["loanamount", "放款金额", "借款金额", "贷款金额", "金额"],
        is_required: true,
    },
    Column {
        name: "outcome",
        titles: &["result", "表现", "结果", "好坏"],
        is_required: true,
    },
];

/// Digits are not accepted, because scorecards disagree on whether 1 is good or bad.
const BAD: [&str; 6] = ["bad", "default", "defaulted", "坏", "违约", "坏账"];
const GOOD: [&str; 5] = ["good", "repaid", "好", "正常", "结清"];

/// Past loans, in the order of their file.
#[derive(Debug, Default)]
pub struct Loans {
    pub(crate) all: Vec<Loan>,
    /// The rows that were not read, other than titles and totals, and why.
    pub warnings: Vec<String>,
}

#[derive(Debug)]
pub(crate) struct Loan {
    line: u64,
    pub subject: Box<str>,
    pub applied_at: Time,
    pub amount: Money,
    pub is_bad: bool,
}

impl Loans {
    /// Reads a table. Times without an offset are in `zone`, and `country` is the hint for its encoding.
    ///
    /// # Errors
    /// When any row cannot be read: leaving rows out would bias the result.
    pub fn read(
        file: &str,
        source: impl Read + Seek + Send + 'static,
        zone: &Zone,
        country: Country,
    ) -> Result<Self, FileErrors> {
        let options = Options {
            country,
            ..Options::default()
        };
        let mut table = Table::open(file, source, &COLUMNS, &options)?;
        let mut all = Vec::new();
        let mut mistakes = Mistakes::new(file);
        while let Some(entry) = table.next_entry()? {
            match entry.outcome {
                Outcome::Data => match Loan::read(&entry.row, zone) {
                    Ok(loan) => all.push(loan),
                    Err(message) => mistakes.add(entry.row.line, message),
                },
                Outcome::Refused(message) => mistakes.add(entry.row.line, message),
                Outcome::Skipped(_) => {}
            }
        }
        let summary = table.summary();
        if let Some(error) = summary.rounded.into_iter().next() {
            return Err(error.into());
        }
        if summary.data == 0 {
            mistakes.add(1, "expected loans below the header, got none");
        }
        mistakes.or(Self {
            all,
            warnings: summary.gaps.into_iter().map(String::from).collect(),
        })
    }

    /// Spells subjects as the lists do.
    ///
    /// # Errors
    /// When one is not a valid identifier: it would pass for a borrower without evidence.
    pub fn normalise_subjects(
        &mut self,
        file: &str,
        lists: &MonthlyLists,
        country: Country,
    ) -> Result<(), FileErrors> {
        let id_types = lists.identifiers.subject_types(country);
        let mut mistakes = Mistakes::new(file);
        for loan in &mut self.all {
            let mut readings = id_types
                .iter()
                .filter_map(|it| read_subject(&loan.subject, *it, country));
            let reading = if country == Country::CHINA {
                readings.next()
            } else {
                // The same digits can be an identity number and a phone.
                readings.min_by_key(|it| !lists.identifiers.contains(it))
            };
            match reading {
                Some(subject) => loan.subject = subject.reveal().into(),
                None => mistakes.add(
                    loan.line,
                    "subject: expected a valid identifier of a type that the lists have: if it is another country's, check --country",
                ),
            }
        }
        mistakes.or(())
    }
}

/// Outside China, a subject is repaired like a list's cell, which may have lost a zero or gained decimals.
fn read_subject(text: &str, id_type: IdType, country: Country) -> Option<Normalised> {
    let read = |text: &str| normalise_in(country, id_type, text, NEWEST_RULES).ok();
    read(text).or_else(|| {
        let number = (country != Country::CHINA).then(|| plain_number(text.to_owned()))?;
        read(&qualified(id_type, number, country).ok()?)
    })
}

impl Loan {
    fn read(row: &Row<'_>, zone: &Zone) -> Result<Self, String> {
        let amount = row.required(AMOUNT)?;
        let outcome = row.required(OUTCOME)?.to_lowercase();
        if !BAD.iter().chain(&GOOD).any(|it| *it == outcome) {
            return Err(format!("outcome: expected good or bad, got {outcome:?}"));
        }
        let subject = row
            .key(SUBJECT)?
            .ok_or("subject: expected a borrower, got none")?;
        if is_masked(&subject) {
            return Err("subject: it is masked, so it would match no evidence".to_owned());
        }
        Ok(Self {
            line: row.line,
            subject: subject.into(),
            applied_at: row
                .moment(APPLIED_AT, zone)?
                .ok_or("applied_at: expected a date, got none")?
                .at,
            amount: Money::parse(&amount).ok_or_else(|| {
                format!("amount: expected a number such as 1234.50, got {amount:?}")
            })?,
            is_bad: BAD.contains(&outcome.as_str()),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_subject_from_a_spreadsheet_is_repaired() {
        for (country, text, expected) in [
            (Country::BRAZIL, "1234567890", "BRA 01234567890"),
            (Country::KENYA, "9900002.0", "KEN 09900002"),
        ] {
            assert_eq!(
                read_subject(text, IdType::IdNumber, country)
                    .expect(text)
                    .reveal(),
                expected
            );
        }
    }
}
