//! Lists on stdin: every row is answered or named, and nobody is flagged against what the table says.

use std::fs::File;

use serde_json::{Value, json};

use crate::privacy::documented;
use crate::support::consortium::Consortium;
use crate::support::governed::CommandOutput;
use crate::support::node::{Node, program};

const FLAG: &str =
    "flag raise --device - --reason OVERDUE --severity HIGH --confidence 90 --applied-measure LOCK";

fn call(node: &Node, line: &str, stdin: &str) -> CommandOutput {
    let path = node.path("list.csv");
    std::fs::write(&path, stdin).expect("the node's directory is writable");
    let mut command = program();
    command
        .args(documented(line).split(' '))
        .args(["-o", "json", "--node", &node.api()]);
    command.stdin(File::open(path).expect("it was just written"));
    let ended = command.output().expect("the program starts");
    CommandOutput {
        code: ended.status.code(),
        json: serde_json::from_slice(&ended.stdout).unwrap_or_default(),
        stderr: String::from_utf8(ended.stderr).expect("text"),
    }
}

fn answers(output: &CommandOutput) -> Value {
    let decisions = output.json["decisions"].as_array().into_iter().flatten();
    decisions
        .map(|it| json!([it["argument"], it["line"]]))
        .collect()
}

#[tokio::test]
async fn every_row_of_a_list_is_used_or_named() {
    let consortium = Consortium::start(&["acme", "bolt"], 2).await;
    let node = &consortium.nodes[0];

    let clean = call(node, "lookup --device -", "device\nd-1\nd-2\n");
    assert_eq!(answers(&clean), json!([["device 1", 2], ["device 2", 3]]));
    assert_eq!((clean.code, &*clean.stderr), (Some(0), ""));

    let gaps = call(
        node,
        "lookup --device -",
        "name,device\na,\nb,#N/A\nc,d-1\n",
    );
    assert_eq!(
        (gaps.code, answers(&gaps)),
        (Some(5), json!([["device on line 4", 4]]))
    );
    assert!(gaps.stderr.contains("skipped line 2: no value"), "{gaps:?}");
    assert!(
        gaps.stderr
            .contains("stdin:3: device: a spreadsheet shows an error"),
        "{gaps:?}"
    );

    let table = "设备号,状态\nd-1,逾期\nd-2,结清\n";
    let stopped = call(node, FLAG, table);
    assert_eq!(stopped.code, Some(3), "{stopped:?}");
    assert!(
        stopped.stderr.contains("--only \"状态=VALUE\""),
        "{stopped:?}"
    );
    let flagged = call(node, &format!("{FLAG} --only 状态=逾期"), table);
    assert_eq!(
        flagged.json["statements"].as_array().map(Vec::len),
        Some(1),
        "{flagged:?}"
    );
    assert!(
        flagged.stderr.contains("skipped line 3: not selected"),
        "{flagged:?}"
    );

    let current = call(node, FLAG, "device,days overdue\nd-3,0\nd-4,70\n");
    assert!(
        current.code == Some(3) && current.stderr.contains("is 0 in some"),
        "{current:?}"
    );

    let mistyped = call(node, &FLAG.replace("device", "phone"), "19900000001\n199\n");
    assert_eq!(mistyped.code, Some(5), "{mistyped:?}");
    assert!(mistyped.stderr.starts_with("stdin:2: "), "{mistyped:?}");
}
