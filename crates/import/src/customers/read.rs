//! What the rows of a customer list mean.

use interlock_record::{Country, has_id_number};
use interlock_tables::{Cause, Detail, cause, digit_count, has_foreign_number};

use crate::Kind;
use crate::map::Field;
use crate::read::{Fields, IdentifierUse, ItemId, Items, Reader, RowId, Text, Unusable, Usable};

/// Far more than the node accepts. It bounds the work on a reference that many rows share.
const MAX_IDENTIFIERS: usize = 64;

pub(super) struct CustomerReader(pub Country);

impl Reader for CustomerReader {
    type Data = ();
    const KIND: Kind = Kind::Customers;

    fn key(&self, row: &Fields<'_>) -> Option<String> {
        row.value(Field::Reference).ok().flatten()
    }

    fn read(&mut self, _: RowId, row: &mut Fields<'_>) -> Result<Usable<()>, Unusable> {
        let key = row
            .value(Field::Reference)?
            .ok_or_else(|| cause!(NoValue).under("reference"))?;

        let refuse = |why: Cause| refusal(&key, why, self.0);
        let (identifiers, warnings) = row.identifiers(IdentifierUse::Record).map_err(refuse)?;
        if identifiers.is_empty() {
            return Err(refuse(cause!(NoIdentifier)).into());
        }

        let note = row
            .value(Field::Group)
            .map_err(refuse)?
            .unwrap_or_default()
            .to_lowercase();
        Ok(Usable {
            text: Text {
                key,
                note,
                identifiers,
                ..Text::default()
            },
            data: (),
            warnings,
        })
    }
}

/// Why a customer's rows cannot be merged.
#[derive(Debug)]
pub(super) enum Mismatch {
    Groups,
    TooManyIdentifiers,
}

/// One customer from all of their rows, or what is wrong with these rows.
pub(super) fn merge(items: &Items<()>, rows: &[ItemId]) -> Result<Text, Mismatch> {
    let mut customer = items.text(rows[0]);
    for Text {
        note, identifiers, ..
    } in rows[1..].iter().map(|id| items.text(*id))
    {
        if note != customer.note {
            return Err(Mismatch::Groups);
        }
        for identifier in identifiers {
            if !customer.identifiers.contains(&identifier) {
                customer.identifiers.push(identifier);
            }
        }
        if customer.identifiers.len() > MAX_IDENTIFIERS {
            return Err(Mismatch::TooManyIdentifiers);
        }
    }
    Ok(customer)
}

/// A cause with the customer's reference, unless that may be an identifier.
pub(super) fn refusal(reference: &str, why: Cause, country: Country) -> Cause {
    const PHONE_DIGITS: usize = 11;
    /// The usual length of an older Kenyan identity number.
    const BARE_DIGITS: usize = 7;
    let digits = digit_count(reference);
    if has_id_number(reference)
        || has_foreign_number(reference)
        || (country != Country::CHINA && digits >= BARE_DIGITS && digits == reference.len())
        || digits >= PHONE_DIGITS
        || reference.len() > interlock_record::MAX_CASE_REF_BYTES
    {
        return why;
    }
    why.with(Detail::Customer(reference.into()))
}
