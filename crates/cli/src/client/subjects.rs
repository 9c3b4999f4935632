//! Borrowers on the command line: by raw identifier, which only this member's own node sees, or by
//! tag.

use std::path::Path;

use clap::Args;
use interlock_client::{MAX_SUBJECTS, identifier};
use interlock_engine::text::FileError;
use interlock_record::{IdType, NEWEST_RULES, SubjectTag, normalise};
use interlock_sim::events::FLAG_COLUMNS;
use interlock_tables::{Column, List, RoundedNumbers, plain_number, read_list};
use interlock_wire::v1::{self, subject::By};

use super::columns::identifier_column;
use crate::exit::Failure;
use crate::file::read_bytes;

/// Where a value is this, the values are read from stdin, one a line.
const STDIN: &str = "-";

/// Which borrowers it is about.
#[derive(Debug, Clone, Args)]
pub(crate) struct SubjectArgs {
    /// A resident identity number (18 digits, or the old 15); - reads stdin, either one number per
    /// line or a table (CSV or XLSX), which keeps them out of the shell history and the process
    /// list.
    #[arg(long, value_name = "NUMBER", allow_hyphen_values = true, help_heading = "Subject")]
    id_number: Vec<String>,
    /// A telephone number, default region CN; - reads stdin.
    #[arg(long, value_name = "NUMBER", allow_hyphen_values = true, help_heading = "Subject")]
    phone: Vec<String>,
    /// A bank card number; - reads stdin.
    #[arg(long, value_name = "NUMBER", allow_hyphen_values = true, help_heading = "Subject")]
    bank_card: Vec<String>,
    /// A device identifier; - reads stdin.
    #[arg(long, value_name = "ID", allow_hyphen_values = true, help_heading = "Subject")]
    device: Vec<String>,
    /// A passport's issuing country and number, such as "USA 910239248"; - reads stdin. Passports
    /// and both kinds of permit require a charter with rules = 2.
    #[arg(
        long,
        value_name = "COUNTRY NUMBER",
        allow_hyphen_values = true,
        help_heading = "Subject"
    )]
    passport: Vec<String>,
    /// A mainland travel permit of a Hong Kong, Macao or Taiwan resident; - reads stdin.
    #[arg(long, value_name = "NUMBER", allow_hyphen_values = true, help_heading = "Subject")]
    travel_permit: Vec<String>,
    /// A foreigner's permanent residence card; - reads stdin.
    #[arg(long, value_name = "NUMBER", allow_hyphen_values = true, help_heading = "Subject")]
    residence_permit: Vec<String>,
    /// A subject's tag, 64 hexadecimal digits.
    #[arg(long, value_name = "HEX", help_heading = "Subject")]
    tag: Vec<SubjectTag>,
}

/// A borrower, and how to name it to whoever asked without repeating an identifier.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Named {
    /// As the protocol has it.
    pub subject: v1::Subject,
    /// What kind of identifier it is, unless it is a tag.
    pub id_type: Option<IdType>,
    /// Which of the arguments it is: "phone 2".
    pub label: String,
}

impl SubjectArgs {
    /// The subjects, which may be none.
    ///
    /// # Errors
    /// [`Failure`] when there are too many, or when stdin does not give them.
    pub(crate) fn any(&self) -> anyhow::Result<Vec<Named>> {
        self.read(&[])
    }

    /// The subjects of flags, at least one. A table that says what its flags are would be half read, and is refused.
    ///
    /// # Errors
    /// [`Failure`] as for [`Self::some`].
    pub(crate) fn flagged(&self) -> anyhow::Result<Vec<Named>> {
        const CASE: Column = Column {
            name: "case_ref",
            titles: &["case", "案件编号", "案件号", "案号"],
            is_required: false,
        };
        let unused: Vec<Column> = FLAG_COLUMNS.into_iter().chain([CASE]).collect();
        some(self.read(&unused)?)
    }

    fn read(&self, unused: &[Column]) -> anyhow::Result<Vec<Named>> {
        let mut named = Vec::new();
        let mut stdin_read = false;
        for (name, id_type, values) in [
            ("id-number", IdType::IdNumber, &self.id_number),
            ("phone", IdType::Phone, &self.phone),
            ("bank-card", IdType::BankCard, &self.bank_card),
            ("device", IdType::Device, &self.device),
            ("passport", IdType::Passport, &self.passport),
            ("travel-permit", IdType::TravelPermit, &self.travel_permit),
            ("residence-permit", IdType::ResidencePermit, &self.residence_permit),
        ] {
            let values = expand(id_type, values, unused, &mut stdin_read)?;
            named.extend((1u32..).zip(values).map(|(number, value)| Named {
                subject: identifier(id_type, value),
                id_type: Some(id_type),
                label: format!("{name} {number}"),
            }));
        }
        named.extend((1u32..).zip(&self.tag).map(|(number, tag)| Named {
            subject: v1::Subject { by: Some(By::Tag(tag.as_bytes().to_vec())) },
            id_type: None,
            label: format!("tag {number}"),
        }));
        if named.len() > MAX_SUBJECTS {
            let message = format!("expected at most {MAX_SUBJECTS} subjects, got {}", named.len());
            return Err(Failure::usage(message).into());
        }
        Ok(named)
    }

