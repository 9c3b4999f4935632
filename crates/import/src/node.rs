//! What all imports need of a node: its settings, batch sizes, and refusals in the file's terms.

use interlock_client::view::DiagnosticView;
use interlock_client::{Client, Error};
use interlock_record::Country;
use interlock_tables::{Cause, Zone};
use interlock_wire::v1::{Diagnostic, DiagnosticCode, GetCallerRequest};

/// The most items of one call.
pub(crate) const MAX_BATCH: usize = 1_000;

/// What reading a file depends on, besides its map.
#[derive(Debug, Clone)]
pub struct NodeContext {
    /// The country of identifiers that name none.
    pub country: Country,
    /// The zone of times without an offset, unless the map has one.
    pub zone: Zone,
    /// Whether running loans can be shared.
    pub has_counter: bool,
}

impl NodeContext {
    /// Asks a node.
    ///
    /// # Errors
    /// When it does not answer, or names an unknown country or time zone.
    pub async fn of(node: &Client) -> Result<Self, Error> {
        let caller = node.call(&GetCallerRequest {}).await?;
        let zone = caller.source.unwrap_or_default().time_zone.parse();
        let country = caller.country.parse();
        Ok(Self {
            country: country.map_err(|why| Error::InvalidResponse(format!("country: {why}")))?,
            zone: zone.map_err(Error::InvalidResponse)?,
            has_counter: caller.uses_counter,
        })
    }

    /// For reading a file without a node.
    pub const fn without_counter(country: Country, zone: Zone) -> Self {
        Self {
            country,
            zone,
            has_counter: false,
        }
    }
}

/// Checks that a response has an item for each of the request's, so that no row is left unaccounted for.
pub(crate) fn one_each<T>(items: Vec<T>, sent: usize) -> Result<Vec<T>, Error> {
    if items.len() == sent {
        return Ok(items);
    }
    Err(Error::InvalidResponse(format!(
        "the node answered {} of {sent} items",
        items.len()
    )))
}

/// A node's remark on a row.
pub(crate) fn node_cause(why: impl Into<String>, diagnostic: Option<&Diagnostic>) -> Cause {
    Cause::of_node(why.into(), diagnostic.map_or(0, |it| it.code))
}

/// An invalid field of a request.
struct Violation<'a> {
    field: &'a str,
    what: &'a str,
    /// Whether the field's value identifies a borrower, and so must not be printed.
    is_sensitive: bool,
}

impl<'a> Violation<'a> {
    fn from_code(diagnostic: &'a DiagnosticView) -> Option<Self> {
        Some(Self {
            field: diagnostic.arg("field")?,
            what: diagnostic.arg("description")?,
            is_sensitive: diagnostic.code == DiagnosticCode::ContainsIdentifier,
        })
    }
}

/// The node's reason with the column and what stands there, in place of the API's field: people do not know that one.
/// `cell` gives the value of a column, unless it is an identifier.
pub(crate) fn refused_cell(
    why: &str,
    diagnostic: Option<&DiagnosticView>,
    cell: impl Fn(&str) -> Option<String>,
) -> Cause {
    let cause = |text| Cause::of_node(text, diagnostic.map_or(0, |it| it.code.into()));
    let Some(Violation {
        field,
        what,
        is_sensitive,
    }) = diagnostic.and_then(Violation::from_code)
    else {
        return cause(why.to_owned());
    };
    let Some((_, below)) = field.split_once("].") else {
        return cause(what.to_owned());
    };
    cause(match cell(below) {
        Some(value) if !is_sensitive => format!("{below}: {what}, got {value:?}"),
        // Of an identifier the reason says which kind it is.
        _ if below.contains(['.', '[']) => what.to_owned(),
        _ => format!("{below}: {what}"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_code_decides_whatever_the_sentence_says() {
        for (code, expected) in [
            (
                DiagnosticCode::InvalidField,
                "group: invalid, got \"value\"",
            ),
            (DiagnosticCode::ContainsIdentifier, "group: invalid"),
        ] {
            let sent = code
                .with("field", "customers[3].group")
                .with("description", "invalid");
            let diagnostic = DiagnosticView::from_wire(Some(sent));
            let cell = |_: &str| Some("value".to_owned());
            assert_eq!(
                &*refused_cell("reworded", diagnostic.as_ref(), cell),
                expected
            );
        }
    }

    #[test]
    fn column_and_value_are_named_but_no_identifier() {
        let cell = |column: &str| {
            ["group", "reference"]
                .contains(&column)
                .then(|| "王小明".to_owned())
        };
        let invalid = DiagnosticCode::InvalidField;
        for (code, field, description, expected) in [
            (
                invalid,
                "customers[3].group",
                "expected digits",
                "group: expected digits, got \"王小明\"",
            ),
            (
                invalid,
                "activities[0].observed_at",
                "expected a time",
                "observed_at: expected a time",
            ),
            (
                DiagnosticCode::ContainsIdentifier,
                "customers[3].reference",
                "expected no identifier of a borrower",
                "reference: expected no identifier of a borrower",
            ),
            (
                invalid,
                "customers[3].identifiers[0].identifier.value",
                "PHONE: expected 11",
                "PHONE: expected 11",
            ),
        ] {
            let sent = code.with("field", field).with("description", description);
            let diagnostic = DiagnosticView::from_wire(Some(sent));
            assert_eq!(&*refused_cell("", diagnostic.as_ref(), cell), expected);
        }

        let why = "over the quota: try later";
        assert_eq!(&*refused_cell(why, None, cell), why);
    }
}
