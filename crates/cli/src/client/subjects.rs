//! Borrowers on the command line: by raw identifier, which only this member's own node sees, or by
//! tag.

use anyhow::Result;
use clap::Args;
use interlock_admin::exit::Failure;
use interlock_client::{Client, MAX_SUBJECTS, identifier};
use interlock_record::{Country, IdType, NEWEST_RULES, SubjectTag, normalise};
use interlock_wire::v1::{self, subject::By};
use itertools::Itertools as _;

use super::list::{ListArgs, ListUse, Origin};

/// Where a value is this, the values are read from stdin, one a line.
const STDIN: &str = "-";

/// Which borrowers it is about.
#[derive(Debug, Clone, Args)]
pub(crate) struct SubjectArgs {
    /// An identity number of the node's country, or with its own, such as "KEN 999000001"; - reads
    /// stdin, either one number per line or a table (CSV or Excel), which keeps them out of the
    /// shell history and the process list.
    #[arg(
        long,
        value_name = "NUMBER",
        allow_hyphen_values = true,
        help_heading = "Subject"
    )]
    id_number: Vec<String>,
    /// A telephone number, by default in the node's country; - reads stdin.
    #[arg(
        long,
        value_name = "NUMBER",
        allow_hyphen_values = true,
        help_heading = "Subject"
    )]
    phone: Vec<String>,
    /// A bank card number; - reads stdin.
    #[arg(
        long,
        value_name = "NUMBER",
        allow_hyphen_values = true,
        help_heading = "Subject"
    )]
    bank_card: Vec<String>,
    /// A device identifier; - reads stdin.
    #[arg(
        long,
        value_name = "ID",
        allow_hyphen_values = true,
        help_heading = "Subject"
    )]
    device: Vec<String>,
    /// A passport's issuing country and number, such as "USA 910239248"; - reads stdin. Passports
    /// and both kinds of permit require a charter with rules = 2 or later.
    #[arg(
        long,
        value_name = "COUNTRY NUMBER",
        allow_hyphen_values = true,
        help_heading = "Subject"
    )]
    passport: Vec<String>,
    /// A mainland travel permit of a Hong Kong, Macao or Taiwan resident; - reads stdin.
    #[arg(
        long,
        value_name = "NUMBER",
        allow_hyphen_values = true,
        help_heading = "Subject"
    )]
    travel_permit: Vec<String>,
    /// A foreigner's permanent residence card; - reads stdin.
    #[arg(
        long,
        value_name = "NUMBER",
        allow_hyphen_values = true,
        help_heading = "Subject"
    )]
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
    /// Which of the arguments it is: "phone 2", or "phone on line 3" in a list with gaps.
    pub label: String,
    /// Where it is on stdin, if it comes from there.
    pub origin: Option<Origin>,
}

/// The subjects of a command.
#[derive(Debug, Default)]
pub(crate) struct Subjects {
    pub named: Vec<Named>,
    /// Whether rows on stdin were refused; they have been reported.
    pub has_refused: bool,
}

impl SubjectArgs {
    /// The subjects, which may be none.
    ///
    /// # Errors
    /// [`Failure`] when there are too many, or when stdin does not give them.
    pub(crate) fn any(&self) -> Result<Vec<Named>> {
        // Only the node validates these values, and it applies its own country.
        self.any_in(Country::default())
    }

    /// The same for a command that takes a list, which is read as in `country`.
    ///
    /// # Errors
    /// As for [`Self::any`].
    pub(crate) fn any_in(&self, country: Country) -> Result<Vec<Named>> {
        Ok(self.read(ListUse::Other, country)?.named)
    }

    /// The subjects of flags, at least one. A table that says what its flags are would be half read, and is refused.
    ///
    /// # Errors
    /// [`Failure`] as for [`Self::some`].
    pub(crate) fn flagged(&self, list: &ListArgs, country: Country) -> Result<Vec<Named>> {
        some(self.read(ListUse::Flags(list), country)?.named)
    }

    /// The subjects of a look-up, at least one.
    ///
    /// # Errors
    /// [`Failure`] as for [`Self::some`].
    pub(crate) fn looked_up(&self, list: &ListArgs, country: Country) -> Result<Subjects> {
        let mut subjects = self.read(ListUse::Lookup(list), country)?;
        subjects.named = some(subjects.named)?;
        Ok(subjects)
    }

    /// The country in which to read stdin. The node is asked only if that has identity numbers or phones.
    ///
    /// # Errors
    /// [`Failure`] when the node cannot be reached.
    pub(crate) async fn list_country(
        &self,
        node: impl Future<Output = Result<Client, Failure>>,
    ) -> Result<Country, Failure> {
        if !self
            .id_number
            .iter()
            .chain(&self.phone)
            .any(|value| value == STDIN)
        {
            return Ok(Country::default());
        }
        Ok(node.await?.country().await?)
    }

    /// Each option for raw identifiers, with its type and its values.
    fn by_type(&self) -> [(&str, IdType, &[String]); 7] {
        [
            ("id-number", IdType::IdNumber, &self.id_number),
            ("phone", IdType::Phone, &self.phone),
            ("bank-card", IdType::BankCard, &self.bank_card),
            ("device", IdType::Device, &self.device),
            ("passport", IdType::Passport, &self.passport),
            ("travel-permit", IdType::TravelPermit, &self.travel_permit),
            (
                "residence-permit",
                IdType::ResidencePermit,
                &self.residence_permit,
            ),
        ]
    }

