//! Real card accounts as a scenario: months overdue become flags, payment becomes a cure.
//!
//! The input is a table of accounts with monthly states, as in the UCI data set "default of credit
//! card clients" (I-Cheng Yeh, 2009, CC BY 4.0): -2 no use, -1 paid in full, 0 revolving, 1 to 8
//! months overdue, and a last column that says whether the account defaulted in the month after.
//! Who lends to whom is not in the data. It is assigned by the seed: one to three lenders each; an
//! account's state is seen by its first lender in that month, by the second a week later if it is
//! at least two months overdue, and by the third a week after that if it is at least three.

use interlock_record::{Span, Time};
use interlock_rules::text::FileError;
use interlock_tables::{Column, FileErrors, Mistakes, Row, Table, month};

use crate::events::{FlagContent, Op, PlayedEvent};
use interlock_trials::dice::Dice;

/// How many lenders an account's owner has.
const LENDERS: [(u64, u64); 3] = [(1, 50), (2, 35), (3, 15)];
const BORROWER: usize = 0;
const COLUMNS: [Column; 2] = [
    Column {
        name: "borrower",
        titles: &["account", "账户", "借款人", "客户"],
        is_required: true,
    },
    Column {
        name: "limit",
        titles: &["额度"],
        is_required: false,
    },
];
/// How the title of the last column begins; what is in it plays no part.
const DEFAULT: &str = "default_";

/// The events of a table of accounts, in no particular order. `file` is its name, for errors.
///
/// # Errors
/// With each line that is not understood.
pub fn events(
    file: &str,
    table: Vec<u8>,
    lenders: &[String],
    seed: u64,
) -> Result<Vec<PlayedEvent>, FileErrors> {
    let mut table = Table::read(file, table, &COLUMNS)?;
    let mut mistakes = Mistakes::new(file);
    let months = months(&table).map_err(|message| FileError::new(file, 1, message))?;
    let mut dice = Dice::new(seed);
    let mut events = Vec::new();
    loop {
        match table.next_row() {
            Ok(Some(row)) => match account(&row, &months) {
                Ok(account) => play(&account, &months, lenders, &mut dice, &mut events),
                Err(message) => mistakes.add(row.line, message),
            },
            Ok(None) => return mistakes.or(events),
            Err(error) => mistakes.add(error.line.into(), error.message),
        }
    }
}

/// A column of states, and the month's first instant.
type Month = (usize, Time);

/// The months in their order, whatever that of the columns is.
fn months(table: &Table<'_>) -> Result<Vec<Month>, String> {
    // A title without digits, such as remarks, names no month.
    let titles = table.other_titles().filter(|(_, title)| {
        !title.to_lowercase().starts_with(DEFAULT) && title.contains(|c: char| c.is_ascii_digit())
    });
    let months = titles.map(|(place, title)| {
        let month =
            month(title).ok_or_else(|| format!("expected a month like 2005-04, got {title:?}"))?;
        Ok((place, month))
    });
    let mut months: Vec<Month> = months.collect::<Result<_, String>>()?;
    months.sort_by_key(|(_, month)| *month);
    if months.is_empty() {
        return Err("expected borrower,limit,YYYY-MM,...,default_YYYY-MM".to_owned());
    }
    match months.windows(2).find(|pair| pair[0].1 == pair[1].1) {
        Some(pair) => Err(format!(
            "expected each month once, {} is there twice",
            pair[0].1
        )),
        None => Ok(months),
    }
}

struct Account {
    borrower: String,
    states: Vec<i64>,
}

fn account(row: &Row<'_>, months: &[Month]) -> Result<Account, String> {
    let borrower = row.required(BORROWER)?;
    let states = months.iter().map(|(place, month)| {
        let state = row.text_at(*place)?.unwrap_or_default();
        let whole = state.strip_suffix(".0").unwrap_or(&state);
        let number = whole.parse().ok().filter(|state| (-2..=8).contains(state));
        let column = &month.to_string()[.."2005-04".len()];
        number.ok_or_else(|| format!("{column}: expected a state from -2 to 8, got {state:?}"))
    });
    Ok(Account {
        states: states.collect::<Result<_, String>>()?,
        borrower,
    })
}

