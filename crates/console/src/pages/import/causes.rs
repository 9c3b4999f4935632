//! Rewords why a file or a row is not accepted.
//!
//! The libraries and the node give English sentences, which name options of the command line. The
//! common ones are recognised here by a phrase; any other is shown as it is, with identifiers masked.

use interlock_i18n::{Message, msg};
use interlock_import::{Error, Kind};
use interlock_tables::mask_identifiers;

use super::check::shown;
use super::field;

/// Variants of `import_cause`, each with the phrases that mean it. The first match counts.
const PHRASES: &[(&str, &[&str])] = &[
    // These are shown in other ways.
    ("", &["nobody is removed", "row is refused", "rows are refused"]),
    ("", &["row is hidden or", "rows are hidden or"]),
    ("MOVES_LOAN", &["moves to another person only"]),
    ("NEW_CAPTION", &["is not in the map, so it has no effect"]),
    ("NO_ZONE", &["the map has no time_zone"]),
    ("NEGATIVE_DAYS", &["no count of days is above zero"]),
    ("BY_POSITION", &["is matched by its position"]),
    ("CAPTION_UNIT", &["but the amounts are sent as written"]),
    ("UNREADABLE_CHECK", &["so the row cannot be checked"]),
    ("NEGATIVE_DEBTS", &["writes debts as negative amounts"]),
    ("UNIDENTIFIED", &["nothing in this row identifies"]),
    ("REFUSED_CODE", &["the map refuses this value"]),
    ("NOT_A_CODE", &["cannot be a code"]),
    ("NO_CAPTION_DATE", &["but there is none to check"]),
    ("DETAILS_DIFFER", &["the stored report with this date has others"]),
    ("BAD_BUYER", &["the buyer is not accepted"]),
    ("BAD_APPLICATION", &["not one usable application number"]),
    ("UNREAD_GRANT", &["this loan date is unclear"]),
    ("OTHER_UNIT", &["amounts in such a unit"]),
    ("PAST_LIST", &["this looks like a past list"]),
    ("BELOW_MINIMUM", &["below this node's min_overdue_amount"]),
    ("SOLD_TO_MEMBER", &["the buyer is a member, so"]),
    ("FLAG_CONTINUES", &["the flag stays in force"]),
    ("HISTORY_WAITS", &["a history flag must wait"]),
    ("NOT_PAST", &["a back-fill does not change"]),
    ("PAST_MISMATCH", &["other reports name another borrower"]),
    ("HISTORY_ADDED", &["added to the loan's history"]),
    ("VOIDED", &["the loan was reported in error, or for"]),
    ("DOCUMENT_KEPT", &["that this correction omits stays flagged"]),
    ("DOCUMENT_REMOVED", &["this correction omits a document, so"]),
    ("DOCUMENT_WAITS", &["a new document is not flagged"]),
    ("SEVERAL_IDS", &["several ID numbers are"]),
    ("WRONG_DOCUMENT_FLAGGED", &["your flags still count under"]),
    ("APPROVAL_DROPPED", &["for approval is dropped"]),
    ("ACTION_EASES", &["now eases FREEZE"]),
    ("ACTION_YIELDS", &["gives way to FREEZE"]),
    ("DETAILS_IGNORED", &["too old for amounts and buyers"]),
    ("LEFT_OUT", &["this cell is left out"]),
    ("OTHER_ROLE", &["is not about the borrower"]),
    ("NOT_A_PERSON", &["the borrower is not a person"]),
    ("NOT_ZERO", &["this is not zero, although"]),
    ("DOUBTFUL_UNIT", &["may not be in yuan"]),
    ("CHARGES_ADDED", &["penalties from other columns are added"]),
    ("LIKE_ARREARS", &["this column may hold arrears"]),
    ("LOAN_AGE", &["read as the age of the loan"]),
    ("OTHER_MONTH", &["more than a month away"]),
    ("WHOSE_RELATIONSHIP", &["may describe the whole row"]),
    ("UNSOLD_BUYER", &["has a buyer, but is not reported as sold"]),
    ("PARTIAL_AMOUNT", &["may not be all that is overdue"]),
    ("IN_COLLECTION", &["is in collection, although"]),
    ("ONE_INSTALMENT", &["may be about one instalment"]),
    ("AFTER_SALE", &["the debt may count twice"]),
    ("HISTORY_INCOMPLETE", &["do not count under all of its documents"]),
    ("DISPUTE_MOOT", &["nothing that the dispute covers counts"]),
    ("FLAG_WAITS", &["the renewed or milder flag waits"]),
    ("BORROWER_ASSUMED", &["the loan keeps its borrower"]),
    ("UNCONFIRMED_BORROWER", &["earlier reports name another borrower"]),
    ("UNCONFIRMED_BUY_BACK", &["if you have bought it back, mark"]),
    ("CORRECTION_MATCHED", &["corrects the only report of that date"]),
    ("NOTHING_CORRECTED", &["and is stored as a new one"]),
    ("NO_LOAN_TO_CORRECT", &["and is stored as the loan's first"]),
    ("NOT_A_REPAYMENT", &["a trustee reports only repayments"]),
    ("LOAN_ERASED", &["the loan was erased at the counter"]),
    ("REPAYMENT_UNMATCHED", &["has none with this loan number"]),
    ("BEFORE_RESTORE", &["from before this node lost data"]),
    ("RECALL_INCOMPLETE", &["so the recall may miss loan flags"]),
    ("REPAYMENT_LEFT", &["a loan stays cleared by"]),
    ("RETURNED_FLAGS_LEFT", &["that peers returned after a loss of data"]),
    ("FLAG_LEFT", &["a loan stays flagged as of"]),
    ("BAD_ROLE", &["expected a role such as"]),
    ("BAD_MARK", &["expected yes or no"]),
    ("NOT_CHECKED", &["so it was not checked"]),
    ("FILLER", &["every row has the same amount"]),
    ("DOCUMENT_TYPE", &["this document type is not supported"]),
    ("BROKEN_TEXT", &["a character is cut off"]),
    ("LIST_DATE", &["is not the date given for this import"]),
    ("CAPTION_DATE", &["differs from the date given for this import"]),
    ("DOUBTED", &["the map reads this column as the borrower's"]),
    ("SIMILAR_SHEET", &["the same list for another date"]),
    ("TOO_MANY_HEADINGS", &["different headings and notes"]),
    ("TOO_MANY_ROWS", &[" rows: split the file"]),
    ("TOO_LARGE", &[": split the file", "as CSV, or split it"]),
    ("OTHER_FORMAT", &["expected CSV, XLSX or XLS", "got a zip archive"]),
    ("PASSWORD", &["it has a password"]),
    ("DAMAGED", &["cannot read th", "is damaged, incomplete"]),
    ("ENCODING", &["save the file again as UTF-8"]),
    ("NO_ROWS", &["below the header, got none", "no visible sheet"]),
    ("WHICH_SHEET", &["expected one sheet with", "expected a sheet "]),
    ("DUPLICATE_COLUMN", &["expected one column"]),
    ("NO_HEADER", &["expected a header with", "expected a column"]),
    ("MISSPELT", &["did you mean"]),
    ("ROUNDED", &["a spreadsheet has rounded"]),
    ("MASKED", &["this value is masked"]),
    ("HASHED", &["this value is hashed"]),
    ("FORMULA", &["this formula has never", "a spreadsheet shows an error"]),
    ("CHECK_DIGIT", &["the check digit does not"]),
    ("FOREIGN_PHONE", &["but the row seems to be from", "read as a landline in China"]),
    ("MISPLACED_NUMBER", &["like an amount or a mobile number"]),
    ("PHONE_FORM", &["ambiguous without +", "follows the calling code"]),
    ("LENGTH", &["got a length of"]),
    ("CHARACTER", &["is something else"]),
    ("BIRTH_DATE", &["the birth date in it"]),
    ("IMPOSSIBLE", &["no such number can exist"]),
    ("COUNTRY", &["which country issued it"]),
    ("PLACEHOLDER", &["this is a placeholder"]),
    ("HAS_IDENTIFIER", &["expected no identifier", "got an identifier"]),
    ("NO_IDENTIFIER", &["expected an identity number"]),
    ("NO_NUMBER", &["expected the number of the loan"]),
    ("EMPTY", &["expected a value, got an empty"]),
    ("NO_DAYS", &["expected the days overdue"]),
    ("BAD_DAYS", &["a whole number of days"]),
    ("NO_DATE", &["expected the day of the loan", "expected the loan date"]),
    ("BAD_DATE", &["expected a time like", "expected the year first", "is no day or time"]),
    ("OTHER_DATE", &["more than a day away"]),
    ("BAD_STATUS", &["under [status]"]),
    ("BAD_KIND", &["expected APPLIED or GRANTED"]),
    ("BAD_MEASURE", &["expected a measure such as", "required for an overdue"]),
    ("DISAGREE", &["keep one row per loan"]),
    ("IN_DOUBT", &["may be about the same loan", "another row of this customer"]),
    ("GROUPS", &["give different groups"]),
    ("FIELDS", &["fields as in the header"]),
    ("QUOTE", &["a quotation mark"]),
    ("OTHER_SHEET", &["may hold rows of the table"]),
    ("REPEATED", &["it repeats an earlier row"]),
    ("NOT_A_LOAN", &["it is not a loan"]),
    ("HIDDEN", &["hidden or filtered out"]),
    ("UNREAD_SHEET", &["on a sheet that is not read"]),
    ("TOO_OLD", &["too old to count", "as_of is too long ago"]),
    ("NO_MATCH", &["but matches no"]),
    ("FLAGGED_ELSEWHERE", &["is flagged for another borrower"]),
    ("BORROWER_CHANGED", &["reported for another borrower before"]),
    ("OTHER_BORROWER", &["also stands under another borrower"]),
    ("STAYS_ENDED", &["and stays ended"]),
    ("CONFLICT", &["with the same as_of is stored"]),
    ("SUPERSEDED", &["a later report is stored"]),
    ("UPHELD", &["was upheld at"]),
    ("FLAG_ENDED", &["not flagged again"]),
    ("REPAID_LATER", &["was reported as repaid at"]),
    ("NO_WEIGHT", &["no weight", "applied no measure", "applied none"]),
    ("SIMULATED", &["is simulated", "in simulated mode"]),
    ("ONLY_REFUSED", &["only the refused rows"]),
    ("DOCUMENTS_REPLACED", &["no earlier identity document is kept"]),
    ("ACTION_KEPT", &["stays with this customer"]),
    ("ACTION_LEFT", &["no longer applies to this customer"]),
    ("RELIEF", &["withdrawals and cures do not wait"]),
    ("OLD_NODE", &["too old to preview"]),
];
/// Whole causes of rows that are not data.
const NOT_DATA: [&str; 4] = ["above the header", "a total", "a note", "a heading"];
/// It may be followed by a warning about the same row.
const WAITING: &str = "waiting for room in the quota or the daily limit";
/// Causes that begin with the title of a column in the file.
const OF_TITLES: &[&str] = &[
    "DOUBTFUL_UNIT",
    "CHARGES_ADDED",
    "LIKE_ARREARS",
    "LOAN_AGE",
    "PARTIAL_AMOUNT",
    "IN_COLLECTION",
    "ONE_INSTALMENT",
    "UNSOLD_BUYER",
    "DOUBTED",
    "ROUNDED",
    "MASKED",
    "HASHED",
    "FORMULA",
    "BROKEN_TEXT",
    "LEFT_OUT",
    "FILLER",
    "NOT_ZERO",
];
/// Causes that begin with a title and the quoted value of its cell.
const OF_CELLS: &[&str] = &[
    "REFUSED_CODE",
    "NOT_A_CODE",
    "UNREADABLE_CHECK",
    "OTHER_MONTH",
    "WHOSE_RELATIONSHIP",
    "OTHER_ROLE",
    "NOT_A_PERSON",
    "BAD_ROLE",
    "BAD_MARK",
    "NOT_CHECKED",
    "DOCUMENT_TYPE",
    "OTHER_DATE",
];

