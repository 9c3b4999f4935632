//! What all imports need of a node: its settings, batch sizes, and refusals in the file's terms.

use interlock_client::{Client, Error, Remark, Remarks};
use interlock_record::Country;
use interlock_tables::{Cause, Place, Zone, cause};
use interlock_wire::v1::{DiagnosticCode, GetCallerRequest};
use jiff::tz::TimeZone;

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
    /// Whether a list can be complete. Without a node, nothing keeps track of its loans.
    pub keeps_lists: bool,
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
            keeps_lists: true,
        })
    }

    /// For reading a file without a node.
    pub const fn without_counter(country: Country, zone: Zone) -> Self {
        Self {
            country,
            zone,
            has_counter: false,
            keeps_lists: false,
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

/// All that a node remarks on a row: its diagnostics, or its sentence if they do not say everything.
pub(crate) fn node_cause(remarks: &Remarks<'_>) -> Cause {
    node_cause_without(remarks, DiagnosticCode::Unspecified)
}

/// As [`node_cause`], without the diagnostic for which the import has a cause of its own.
pub(crate) fn node_cause_without(remarks: &Remarks<'_>, replaced: DiagnosticCode) -> Cause {
    if remarks.translated(&TimeZone::UTC).is_some() {
        let kept = remarks
            .diagnostics()
            .iter()
            .filter(|it| it.code != replaced);
        kept.fold(Cause::NONE, |all, remark| all.and(&of_remark(*remark)))
    } else if remarks.why().is_empty() {
        Cause::NONE
    } else {
        cause!(Node, sentence = remarks.why())
    }
}

/// A node's refusal of a row. If it is about a field, it names what stands in that column.
/// `cell` gives the value of a column, unless it is an identifier.
pub(crate) fn refused_cell(remarks: &Remarks<'_>, cell: impl Fn(&str) -> Option<String>) -> Cause {
    let [remark] = *remarks.diagnostics() else {
        return node_cause(remarks);
    };
    let Some((field, description)) = remark.field_in_item().zip(remark.arg("description")) else {
        return node_cause(remarks);
    };

    // The description says all that the node's sentence does, except for the row's place in a request.
    let cause = match remark.message(&TimeZone::UTC) {
        Some(_) => of_remark(remark),
        None => cause!(Node, sentence = description).at(place(remark)),
    };
    match cell(field) {
        Some(value) if remark.code != DiagnosticCode::ContainsIdentifier => {
            cause.got(format!("{value:?}"))
        }
        _ => cause,
    }
}

fn of_remark(remark: Remark<'_>) -> Cause {
    let mut args = remark.args.clone();
    // People know the column, not the API's field, whose index would also keep rows from sharing the cause.
    args.remove("field");
    Cause::of_diagnostic(remark.code.into(), args).at(place(remark))
}

fn place(remark: Remark<'_>) -> Place {
    match (remark.field_in_item(), remark.arg("id_type")) {
        (Some(field), _) if !field.contains(['.', '[']) => Place::Column(field.into()),
        (Some(_), Some(id_type)) => Place::Identifier(id_type.into()),
        _ => Place::Whole,
    }
}

#[cfg(test)]
mod tests;