fn play(
    account: &Account,
    months: &[Month],
    lenders: &[String],
    dice: &mut Dice,
    events: &mut Vec<PlayedEvent>,
) {
    let all = lenders.len() as u64;
    let first = dice.below(all);
    let count = dice.weighted(&LENDERS).min(all);
    let mut flagged = vec![false; lenders.len()];
    for ((_, month), state) in months.iter().zip(&account.states) {
        for place in 0..count {
            let lender = usize::try_from((first + place) % all).unwrap_or(0);
            let moment = Span::from_secs(
                u32::try_from(place * 7 * 86_400 + dice.below(86_400)).unwrap_or(0),
            );
            let time = month.plus(moment);
            let sees_it = *state > i64::try_from(place).unwrap_or(0);
            let (op, flag) = match (sees_it, flagged[lender]) {
                (true, _) => (Op::Add, Some(FlagContent::overdue(state.unsigned_abs()))),
                (false, true) if *state <= 0 => (Op::Repay, None),
                (false, _) => continue,
            };
            flagged[lender] = op == Op::Add;
            events.push(PlayedEvent {
                time,
                issuer: lenders[lender].clone(),
                op,
                subject: format!("account-{}", account.borrower),
                flag,
            });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEADER: &str = "borrower,limit,2005-04,2005-05,default_2005-06";

    fn lenders() -> Vec<String> {
        vec!["a".into(), "b".into()]
    }

    fn read(table: &str) -> Result<Vec<PlayedEvent>, FileErrors> {
        events("t.csv", table.as_bytes().to_vec(), &lenders(), 1)
    }

    #[test]
    fn months_overdue_are_flags_and_payment_is_a_cure() {
        let events = read(&format!("{HEADER}\n1,20000,4,-1,1\n2,1,0,0,0\n")).expect("good");
        let first: Vec<(Op, bool)> = events.iter().map(|e| (e.op, e.flag.is_some())).collect();
        assert!(
            first.contains(&(Op::Add, true)) && first.contains(&(Op::Repay, false)),
            "{first:?}"
        );
        assert!(events.iter().all(|event| event.subject == "account-1"));
    }

    #[test]
    fn the_order_and_the_writing_of_months_change_nothing() {
        let expected = read(&format!("{HEADER}\n1,20000,4,-1,1\n")).expect("good");
        for table in [
            "\u{feff}borrower,limit,2005-05,2005-04,default_2005-06\r\n1,20000,-1,4,1\r\n",
            "账户;额度;2005年4月;2005年5月\n1;20,000;4;-1\n",
            "Borrower,200504,2005/5,Limit,Remarks,DEFAULT_2005-06\n1,4.0,\u{2212}1,20000,,\n",
            "borrower,2005-04-01T00:00:00.000,2005-05-01\n1,4,-1\n",
        ] {
            assert_eq!(read(table).expect(table), expected, "{table}");
        }
    }

    #[test]
    fn mistakes_are_told_with_their_line() {
        for (table, expected) in [
            ("", "t.csv:1: expected a header with borrower"),
            (
                "borrower,limit\n",
                "t.csv:1: expected borrower,limit,YYYY-MM",
            ),
            (
                "borrower,limit,x1,default_1\n",
                "t.csv:1: expected a month like 2005-04, got \"x1\"",
            ),
            ("borrower,2005-04-02\n", "t.csv:1: expected a month"),
            (
                "borrower,2005-04,2005/4\n",
                "t.csv:1: expected each month once",
            ),
            (
                &format!("{HEADER}\n1,2,0\n"),
                "t.csv:2: expected 5 fields as in the header, got 3",
            ),
            (
                &format!("{HEADER}\n1,2,0,0,0\n1,2,9,0,0\n"),
                "t.csv:3: 2005-04: expected a state from -2 to 8, got \"9\"",
            ),
        ] {
            let error = read(table).expect_err(table).to_string();
            assert!(error.starts_with(expected), "{error}");
        }
    }
}