/// A cause without what is particular to one row, so that rows can be grouped by it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Cause {
    Known(&'static str, Place),
    /// The titles of two cells that disagree.
    Contradiction(String, String),
    Waiting(Option<Box<Self>>),
    Other(String),
}

/// The column that a cause is about.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Place {
    Row,
    Field(&'static str),
    Title(String),
}

/// Why a whole file is not accepted.
pub(super) fn of_file(error: &Error) -> Vec<Message> {
    let Error::File(errors) = error else {
        return vec![msg!(ui_import_problem, problem = "FAILED")];
    };
    errors.listed.iter().map(|it| Cause::of(&it.message).message()).collect()
}

impl Cause {
    pub(super) fn of(text: &str) -> Self {
        if let Some(rest) = text.strip_prefix(WAITING) {
            return Self::Waiting(rest.strip_prefix("; ").map(|it| Box::new(Self::of(it))));
        }
        if NOT_DATA.contains(&text) {
            return Self::Known("NOT_DATA", Place::Row);
        }
        if let Some((one, other)) = text.split_once("\" contradicts ") {
            return Self::Contradiction(title_of(one), title_of(other));
        }
        // The summary of an empty file also lists its gaps.
        let text = text.split_inclusive("got none").next().unwrap_or(text);
        let found = PHRASES.iter().find_map(|(code, phrases)| {
            phrases.iter().find_map(|phrase| Some((*code, text.find(phrase)?)))
        });
        match found {
            Some((code, _)) if OF_CELLS.contains(&code) => {
                // A warning for many rows names only the title.
                let named = text.split(": this is ").next().unwrap_or(text);
                Self::Known(code, Place::Title(title_of(named)))
            }
            Some(("LENGTH", at)) if text.contains(" for China") => {
                Self::Known("CHINESE_LENGTH", Place::of("LENGTH", &text[..at]))
            }
            // The date is what the person needs to see.
            Some((code @ ("LIST_DATE" | "CAPTION_DATE"), at)) => {
                Self::Known(code, Place::Title(shown(text[..at].trim())))
            }
            Some((code, at)) => Self::Known(code, Place::of(code, &text[..at])),
            None => Self::Other(mask_identifiers(text)),
        }
    }

