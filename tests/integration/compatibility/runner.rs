//! Runs a script on fresh nodes of one program, and records the answers.

use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::os::unix::net::UnixStream;
use std::os::unix::process::CommandExt as _;
use std::path::Path;

use interlock_record::hex;
use interlock_test_support::program::write_secret;
use jiff::Timestamp;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use tempfile::TempDir;

use super::api_types::Api;
use super::normalise::id_in_hex;
use super::script::{self, Script, Step, split_word, substitute};
use crate::support::consortium::{all_connected, found_nodes};
use crate::support::node::{Node, program_at};
use crate::support::process::reserve_address;
use crate::{DEADLINE, eventually};

/// The response headers that are compared.
const HEADERS: [&str; 4] = [
    "content-type",
    "retry-after",
    "interlock-warning",
    "interlock-warning-code",
];

#[derive(Clone, Copy)]
pub(super) struct Programs<'a> {
    pub(super) node: &'a Path,
    pub(super) commands: &'a Path,
}

/// A call or command, and its answer.
pub(super) struct Exchange {
    /// The script's file and line.
    pub(super) place: String,
    pub(super) call: String,
    /// Has `status`, `headers` and `body` or `error` for a call, and `exit`, `stdout` and `stderr` for a command.
    pub(super) answer: Value,
}

pub(super) async fn run(programs: Programs<'_>, script: &Script, api: &Api) -> Vec<Exchange> {
    let mut runner = Runner::start(programs, script, api).await;
    let mut transcript: Vec<Exchange> = Vec::new();
    for step in &script.steps {
        match step {
            Step::Call {
                place,
                call,
                repeat_while,
            } => {
                let answer = eventually(call, async || {
                    let answer = runner.answer(call).unwrap_or(json!("left out"));
                    match repeat_while {
                        Some(word) if answer.to_string().contains(word) => Err(answer.to_string()),
                        _ => Ok(answer),
                    }
                })
                .await;
                transcript.push(Exchange {
                    place: place.clone(),
                    call: call.clone(),
                    answer,
                });
            }
            Step::Keep { name, pointer } => {
                let value = transcript
                    .last()
                    .and_then(|it| it.answer.pointer(pointer)?.as_str());
                runner.kept.remove(name);
                runner
                    .kept
                    .extend(value.map(|it| (name.clone(), it.to_owned())));
            }
            Step::AdvanceTo(time) => runner.advance(*time).await,
            Step::File { name, text } => {
                std::fs::write(runner.dir.path().join(name), text)
                    .expect("the directory is writable");
            }
        }
    }
    transcript
}

struct Runner<'a> {
    commands: &'a Path,
    api: &'a Api,
    nodes: Vec<Node>,
    metrics_address: String,
    /// What `keep` has stored, which includes the tokens.
    kept: BTreeMap<String, String>,
    dir: TempDir,
}

impl<'a> Runner<'a> {
    async fn start(programs: Programs<'a>, script: &Script, api: &'a Api) -> Self {
        let dir = tempfile::tempdir().expect("a temporary directory");
        // The same pepper gives both programs the same tags.
        let pepper = dir.path().join("pepper.key");
        write_secret(&pepper, &hex(&Sha256::digest(script.seed.to_le_bytes())));
        let metrics_address = reserve_address();
        let common = format!(
            "clock.stands_at = '{}'\ntime_zone = 'UTC'\nseen_every = '36500d'\nretention_every = '36500d'\n",
            script.start
        );
        let members = script
            .members
            .iter()
            .map(|it| it.split_at(it.find(',').unwrap_or(it.len())));
        let (policy, options) = (script::read("policy.toml"), ["--name", "test"]);
        let mut nodes = found_nodes(
            programs.node,
            dir.path(),
            &policy,
            &options,
            members,
            &common,
        );
        let own = format!(
            "{}\nmetrics.listen = '{metrics_address}'\napi.",
            script.config.join("\n")
        );
        nodes[0].edit("node.toml", "[api]\n", &own);
        for node in &mut nodes {
            node.start_program(programs.node);
            node.answers().await;
        }
        all_connected(&nodes).await;
        Self {
            commands: programs.commands,
            api,
            nodes,
            metrics_address,
            kept: BTreeMap::new(),
            dir,
        }
    }

    /// Returns `None` if the call needs a value that was not kept.
    fn answer(&self, call: &str) -> Option<Value> {
        let (caller, call) = split_word(call);
        let (node, token) = match self.nodes.iter().find(|node| node.name == caller) {
            Some(node) => (node, None),
            None => (
                &self.nodes[0],
                Some(self.kept.get(caller).expect(caller).as_str()),
            ),
        };
        let kept = |name: &str| self.kept.get(name).cloned();
        Some(match split_word(call) {
            ("metrics", _) => self.metrics(),
            ("interlock", words) => {
                let in_hex = |name: &str| kept(name).map(|it| id_in_hex(&it).unwrap_or(it));
                self.command(node, token, &substitute(words, '%', in_hex)?)
            }
            (method, body) => self.call(node, token, method, &substitute(body, '%', kept)?),
        })
    }