    /// The subjects, at least one.
    ///
    /// # Errors
    /// [`Failure`] also when there is none.
    pub(crate) fn some(&self) -> anyhow::Result<Vec<Named>> {
        some(self.any()?)
    }

    /// The identifiers of one person, which may be none.
    ///
    /// # Errors
    /// [`Failure`] also for a list in stdin or two different ID numbers: those are several people.
    pub(super) fn of_one_person(&self) -> anyhow::Result<Vec<Named>> {
        let named = self.any()?;
        let options = [
            &self.id_number,
            &self.phone,
            &self.bank_card,
            &self.device,
            &self.passport,
            &self.travel_permit,
            &self.residence_permit,
        ];
        let arguments = options.into_iter().map(Vec::len).sum::<usize>() + self.tag.len();
        let number = |raw| normalise(IdType::IdNumber, raw, NEWEST_RULES).ok();
        if named.len() > arguments
            || self.id_number.windows(2).any(|pair| number(&pair[0]) != number(&pair[1]))
        {
            return Err(Failure::usage("expected one subject, got several").into());
        }
        Ok(named)
    }

    /// The one subject.
    ///
    /// # Errors
    /// [`Failure`] also when there is none or more than one.
    pub(crate) fn one(&self) -> anyhow::Result<Named> {
        let mut named = self.some()?;
        match named.pop() {
            Some(one) if named.is_empty() => Ok(one),
            _ => Err(Failure::usage("expected one subject, got several").into()),
        }
    }
}

fn some(named: Vec<Named>) -> anyhow::Result<Vec<Named>> {
    if named.is_empty() {
        return Err(Failure::usage(EXPECTED).into());
    }
    Ok(named)
}

pub(super) const EXPECTED: &str = "expected a subject: --id-number, --phone, --bank-card, --device, --passport, --travel-permit, --residence-permit or --tag";

/// The values, with those of stdin in place of `-`.
fn expand(
    id_type: IdType,
    values: &[String],
    unused: &[Column],
    stdin_read: &mut bool,
) -> anyhow::Result<Vec<String>> {
    let mut expanded = Vec::new();
    for value in values {
        if value != STDIN {
            expanded.push(value.clone());
            continue;
        }
        if std::mem::replace(stdin_read, true) {
            return Err(Failure::usage("expected - once: stdin can be read only once").into());
        }
        let list =
            read_list("stdin", read_bytes(Path::new(STDIN))?, identifier_column(id_type), unused)?;
        if list.is_empty() {
            let message = format!("expected a {id_type} in stdin, got none");
            return Err(Failure::usage(message).into());
        }
        if id_type == IdType::IdNumber {
            refuse_rounded(&list)?;
        }
        let is_number = id_type != IdType::Device;
        let plain = |value| if is_number { plain_number(value) } else { value };
        expanded.extend(list.into_iter().map(|(_, value)| plain(value)));
    }
    Ok(expanded)
}

/// # Errors
/// When a spreadsheet has rounded identity numbers.
fn refuse_rounded(list: &List) -> Result<(), FileError> {
    let mut numbers = RoundedNumbers::default();
    for (line, number) in list {
        numbers.count(*line, number);
    }
    match numbers.found() {
        Some((line, message)) => {
            let line = u32::try_from(line).unwrap_or(u32::MAX);
            Err(FileError { file: "stdin".to_owned(), line, message })
        }
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Line {
        #[command(flatten)]
        subjects: SubjectArgs,
    }

    fn parsed(words: &[&str]) -> SubjectArgs {
        Line::try_parse_from([&["x"], words].concat()).expect("the words parse").subjects
    }

    #[test]
    fn subjects_are_labelled_without_their_identifier() {
        let tag = "ab".repeat(32);
        let args =
            parsed(&["--phone", "13800138000", "--device", "d1", "--device", "d2", "--tag", &tag]);
        let labels: Vec<String> =
            args.any().expect("four subjects").into_iter().map(|named| named.label).collect();
        assert_eq!(labels, ["phone 1", "device 1", "device 2", "tag 1"]);
        assert!(args.one().is_err());
    }

    #[test]
    fn none_is_an_error_where_one_is_needed() {
        let args = parsed(&[]);
        assert!(args.any().expect("none is fine").is_empty());
        assert!(args.some().is_err());
    }
}
