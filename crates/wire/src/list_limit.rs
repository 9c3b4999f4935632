//! Counts the list entries of a request before it is decoded. An empty entry takes two bytes on the
//! wire and hundreds in memory, so a limit on bytes is not enough. Handlers check each list's own limit.

use prost::encoding::{DecodeContext, WireType, decode_key, decode_varint, skip_field};
use tonic::Status;

use crate::Violations;

/// The most entries in all lists of an API request together, including nested ones. A valid batch has
/// up to 18,000. An import may send 66,000, and expects a verdict on each item: 1,000 customers, each with
/// a proof and 64 identifiers.
pub const MAX_LIST_ENTRIES: usize = 70_000;
/// The same for requests to peers, siblings and the counter, whose loans come with their histories.
pub(crate) const MAX_INTERNAL_LIST_ENTRIES: usize = 500_000;

/// The refusal of a request whose entries exceed the limit within this field.
pub fn too_many_entries(field: &str, limit: usize) -> Status {
    let why = format!("expected at most {limit} list entries in a request: send smaller batches");
    let mut violations = Violations::default();
    violations.add(field, why);
    violations.into_status()
}

/// Where a message has lists. The build script implements it, with the defaults for responses.
pub(crate) trait Lists {
    const LIMIT: usize = usize::MAX;
    const FIELDS: &'static [Field] = &[];
}

/// A field that is a list or contains one. A packed list of numbers counts as one entry.
pub(crate) struct Field {
    pub number: u32,
    pub name: &'static str,
    pub is_list: bool,
    pub nested: &'static [Field],
}

#[derive(Debug, PartialEq, Eq)]
enum Fault {
    /// With the name of the outermost field.
    TooMany(&'static str),
    Malformed,
}

/// Checks an encoded message against its limit, without allocating.
pub(crate) fn check(bytes: &[u8], fields: &[Field], limit: usize) -> Result<(), Status> {
    if bytes.len() / 2 <= limit {
        return Ok(());
    }
    match count_down(bytes, fields, limit) {
        Ok(_) => Ok(()),
        Err(Fault::TooMany(field)) => Err(too_many_entries(field, limit)),
        // Prost would decode a field that overruns its message before it gave the same status.
        Err(Fault::Malformed) => Err(Status::internal("failed to decode Protobuf message")),
    }
}

/// Subtracts a message's entries from the number that are `left`.
fn count_down(mut bytes: &[u8], fields: &[Field], mut left: usize) -> Result<usize, Fault> {
    while !bytes.is_empty() {
        let (number, content) = next_field(&mut bytes).ok_or(Fault::Malformed)?;
        let Some(field) = fields.iter().find(|it| it.number == number) else { continue };
        left = left.checked_sub(usize::from(field.is_list)).ok_or(Fault::TooMany(field.name))?;
        if !field.nested.is_empty() {
            left = count_down(content, field.nested, left).map_err(|fault| match fault {
                Fault::TooMany(_) => Fault::TooMany(field.name),
                Fault::Malformed => Fault::Malformed,
            })?;
        }
    }
    Ok(left)
}

/// Takes a field's number and, if it is length-delimited, its content.
fn next_field<'a>(bytes: &mut &'a [u8]) -> Option<(u32, &'a [u8])> {
    let (number, wire_type) = decode_key(bytes).ok()?;
    let length = if wire_type == WireType::LengthDelimited {
        usize::try_from(decode_varint(bytes).ok()?).ok()?
    } else {
        skip_field(wire_type, number, bytes, DecodeContext::default()).ok()?;
        0
    };
    Some((number, bytes.split_off(..length)?))
}

#[cfg(test)]
mod tests {
    use prost::Message as _;

    use super::*;
    use crate::v1::{self, ReportLoansRequest};

    fn loans(count: usize, identifiers: usize) -> Vec<u8> {
        let identifier =
            v1::Identifier { id_type: 1, by: Some(v1::identifier::By::Tag(vec![7; 8])) };
        let mut loan = v1::LoanReport { days_overdue: 65, ..Default::default() };
        loan.borrower.get_or_insert_default().identifiers = vec![identifier; identifiers];
        ReportLoansRequest { loans: vec![loan; count], ..Default::default() }.encode_to_vec()
    }

    #[test]
    fn the_largest_batch_of_an_import_fits_and_nested_entries_count() {
        let (bytes, fields) = (loans(1_000, 65), ReportLoansRequest::FIELDS);
        assert!(check(&bytes, fields, ReportLoansRequest::LIMIT).is_ok());
        assert_eq!(count_down(&bytes, fields, 66_000), Ok(0));
        assert_eq!(count_down(&bytes, fields, 65_999), Err(Fault::TooMany("loans")));
        let cut = check(&bytes[..bytes.len() - 1], fields, ReportLoansRequest::LIMIT);
        assert_eq!(cut.map_err(|it| it.code()), Err(tonic::Code::Internal));
    }

    #[test]
    fn the_counter_has_its_own_limit_and_responses_have_none() {
        use crate::generated::counter::v1::CheckBatchRequest as Batch;
        let refused = check(&[0x0a_u8, 0].repeat(500_001), Batch::FIELDS, Batch::LIMIT);
        assert!(
            refused.is_err_and(|it| it.message().starts_with("checks: expected at most 500000"))
        );
        assert_eq!(v1::LookupResponse::LIMIT, usize::MAX);
    }

    #[test]
    fn the_count_equals_what_prost_decodes_whichever_byte_is_changed() {
        let valid = loans(2, 1);
        for (place, value) in (0..valid.len()).flat_map(|at| (0..=u8::MAX).map(move |it| (at, it)))
        {
            let mut bytes = valid.clone();
            bytes[place] = value;
            let left = count_down(&bytes, ReportLoansRequest::FIELDS, 100);
            if let Ok(request) = ReportLoansRequest::decode(&bytes[..]) {
                let entries =
                    request.loans.iter().chain(&request.backfill).map(|loan| {
                        1 + loan.borrower.as_ref().map_or(0, |it| it.identifiers.len())
                    });
                assert_eq!(left, Ok(100 - entries.sum::<usize>()), "{bytes:?}");
            }
        }
    }
}
