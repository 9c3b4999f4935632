//! The identifiers of a row's borrower.

use std::sync::LazyLock;

use interlock_record::{
    Country, IdType, NEWEST_RULES, Placeholders, has_card_check_digit, may_be_foreign_mobile,
    normalise, normalise_in,
};
use interlock_tables::{
    Cause, IdentifierCell, Row, cause, clean, ends_in_zeros, is_rounded_id, plain_number,
};

use crate::read::items::{Identifier, preference};

static PLACEHOLDERS: LazyLock<Placeholders> = LazyLock::new(Placeholders::default);

/// What a row's identifiers are needed for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum IdentifierUse {
    /// To record something that may restrict the person.
    Record,
    /// To report a loan that is not in arrears. Refusing the row could leave a flag in force.
    Relief,
}

/// A row's identifiers in the order of their columns' types, and a warning for each cell that is left out.
///
/// If the preferred identifier is a valid document, or for a relief any valid identifier, the others are optional.
/// Otherwise nothing is left out, so that a mistyped document does not move the report to a phone.
///
/// # Errors
/// When a cell that is not optional is masked or damaged, or a foreign phone would be recorded as a local one.
pub(crate) fn identifiers(
    row: &Row<'_>,
    usage: IdentifierUse,
) -> Result<(Vec<Identifier>, Vec<Cause>), Cause> {
    let cells: Vec<IdentifierCell> = row.identifier_cells().collect();
    let is_valid = |cell: &IdentifierCell| {
        cell.value
            .as_ref()
            .is_ok_and(|value| is_valid(cell.id_type, value))
    };

    let may_choose = usage == IdentifierUse::Relief && cells.len() > 1;
    let preferred = cells.iter().min_by_key(|cell| {
        (
            preference(cell.id_type),
            may_choose && !cell.id_type.is_document() && !is_valid(cell),
        )
    });
    let are_others_optional = cells.len() > 1
        && preferred.is_some_and(|it| (may_choose || it.id_type.is_document()) && is_valid(it));

    let mut identifiers = Vec::new();
    let mut warnings = Vec::new();
    if let Some(IdentifierCell {
        id_type: IdType::Phone,
        value: Ok(_),
        place,
    }) = preferred
    {
        let written = clean(row.cell(*place));
        warnings.extend(check_country(row, &plain_number(written.into_owned()))?);
    }

    for cell in cells {
        if are_others_optional && !is_valid(&cell) {
            warnings.push(cause!(LeftOut).under(row.titles()[cell.place].as_str()));
            continue;
        }
        if cell.id_type == IdType::IdNumber && may_be_misplaced(row, cell.place) {
            warnings.push(cause!(MisplacedNumber).under("ID_NUMBER"));
        }
        let identifier = (cell.id_type, cell.value?);
        if !identifiers.contains(&identifier) {
            identifiers.push(identifier);
        }
    }
    Ok((identifiers, warnings))
}

/// In a file with rounded identity numbers, a valid one that ends in zeros may be a stranger's.
/// That refuses the row, but is only a warning for a relief.
pub(crate) fn check_rounding(row: &Row<'_>, usage: IdentifierUse) -> Result<Option<Cause>, Cause> {
    let cell = row
        .identifier_cells()
        .find(|it| it.id_type == IdType::IdNumber);
    let number = clean(cell.map_or_default(|it| row.cell(it.place)));
    if !ends_in_zeros(&number) {
        return Ok(None);
    }
    let cause = cause!(ProbablyRounded).under("id_number");
    if usage == IdentifierUse::Relief && !is_rounded_id(&number, row.country) {
        Ok(Some(cause))
    } else {
        Err(cause)
    }
}

/// Many foreign mobile numbers are also valid in the node's country, where they are somebody else's. Such a phone is refused
/// beside an identity number of its other country. Otherwise it gets a warning if it is read as a Chinese landline.
fn check_country(row: &Row<'_>, phone: &str) -> Result<Option<Cause>, Cause> {
    let read_in = |country| normalise_in(country, IdType::Phone, phone, NEWEST_RULES);
    let Ok(read) = read_in(row.country) else {
        return Ok(None);
    };

    let is_other = |it: &Country| it.has_mobile(phone) && read_in(*it).is_ok_and(|it| it != read);
    for country in Country::with_schemes().filter(is_other) {
        let is_id_number = |cell: &str| {
            let text = plain_number(clean(cell).into_owned());
            // Loan numbers pass a check digit now and then, but are not punctuated like these.
            let is_evidence = match country {
                // No province has the code 20, with which numbers made from a date begin.
                // Chinese bank cards begin with 62, as one province does.
                Country::INDONESIA => {
                    !(text.starts_with("20")
                        || (text.starts_with("62") && has_card_check_digit(&text)))
                }
                Country::INDIA => text.contains(' '),
                Country::BRAZIL => text.contains('.') && text.contains('-'),
                _ => false,
            };
            is_evidence && normalise_in(country, IdType::IdNumber, &text, NEWEST_RULES).is_ok()
        };

        if row.spare_cells().any(is_id_number) {
            return Err(cause!(ForeignRow, home = row.country, country).under("PHONE"));
        }
    }

    let may_be_foreign = row.country == Country::CHINA && may_be_foreign_mobile(phone);
    Ok(may_be_foreign.then(|| cause!(ForeignPhone).under("PHONE")))
}

/// Whether an identity number that only its length validates looks like another column's value.
fn may_be_misplaced(row: &Row<'_>, place: usize) -> bool {
    /// Few living people have shorter numbers.
    const MIN_USUAL_DIGITS: usize = 7;
    if row.country.has_distinctive_numbers() || !row.country.has_scheme() {
        return false;
    }
    let written = clean(row.cell(place));
    let number = plain_number(written.to_string());
    written.contains(',')
        || written.ends_with(".00")
        || number.len() < MIN_USUAL_DIGITS
        || row.country.has_mobile(&number)
}

fn is_valid(id_type: IdType, value: &str) -> bool {
    normalise(id_type, value, NEWEST_RULES).is_ok_and(|it| !PLACEHOLDERS.contains(&it))
}