    fn read(&self, list: ListUse<'_>, country: Country) -> Result<Subjects> {
        let mut named = Vec::new();
        let mut has_refused = false;
        let mut stdin_read = false;
        for (name, id_type, values) in self.by_type() {
            let mut number = 0_u32;
            let mut add = |value, origin: Option<Origin>, place: Option<String>| {
                number += 1;
                let label = format!("{name} {}", place.unwrap_or_else(|| number.to_string()));
                named.push(Named {
                    subject: identifier(id_type, value),
                    id_type: Some(id_type),
                    label,
                    origin,
                });
            };

            for value in values {
                if value != STDIN {
                    add(value.clone(), None, None);
                    continue;
                }

                if std::mem::replace(&mut stdin_read, true) {
                    return Err(
                        Failure::usage("expected - once: stdin can be read only once").into(),
                    );
                }
                let listed = list.read(id_type, country)?;
                has_refused = listed.has_refused;
                for (origin, value) in listed.values {
                    let place = listed.has_gaps.then(|| format!("on {origin}"));
                    add(value, Some(origin), place);
                }
            }
        }

        if !stdin_read && list.args().is_some_and(ListArgs::is_given) {
            let message = "expected - as an identifier: the options for tables apply to stdin";
            return Err(Failure::usage(message).into());
        }

        named.extend((1u32..).zip(&self.tag).map(|(number, tag)| Named {
            subject: v1::Subject {
                by: Some(By::Tag(tag.as_bytes().to_vec())),
            },
            id_type: None,
            label: format!("tag {number}"),
            origin: None,
        }));

        if named.len() > MAX_SUBJECTS {
            let message = format!(
                "expected at most {MAX_SUBJECTS} subjects, got {}",
                named.len()
            );
            return Err(Failure::usage(message).into());
        }
        Ok(Subjects { named, has_refused })
    }

    /// The subjects, at least one.
    ///
    /// # Errors
    /// [`Failure`] also when there is none.
    pub(crate) fn some(&self) -> Result<Vec<Named>> {
        some(self.any()?)
    }

    /// The identifiers of one person, which may be none.
    ///
    /// # Errors
    /// [`Failure`] also for a list in stdin or two different ID numbers: those are several people.
    pub(super) fn of_one_person(&self) -> Result<Vec<Named>> {
        let named = self.without_list()?;
        if self
            .id_number
            .windows(2)
            .any(|pair| !is_same_number(&pair[0], &pair[1]))
        {
            return Err(several());
        }
        Ok(named)
    }

    /// One identifier for each argument.
    ///
    /// # Errors
    /// [`Failure`] also for a list in stdin.
    pub(super) fn without_list(&self) -> Result<Vec<Named>> {
        let named = self.any()?;
        let counts = self.by_type().map(|(.., values)| values.len());
        let arguments = counts.iter().sum::<usize>() + self.tag.len();
        if named.len() > arguments {
            return Err(several());
        }
        Ok(named)
    }

    /// The one subject.
    ///
    /// # Errors
    /// [`Failure`] also when there is none or more than one.
    pub(crate) fn one(&self) -> Result<Named> {
        self.some()?
            .into_iter()
            .exactly_one()
            .map_err(|_| several())
    }
}

fn is_same_number(one: &str, other: &str) -> bool {
    match [one, other].map(|raw| normalise(IdType::IdNumber, raw, NEWEST_RULES)) {
        [Ok(one), Ok(other)] => one == other,
        _ => bare_number(one) == bare_number(other),
    }
}

/// An identity number without its country and punctuation, for a comparison that does not know the node's country.
fn bare_number(raw: &str) -> String {
    let id = normalise(IdType::IdNumber, raw, NEWEST_RULES);
    let number = id.as_ref().map_or(raw, |id| {
        id.reveal()
            .split_once(' ')
            .map_or(id.reveal(), |(_, rest)| rest)
    });
    number
        .replace(|c: char| !c.is_alphanumeric(), "")
        .trim_start_matches('0')
        .to_uppercase()
}

fn several() -> anyhow::Error {
    Failure::usage("expected one subject, got several").into()
}

fn some(named: Vec<Named>) -> Result<Vec<Named>> {
    if named.is_empty() {
        return Err(Failure::usage(EXPECTED).into());
    }
    Ok(named)
}

pub(super) const EXPECTED: &str = "expected a subject: --id-number, --phone, --bank-card, --device, --passport, --travel-permit, --residence-permit or --tag";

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
        Line::try_parse_from([&["x"], words].concat())
            .expect("the words parse")
            .subjects
    }

    #[test]
    fn subjects_are_labelled_without_their_identifier() {
        let tag = "ab".repeat(32);
        let args = parsed(&[
            "--phone",
            "13800138000",
            "--device",
            "d1",
            "--device",
            "d2",
            "--tag",
            &tag,
        ]);
        let labels: Vec<String> = args
            .any()
            .expect("four subjects")
            .into_iter()
            .map(|named| named.label)
            .collect();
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
