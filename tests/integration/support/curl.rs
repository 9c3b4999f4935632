//! Calls the JSON API with curl.

use std::collections::BTreeMap;
use std::process::Command;

use serde_json::Value;

use crate::support::node::Node;

pub(crate) const JSON: &str = "content-type: application/json";

/// What a node answers over HTTP.
#[derive(Debug)]
pub(crate) struct Answer {
    pub(crate) status: u16,
    pub(crate) headers: BTreeMap<String, String>,
    pub(crate) body: String,
}

impl Answer {
    pub(crate) fn json(&self) -> Value {
        serde_json::from_str(&self.body).unwrap_or_else(|error| panic!("{error}: {self:?}"))
    }

    /// The HTTP status, the code and the stable reason of an error.
    pub(crate) fn refusal(&self) -> (u16, String, String) {
        let error = self.json();
        let text = |name: &str| error[name].as_str().unwrap_or_default().to_owned();
        (self.status, text("code"), text("reason"))
    }
}

/// A request at the node's socket.
pub(crate) fn at_socket(node: &Node, path: &str, words: &[&str]) -> Answer {
    let socket = node.path("interlock.sock").display().to_string();
    let url = format!("http://localhost{path}");
    curl(&[&["--unix-socket", &socket, &url], words].concat())
}

pub(crate) fn curl(words: &[&str]) -> Answer {
    let mut command = Command::new("curl");
    // It would first ask whether it may send a large body.
    let done = command.args(["-H", "expect:"]);
    let done = done.args(["--silent", "--show-error", "--include", "--max-time", "30"]);
    let done = done.args(words).output().expect("these tests need curl");
    assert!(done.status.success(), "{words:?}: {done:?}");
    let text = String::from_utf8(done.stdout).expect("text");
    let (head, body) = text.split_once("\r\n\r\n").expect("a head and a body");
    let mut lines = head.lines();
    let status = lines
        .next()
        .and_then(|line| line.split(' ').nth(1))
        .expect("a status");
    let headers = lines.filter_map(|line| line.split_once(": "));
    Answer {
        status: status.parse().expect("a number"),
        headers: headers
            .map(|(name, value)| (name.to_lowercase(), value.to_owned()))
            .collect(),
        body: body.to_owned(),
    }
}