    /// Whether a note on the whole file says something that its rows and figures do not.
    pub(super) fn is_news(&self) -> bool {
        !matches!(self, Self::Known("", _))
    }

    pub(super) const fn is_waiting(&self) -> bool {
        matches!(self, Self::Waiting(_))
    }

    pub(super) fn message(&self) -> Message {
        match self {
            Self::Known(cause, place) => {
                let value = msg!(ui_import_cause, cause);
                match place {
                    Place::Row => value,
                    Place::Field(name) => msg!(ui_import_pair, name = field(name), value),
                    Place::Title(name) => msg!(ui_import_pair, name, value),
                }
            }
            Self::Contradiction(one, other) => msg!(ui_import_contradiction, one, other),
            Self::Waiting(warning) => {
                let warning = warning.as_ref().map(|it| it.message());
                msg!(ui_import_waiting, warning)
            }
            Self::Other(text) => Message::verbatim(text),
        }
    }
}

/// The title in a text that begins like `逾期天数 "0"`, after any customer's reference.
fn title_of(text: &str) -> String {
    let before = text.split(" \"").next().unwrap_or_default();
    shown(before.rsplit(": ").next().unwrap_or_default())
}

impl Place {
    /// `before` is what precedes the phrase, such as `customer C-1: PHONE: expected 11 digits, `.
    fn of(code: &str, before: &str) -> Self {
        let Some((labels, _)) = before.rsplit_once(": ") else { return Self::Row };
        let mut columns =
            [Kind::Loans, Kind::Customers, Kind::Activity].into_iter().flat_map(Kind::columns);
        match columns.find(|it| labels.split(": ").any(|label| label.eq_ignore_ascii_case(it.name)))
        {
            Some(column) => Self::Field(column.name),
            None if OF_TITLES.contains(&code) => {
                let title = labels.split(": ").find(|it| !it.starts_with("customer "));
                title.map_or(Self::Row, |title| Self::Title(shown(title)))
            }
            None => Self::Row,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use interlock_client::{IdType, Language, Measure};
    use interlock_import::loans::{LoanList, Options};
    use interlock_import::{Map, Source};
    use interlock_record::{Country, NEWEST_RULES, normalise};

    use super::*;

    const ID: &str = "999999199001010016";

    fn code(text: &str) -> &'static str {
        match Cause::of(text) {
            Cause::Known(code, _) => code,
            Cause::Contradiction(..) => "CONTRADICTION",
            other => panic!("not recognised: {other:?}"),
        }
    }

    fn read(text: String) -> Result<LoanList, Error> {
        read_with(Source::bytes("t", text.into()), &Map::default())
    }

    fn read_with(source: Source, map: &Map) -> Result<LoanList, Error> {
        let options = Options {
            as_of: "2026-11-30T00:00:00Z".parse().expect("a time"),
            applied_measure: Some(Measure::Freeze),
            record_activity: false,
            correction: false,
            backfill: false,
            trust_as_of: false,
            rule_version: String::new(),
        };
        LoanList::read(source, map, options, &|_| ())
    }

    #[test]
    fn an_unreadable_optional_grant_date_gets_a_warning() {
        let list = read(format!("loan,id_number,days_overdue,granted_at\nL,{ID},5,01/02/2026\n"));
        let rows = list.expect("a table").input.rows;
        assert_eq!((rows.counts().applied, code(rows.remarks()[0].cause)), (1, "UNREAD_GRANT"));
    }

    #[test]
    fn an_unusable_application_is_recognised() {
        let list = read(format!("loan,id_number,days_overdue,application\nL,{ID},5,online\n"));
        let rows = list.expect("a table").input.rows;
        assert_eq!(code(rows.remarks()[0].cause), "BAD_APPLICATION");
    }

    #[test]
    fn the_readers_causes_for_rows_are_recognised() {
        for (rows, expected) in [
            (",ID,,5,", "NO_NUMBER"),
            ("L,,,5,", "NO_IDENTIFIER"),
            ("L,9999**0016,,5,", "MASKED"),
            ("L,9.99E+17,,5,", "ROUNDED"),
            ("L,#N/A,,5,", "FORMULA"),
            ("L,ID,,,", "NO_DAYS"),
            ("L,ID,,five,", "BAD_DAYS"),
            ("L,ID,odd,5,", "BAD_STATUS"),
            ("L,ID,settled,5,", "CONTRADICTION"),
            ("L,ID,overdue,0,", "CONTRADICTION"),
            ("L,ID,overdue,5,2026-01-01", "CONTRADICTION"),
            ("L,ID,,0,01/02/2026", "BAD_DATE"),
            ("L,ID,,0,2026-02-31", "BAD_DATE"),
            ("L,ID,,0,ID", "HAS_IDENTIFIER"),
            ("L,ID,rejected,,", "NOT_A_LOAN"),
            ("L,ID,,5", "FIELDS"),
            ("L,ID,,5,\nL,ID,,6,", "DISAGREE"),
            ("L,ID,,5,\nL,ID,,5,", "REPEATED"),
            ("L,ID,,5,\nL,ID,,x,", "IN_DOUBT"),
            ("L,ID,,5,\n合计,,,,", "NOT_DATA"),
        ] {
            let text = format!("loan,id_number,status,dpd,closed_at\n{}\n", rows.replace("ID", ID));
            let list = read(text).expect("a table");
            assert_eq!(code(list.input.rows.remarks()[0].cause), expected, "{rows}");
        }
    }

    #[test]
    fn causes_name_the_columns_of_the_file_in_chinese() {
        for (title, cell, expected) in [
            ("逾期金额", "8200", "“逾期天数”与“逾期金额”相互矛盾"),
            ("手机号", "空号", "手机号：不是一个有效的号码"),
            ("客户角色", "保证人", "客户角色：该行不是借款人"),
            ("客户角色", "7", "客户角色：无法识别"),
            ("客户类型", "企业", "客户类型：借款人不是自然人"),
            ("账龄", "M12", "账龄：按放款后的月数"),
            ("数据月份", "202602", "数据月份：与所填"),
            ("业务日期", "2026-02-01", "业务日期：与所填"),
            ("罚息", "18", "罚息：没有逾期"),
            ("是否转让", "部分", "是否转让：应填写"),
            ("风险分类", "B2", "风险分类：无法识别"),
            ("证件类型", "营业执照", "证件类型：不支持"),
        ] {
            let text = format!("借据号,证件号码,逾期天数,{title}\nL,{ID},0,{cell}\n");
            let list = read(text).expect("a table");
            let text =
                Cause::of(list.input.rows.remarks()[0].cause).message().text(Language::Chinese);
            assert!(text.starts_with(expected), "{text}");
        }
    }

    #[test]
    fn warnings_about_a_confirmed_map_are_in_chinese() {
        let map = "version = 2\nconfirmed = true\ncolumns = { a = 'loan', b = 'id_number', c = 'days_overdue, signed' }";
        let map = Map::parse("map.toml", map).expect("a map");
        let source =
            Source::bytes("t", b"a,b,c\nL,99000002,-5\n".to_vec()).in_country(Country::KENYA);
        let warnings = read_with(source, &map).expect("a table").input.warnings;
        let text: String =
            warnings.iter().map(|it| Cause::of(it).message().text(Language::Chinese)).collect();
        assert!(text.contains("映射未指定时区") && text.contains("逾期天数均不大于零"), "{text}");
    }

    #[test]
    fn the_readers_causes_for_files_are_recognised() {
        for (text, expected) in [
            ("%PDF-1.7", "OTHER_FORMAT"),
            ("PK\x03\x04", "DAMAGED"),
            ("loan,dpd\n", "NO_ROWS"),
            ("x,y\n1,2\n", "NO_HEADER"),
            ("loan,loan\n1,2\n", "DUPLICATE_COLUMN"),
            ("as of 2026-09-30\nloan,dpd\n1,2\n", "LIST_DATE"),
            ("loan,stauts\n1,2\n", "MISSPELT"),
        ] {
            let error = read(text.to_owned()).expect_err("no table");
            assert_eq!(code(&error.to_string()), expected, "{text}");
        }
    }

    #[test]
    fn invalid_identifiers_are_described_in_chinese_with_their_column() {
        for (value, expected) in [
            ("999999199001010017", "校验位"),
            ("99999919900101", "位数"),
            ("99999919900101a016", "无效字符"),
        ] {
            let error = normalise(IdType::IdNumber, value, NEWEST_RULES).expect_err("invalid");
            let text =
                Cause::of(&format!("customer C-1: {error}")).message().text(Language::Chinese);
            assert!(text.starts_with("身份证号：") && text.contains(expected), "{text}");
        }
    }

    /// The text of all files in a directory and below.
    fn sources(path: &Path) -> String {
        let Ok(entries) = std::fs::read_dir(path) else {
            return std::fs::read_to_string(path).unwrap_or_default();
        };
        entries.flatten().map(|it| sources(&it.path())).collect()
    }

    #[test]
    fn no_cause_is_lost_when_its_sentence_is_reworded() {
        let crates = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
        let names = ["client", "engine", "import", "node", "record", "tables", "wire"];
        let text = names.map(|name| sources(&crates.join(name).join("src"))).concat();
        for (code, phrases) in PHRASES {
            assert!(phrases.iter().any(|it| text.contains(it)), "{code}: {phrases:?}");
        }
    }

    #[test]
    fn the_nodes_remarks_on_renewals_corrections_and_restores_are_recognised() {
        let source = include_str!("../../../../node/src/services/loans/outcome.rs");
        for (caveat, expected) in [
            ("FlagWaits(_)", "FLAG_WAITS"),
            ("BorrowerAssumed", "BORROWER_ASSUMED"),
            ("UnconfirmedBorrower", "UNCONFIRMED_BORROWER"),
            ("UnconfirmedBuyBack(at)", "UNCONFIRMED_BUY_BACK"),
            ("CorrectionMatched(at)", "CORRECTION_MATCHED"),
            ("NothingCorrected(Some(at))", "NOTHING_CORRECTED"),
            ("NothingCorrected(None)", "NO_LOAN_TO_CORRECT"),
            ("NotARepayment", "NOT_A_REPAYMENT"),
            ("UnmatchedRepayment", "REPAYMENT_UNMATCHED"),
            ("BeforeRestore", "BEFORE_RESTORE"),
            ("RecallIncomplete", "RECALL_INCOMPLETE"),
            ("RepaymentLeft(at)", "REPAYMENT_LEFT"),
            ("ReturnedFlagsLeft(at)", "RETURNED_FLAGS_LEFT"),
            ("FlagLeft(at)", "FLAG_LEFT"),
        ] {
            let (_, arm) = source.split_once(&format!("::{caveat} => (")).expect(caveat);
            assert_eq!(code(arm.split("LoanCaveat::").next().expect("a sentence")), expected);
        }
    }

    #[test]
    fn every_code_has_a_wording_and_other_causes_are_masked() {
        for (cause, _) in PHRASES.iter().filter(|(code, _)| !code.is_empty()) {
            assert!(!msg!(ui_import_cause, cause).text(Language::Chinese).is_ascii(), "{cause}");
        }
        assert_eq!(Cause::of(&format!("odd {ID}")), Cause::Other("odd 999****016".to_owned()));
    }
}
