//! Counts the list entries of a request before it is decoded. An empty entry takes two bytes on the
//! wire and hundreds in memory, so a limit on bytes is not enough. Handlers check each list's own limit.

use prost::encoding::{DecodeContext, WireType, decode_key, decode_varint, skip_field};
use tonic::Status;

use crate::Violations;

/// The most entries of an API request's [`crate::BATCH_FIELDS`] that are decoded. It is far above the
/// handlers' limits, so that most oversized batches get their more precise errors.
pub const MAX_BATCH_ENTRIES: usize = 50_000;
/// The most entries in all lists of a request to a peer, a sibling or the counter, including nested ones.
pub(crate) const MAX_INTERNAL_LIST_ENTRIES: usize = 500_000;

/// The refusal of a request whose entries exceed the limit within this field.
pub fn too_many_entries(field: &str, limit: usize) -> Status {
    let why = format!("got more than {limit} list entries: send smaller batches");
    let mut violations = Violations::default();
    violations.add(field, why);
    violations.into_status()
}

/// Where a message has lists. The build script implements it, with the defaults for responses.
pub(crate) trait CountedLists {
    const LIMIT: usize = usize::MAX;
    const FIELDS: &'static [ListField] = &[];
}

/// A field that is a counted list or contains one. A packed list of numbers counts as one entry.
pub(crate) struct ListField {
    pub number: u32,
    pub name: &'static str,
    pub is_list: bool,
    pub nested: &'static [ListField],
}

#[derive(Debug, PartialEq, Eq)]
enum CountError {
    /// With the name of the outermost field.
    TooMany(&'static str),
    Malformed,
}

/// Checks an encoded message against its limit, without allocating.
pub(crate) fn check(bytes: &[u8], fields: &[ListField], limit: usize) -> Result<(), Status> {
    if bytes.len() / 2 <= limit {
        return Ok(());
    }
    match count_down(bytes, fields, limit) {
        Ok(_) => Ok(()),
        Err(CountError::TooMany(field)) => Err(too_many_entries(field, limit)),
        // Prost would decode a field that overruns its message before it gave the same status.
        Err(CountError::Malformed) => Err(Status::internal("failed to decode Protobuf message")),
    }
}

/// Subtracts a message's entries from the number that are `left`.
fn count_down(
    mut bytes: &[u8],
    fields: &[ListField],
    mut left: usize,
) -> Result<usize, CountError> {
    while !bytes.is_empty() {
        let (number, content) = next_field(&mut bytes).ok_or(CountError::Malformed)?;
        let Some(field) = fields.iter().find(|it| it.number == number) else {
            continue;
        };
        left = left
            .checked_sub(usize::from(field.is_list))
            .ok_or(CountError::TooMany(field.name))?;
        if !field.nested.is_empty() {
            left = count_down(content, field.nested, left).map_err(|fault| match fault {
                CountError::TooMany(_) => CountError::TooMany(field.name),
                CountError::Malformed => CountError::Malformed,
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
        let identifier = v1::Identifier {
            id_type: 1,
            by: Some(v1::identifier::By::Tag(vec![7; 8])),
        };
        let mut loan = v1::LoanReport {
            days_overdue: 65,
            ..Default::default()
        };
        loan.borrower.get_or_insert_default().identifiers = vec![identifier; identifiers];
        ReportLoansRequest {
            loans: vec![loan; count],
            ..Default::default()
        }
        .encode_to_vec()
    }

    #[test]
    fn only_the_items_of_a_batch_count() {
        let (bytes, fields) = (loans(1_000, 65), ReportLoansRequest::FIELDS);
        assert!(check(&bytes, fields, ReportLoansRequest::LIMIT).is_ok());
        assert_eq!(count_down(&bytes, fields, 1_000), Ok(0));
        assert_eq!(
            count_down(&bytes, fields, 999),
            Err(CountError::TooMany("loans"))
        );
        let cut = check(&bytes[..bytes.len() - 1], fields, ReportLoansRequest::LIMIT);
        assert_eq!(cut.map_err(|it| it.code()), Err(tonic::Code::Internal));
    }

    #[test]
    fn a_wrapped_batch_counts_but_filters_and_streams_do_not() {
        let references = vec![String::new(); 3];
        let batch =
            v1::send_import_batch_request::Batch::RemoveCustomers(v1::RemoveCustomersRequest {
                references,
            });
        let request = v1::SendImportBatchRequest {
            id: 1,
            proofs: vec![vec![7]],
            batch: Some(batch),
        };
        assert_eq!(
            count_down(
                &request.encode_to_vec(),
                v1::SendImportBatchRequest::FIELDS,
                3
            ),
            Ok(0)
        );
        for fields in [
            v1::WatchJournalRequest::FIELDS,
            v1::StreamLookupRequest::FIELDS,
        ] {
            assert!(fields.is_empty());
        }
    }

    #[test]
    fn the_counter_has_its_own_limit_and_responses_have_none() {
        use crate::generated::counter::v1::CheckBatchRequest as Batch;
        let refused = check(&[0x0a_u8, 0].repeat(500_001), Batch::FIELDS, Batch::LIMIT);
        assert!(refused.is_err_and(|it| it.message().starts_with("checks: got more than 500000")));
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
                let entries = request.loans.len() + request.backfill.len();
                assert_eq!(left, Ok(100 - entries), "{bytes:?}");
            }
        }
    }
}
