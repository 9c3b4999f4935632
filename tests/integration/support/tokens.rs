//! Nodes that require tokens, and calls that carry one.

use tonic::Request;

use crate::support::consortium::Consortium;
use crate::support::governed::said;
use crate::support::node::Node;
use crate::support::process::reserve_address;

/// A node whose API needs tokens, and where it listens.
pub(crate) async fn guarded() -> (Consortium, String) {
    let mut consortium = Consortium::found(&["acme"]);
    let listen = reserve_address();
    let acme = &mut consortium.nodes[0];
    let api = format!("listen = \"{listen}\"\ntokens = \"tokens.toml\"\nsocket =");
    acme.edit("node.toml", "socket =", &api);
    acme.forced = true;
    acme.start();
    acme.answers().await;
    (consortium, format!("http://{listen}"))
}

pub(crate) fn create(node: &Node, name: &str, more: &[&str]) -> String {
    let node = node.api();
    let words = ["token", "create", "--name", name, "--node", &node];
    let made = said(&[&words[..], more].concat());
    made["text"].as_str().expect("a token").to_owned()
}

pub(crate) fn with_token<T>(message: T, token: &str) -> Request<T> {
    let mut request = Request::new(message);
    let header = format!("Bearer {token}").parse().expect("plain text");
    request.metadata_mut().insert("authorization", header);
    request
}