    fn call(&self, node: &Node, token: Option<&str>, method: &str, body: &str) -> Value {
        let path = self
            .api
            .path(method)
            .unwrap_or_else(|| panic!("the release has no method {method}"));
        let token = token
            .map(|it| format!("authorization: Bearer {it}\r\n"))
            .unwrap_or_default();
        // A person must give a reason for an undo, whose request has no field for it.
        let reason = if method == "UndoImport" {
            "interlock-reason-bin: bWlzdGFrZQ\r\n"
        } else {
            ""
        };
        let request = format!(
            "POST {path} HTTP/1.0\r\n{token}{reason}content-type: application/json\r\ncontent-length: {}\r\n\r\n{body}",
            body.len()
        );
        let socket = UnixStream::connect(node.path("interlock.sock")).expect("the node listens");
        socket
            .set_read_timeout(Some(DEADLINE))
            .expect("the timeout is not zero");
        let (head, body) = http(socket, &request);
        let status: Option<u16> = head.split(' ').nth(1).and_then(|it| it.parse().ok());
        let header = |name| {
            head.lines()
                .filter_map(move |it| it.strip_prefix(name)?.strip_prefix(": "))
        };
        let headers = BTreeMap::from(HEADERS.map(|name| (name, header(name).collect::<Vec<_>>())));
        let mut body = if head.contains("ndjson") {
            lines(&body)
        } else {
            parse(&body)
        };
        let mut answer =
            json!({ "status": status, "headers": headers, "body": null, "error": null });
        if status == Some(200) {
            self.api.add_unset_fields(method, &mut body);
            answer["body"] = body;
        } else {
            answer["error"] = body;
        }
        answer
    }

    fn command(&self, node: &Node, token: Option<&str>, words: &str) -> Value {
        let mut command = program_at(self.commands);
        // Messages name the node, so its address is relative.
        let address = format!("unix:{}/interlock.sock", node.name);
        command
            .current_dir(&self.dir)
            .env_clear()
            .env("TZ", "UTC")
            .env("INTERLOCK_NODE", address);
        command.envs(token.map(|it| ("INTERLOCK_TOKEN", it)));
        // Usage messages name the program.
        command.arg0("interlock");
        let output = command
            .args(shlex::split(words).expect("quotes are balanced"))
            .output();
        let output = output.expect("the program starts");
        let [stdout, stderr] =
            [&output.stdout, &output.stderr].map(|it| lines(&String::from_utf8_lossy(it)));
        json!({ "exit": output.status.code(), "stdout": stdout, "stderr": stderr })
    }

    /// Each metric's type, and each series without its values, as the keys of an object.
    fn metrics(&self) -> Value {
        let socket = TcpStream::connect(&self.metrics_address).expect("the node listens");
        socket
            .set_read_timeout(Some(DEADLINE))
            .expect("the timeout is not zero");
        let (_, text) = http(socket, "GET /metrics HTTP/1.0\r\n\r\n");
        let key = |line: &str| {
            if line.starts_with('#') {
                return line.strip_prefix("# TYPE ").map(str::to_owned);
            }
            // The values of labels are in quotes.
            Some(line.rsplit_once(' ')?.0.split('"').step_by(2).collect())
        };
        text.lines()
            .filter_map(key)
            .map(|key| (key, "exported"))
            .collect()
    }

    async fn advance(&self, to: Timestamp) {
        let mut after = Vec::new();
        for node in self.nodes.iter().filter(|_| self.nodes.len() > 1) {
            let status = self.call(node, None, "GetStatus", "{}");
            for head in status["body"]["frontier"]
                .as_array()
                .expect("the status has a frontier")
            {
                after.push(
                    json!({ "member": head["member"], "feed": 1, "sequence": head["sequence"] }),
                );
            }
        }
        let request = json!({ "to": to.to_string(), "after": after }).to_string();
        for node in &self.nodes {
            let answer = self.call(node, None, "Step", &request);
            assert_eq!(answer["status"], 200, "{answer}");
        }
        // A record that arrives after a long step can leave the node marked as behind for a tick.
        if self.nodes.len() > 1 {
            self.nodes[0].caught_up().await;
        }
    }
}

/// The head and the body of the response. Starting curl would cost more than most calls do.
fn http(mut socket: impl Read + Write, request: &str) -> (String, String) {
    let mut response = String::new();
    let result = socket
        .write_all(request.as_bytes())
        .and_then(|()| socket.read_to_string(&mut response));
    match (result, response.split_once("\r\n\r\n")) {
        (Ok(_), Some((head, body))) => (head.to_owned(), body.to_owned()),
        (result, _) => panic!("no response to {request}: {result:?}"),
    }
}

fn lines(text: &str) -> Value {
    text.lines().map(parse).collect()
}

/// The JSON document, or else the text itself.
fn parse(text: &str) -> Value {
    let document = text
        .starts_with(['{', '['])
        .then(|| serde_json::from_str(text).ok());
    document.flatten().unwrap_or_else(|| text.into())
}
