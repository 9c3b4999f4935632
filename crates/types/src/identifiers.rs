//! Which identifier of a borrower is preferred, and the search for identifiers in free text.

use interlock_record::{Country, IdType, find_identifier_in, has_card_check_digit, normalise};

/// Identifier types in the order in which all members prefer them as the subject of a statement.
pub const ID_PREFERENCE: [IdType; 7] = [
    IdType::IdNumber,
    IdType::ResidencePermit,
    IdType::TravelPermit,
    IdType::Passport,
    IdType::Phone,
    IdType::BankCard,
    IdType::Device,
];

/// The kind of identifier for which a node in `home` refuses a name or a reason. Outside China, many local numbers and
/// amounts would match the wide patterns of [`identifier_in`].
pub fn refused_identifier(home: Country, text: &str) -> Option<IdType> {
    if home == Country::CHINA {
        return identifier_in(text);
    }
    let find = |text: &str| find_identifier_in(home, text);
    find(text).or_else(|| find_in_runs(text, find))
}

/// Finds an identifier in a text and returns its kind: an identity number, a bank card or a Chinese
/// mobile number, also with blanks or dashes inside, or in full-width digits.
///
/// One in ten runs of digits that are as long as a card number has a valid check digit by chance,
/// and is taken for one.
pub fn identifier_in(text: &str) -> Option<IdType> {
    find_in_runs(text, identifier_of)
}

/// As [`identifier_in`], for a loan number or a customer reference that is to be shown. Serial numbers often
/// begin with a date, as no card or identity number does, and would otherwise match by chance.
pub fn identifier_in_reference(reference: &str) -> Option<IdType> {
    find_in_runs(reference, |run| {
        // A longer one has room for a date and an identity number.
        let is_serial = run.starts_with("20") && run.len() < 26;
        identifier_of(run).filter(|_| !is_serial)
    })
}

fn find_in_runs(text: &str, find: impl Fn(&str) -> Option<IdType>) -> Option<IdType> {
    let narrow: Vec<char> = text.chars().map(narrowed).collect();
    [Gaps::End, Gaps::Bridge]
        .into_iter()
        .flat_map(|gaps| runs(&narrow, gaps))
        .find_map(|run| find(&run))
}

/// Whether a blank or a dash between digits ends a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Gaps {
    End,
    Bridge,
}

/// The ordinary form of a full-width digit, letter or blank.
fn narrowed(c: char) -> char {
    match c {
        '\u{ff10}'..='\u{ff19}' | '\u{ff38}' | '\u{ff58}' | '\u{ff0d}' => {
            char::from_u32(u32::from(c) - 0xfee0).unwrap_or(c)
        }
        '\u{3000}' => ' ',
        _ => c,
    }
}

/// Every run of digits, with a following `X` if there is one.
fn runs(text: &[char], gaps: Gaps) -> Vec<String> {
    let mut runs = Vec::new();
    let mut run = String::new();
    for (at, c) in text.iter().enumerate() {
        let next_is_digit = text.get(at + 1).is_some_and(char::is_ascii_digit);
        if c.is_ascii_digit() {
            run.push(*c);
        } else if matches!(c, 'x' | 'X') && !run.is_empty() {
            run.push('X');
            runs.push(std::mem::take(&mut run));
        } else if !(gaps == Gaps::Bridge && matches!(c, ' ' | '-') && next_is_digit) {
            runs.push(std::mem::take(&mut run));
        }
    }
    runs.push(run);
    runs.retain(|run| !run.is_empty());
    runs
}

fn identifier_of(run: &str) -> Option<IdType> {
    let valid = |id_type, text: &str| {
        normalise(id_type, text, id_type.since_rules())
            .is_ok()
            .then_some(id_type)
    };
    let windows = |length: usize| {
        (0..=run.len().saturating_sub(length)).filter_map(move |from| run.get(from..from + length))
    };
    windows(18)
        .chain(windows(15))
        .find_map(|window| valid(IdType::IdNumber, window))
        .or_else(|| {
            let digits = run.trim_end_matches('X');
            has_card_check_digit(digits)
                .then(|| valid(IdType::BankCard, digits))
                .flatten()
        })
        .or_else(|| {
            // With or without the prefix 86; other lengths are no mobile number.
            let is_mobile = matches!(run.len(), 11 | 13) && !run.starts_with('0');
            is_mobile.then(|| valid(IdType::Phone, run)).flatten()
        })
}
