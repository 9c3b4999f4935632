//! What a statement is about, for people who are asked whether it may end.

use interlock_admin::exit::Failure;
use interlock_admin::wording::short;
use interlock_client::Client;
use interlock_client::view::FlagView;
use interlock_record::StatementId;
use interlock_wire::v1;

use crate::view::time_or_dash;

/// A sentence about the statement: a node tells only of its own member's flags.
///
/// # Errors
/// [`Failure`] when the node refuses or cannot be reached.
pub(crate) async fn own_flag(node: &Client, statement: StatementId) -> Result<String, Failure> {
    let request = v1::GetFlagsRequest {
        statements: vec![statement.as_bytes().to_vec()],
        ..Default::default()
    };
    let Some(flag) = node.find_flags(request).await?.into_iter().next() else {
        return Ok("It is no flag of this member.".to_owned());
    };
    let FlagView {
        reason, case_ref, ..
    } = &flag;
    let subject = short(&flag.subject);
    let at = time_or_dash(flag.time);
    Ok(format!(
        "It is a flag of this member: {reason} on {subject}, raised at {at}, case {case_ref:?}."
    ))
}
