//! Nodes with a TCP listener, and calls that carry one.

use tonic::Request;

use crate::support::consortium::Consortium;
use crate::support::governed::said;
use crate::support::node::Node;
use crate::support::process::reserve_address;

/// A node with a TCP listener, and its address.
pub(crate) async fn guarded() -> (Consortium, String) {
    let mut consortium = Consortium::found(&["acme"]);
    let listen = reserve_address();
    let acme = &mut consortium.nodes[0];
    acme.set("api.listen", listen.as_str());
    acme.forced = true;
    acme.start();
    acme.answers().await;
    (consortium, format!("http://{listen}"))
}

/// Creates a token, which is a backend's unless `more` names a person.
pub(crate) fn create(node: &Node, name: &str, more: &[&str]) -> String {
    let node = node.api();
    let mut words = vec!["token", "create", "--name", name, "--node", &node];
    let is_mark = |word: &&str| word.starts_with("--person") || *word == "--backend";
    if !more.iter().any(is_mark) {
        words.push("--backend");
    }
    let made = said(&[&words[..], more].concat());
    made["text"].as_str().expect("a token").to_owned()
}

pub(crate) fn with_token<T>(message: T, token: &str) -> Request<T> {
    let mut request = Request::new(message);
    let header = format!("Bearer {token}").parse().expect("plain text");
    request.metadata_mut().insert("authorization", header);
    request
}
