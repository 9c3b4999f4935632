//! Clients and requests for tests of four eyes.

use interlock_client::view::ErrorReason;
use interlock_client::{Client, Error, Options};
use interlock_record::Span;
use interlock_wire::timestamp;
use interlock_wire::v1::{self, Measure};

use crate::support::node::Node;
use crate::support::tokens::create;

/// A client of the socket's owner.
pub(crate) fn owner(node: &Node) -> Client {
    Client::connect_lazy(&node.api().parse().expect("an address"), Options::default())
        .expect("valid options")
}

/// A client with a new token of the person with this name.
pub(crate) fn staff(node: &Node, name: &str, role: &str) -> Client {
    owner(node)
        .with_token(&create(node, name, &["--role", role, "--person", name]))
        .expect("a valid token")
}

pub(crate) fn overriding(borrower: v1::Borrower, measure: Measure) -> v1::OverrideRequest {
    v1::OverrideRequest {
        borrower: Some(borrower),
        measure: measure.into(),
        until: Some(timestamp(
            interlock_node_transport::system::clock::now().plus(Span::from_days(30)),
        )),
        by: "clerk".to_owned(),
        why: "case 7".to_owned(),
        ..Default::default()
    }
}

pub(crate) fn approval(id: u64) -> v1::ApproveRequest {
    v1::ApproveRequest {
        id,
        why: "checked".to_owned(),
        ..Default::default()
    }
}

pub(crate) fn pending<T: std::fmt::Debug>(result: Result<T, Error>) -> u64 {
    let error = result.expect_err("it must wait");
    error
        .pending_approval()
        .unwrap_or_else(|| panic!("{error}"))
}

pub(crate) fn reason<T: std::fmt::Debug>(result: Result<T, Error>) -> ErrorReason {
    result
        .expect_err("it must be refused")
        .reason()
        .expect("a reason")
        .clone()
}

pub(crate) fn customer() -> v1::Borrower {
    v1::Borrower {
        customer: "C-1".to_owned(),
        identifiers: Vec::new(),
    }
}

pub(crate) fn by(id_type: v1::IdType, value: &str) -> v1::Borrower {
    let by = Some(v1::identifier::By::Value(value.to_owned()));
    v1::Borrower {
        identifiers: vec![v1::Identifier {
            id_type: id_type.into(),
            by,
        }],
        customer: String::new(),
    }
}
