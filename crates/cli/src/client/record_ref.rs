//! A record as people name it: by its id, or by the first digits that tables and letters show.

use std::str::FromStr;

use interlock_admin::exit::{Exit, Failure};
use interlock_record::{StatementId, hex};
use interlock_wire::v1;
use itertools::Itertools as _;

use super::NodeArgs;

/// The length of the reference in letters and in the console.
const MIN_DIGITS: usize = 8;
/// With fewer digits, the node finds another member's record only together with its borrower.
const DIGITS_WITHOUT_BORROWER: usize = 12;
const ID_DIGITS: usize = 64;

/// The id of a statement or of an entry at the counter, or its beginning, in lower case.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct RecordRef(String);

impl FromStr for RecordRef {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        // A table marks the cells that it has cut.
        let digits = text.trim_end_matches(['…', '.']);
        let is_hex = digits.bytes().all(|it| it.is_ascii_hexdigit());
        if !is_hex || !(MIN_DIGITS..=ID_DIGITS).contains(&digits.len()) {
            return Err(format!(
                "expected an id of {ID_DIGITS} hexadecimal digits, or at least its first {MIN_DIGITS}"
            ));
        }
        Ok(Self(digits.to_ascii_lowercase()))
    }
}

impl RecordRef {
    /// The full id. The node is asked only for a short reference.
    ///
    /// # Errors
    /// [`Failure`] unless exactly one record matches.
    pub(crate) async fn id(&self, node: &NodeArgs) -> Result<StatementId, Failure> {
        self.id_about(None, node).await
    }

    /// As [`Self::id`], and also searches other members' records about a borrower.
    ///
    /// # Errors
    /// As there.
    pub(crate) async fn id_about(
        &self,
        borrower: Option<&v1::Borrower>,
        node: &NodeArgs,
    ) -> Result<StatementId, Failure> {
        let digits = &self.0;
        if let Ok(id) = digits.parse() {
            return Ok(id);
        }

        let request = v1::FindRecordsRequest {
            reference: digits.clone(),
            borrower: borrower.cloned(),
        };
        let ids = node.connect().await?.call(&request).await?.ids;
        if let [only] = &ids[..]
            && let Some(id) = StatementId::from_slice(only)
        {
            return Ok(id);
        }

        let problem = if !ids.is_empty() {
            let ids = ids.iter().map(|it| hex(it)).join(", ");
            format!("several records begin with {digits}: name one of {ids}")
        } else if borrower.is_some() {
            format!("no record about this borrower begins with {digits}")
        } else if digits.len() < DIGITS_WITHOUT_BORROWER {
            format!(
                "none of this member's records begins with {digits}: for another member's, give \
                 {DIGITS_WITHOUT_BORROWER} digits, or name the borrower to `interlock dispute open`"
            )
        } else {
            format!("no record begins with {digits}")
        };
        Err(Failure::new(Exit::Refused, problem))
    }

    /// Whether this is the beginning of an id.
    pub(crate) fn matches(&self, id: &[u8]) -> bool {
        hex(id).starts_with(&self.0)
    }
}

/// The bytes of each record's full id.
///
/// # Errors
/// As [`RecordRef::id`].
pub(crate) async fn id_bytes(
    records: &[RecordRef],
    node: &NodeArgs,
) -> Result<Vec<Vec<u8>>, Failure> {
    let mut ids = Vec::new();
    for record in records {
        ids.push(record.id(node).await?.as_bytes().to_vec());
    }
    Ok(ids)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reference_is_read_as_it_is_printed() {
        for text in ["c15a04b9a", "C15A04B9A", "c15a04b9a…", "c15a04b9a..."] {
            assert_eq!(text.parse(), Ok(RecordRef("c15a04b9a".to_owned())));
        }
        for text in ["", "c15a04b", "5d41...c592", "L-20410042", &"a".repeat(65)] {
            assert!(text.parse::<RecordRef>().is_err(), "{text}");
        }
    }
}
