//! Exports: their rows, their files, and who may make them.

use std::os::unix::fs::PermissionsExt as _;

use interlock_record::SubjectTag;
use interlock_wire::v1;
use serde_json::{Value, json};

use super::{ANN, fields, flag, found, register, text};
use crate::counter::fixture::granted;
use crate::support::commands::{audit_log, cli};
use crate::support::consortium::Consortium;
use crate::support::node::{Node, program};
use crate::support::tokens::{create, guarded};

fn rows(node: &Node, line: &str) -> Value {
    let lines = text(node, &format!("-o json export {line}"));
    lines
        .lines()
        .map(|line| serde_json::from_str::<Value>(line).expect("a JSON line"))
        .collect()
}

fn partial_files(node: &Node) -> usize {
    let files = std::fs::read_dir(&node.home)
        .expect("the directory is ours")
        .flatten();
    files
        .filter(|file| file.path().extension().is_some_and(|it| it == "partial"))
        .count()
}

#[tokio::test]
async fn csv_is_safe_in_a_spreadsheet_and_json_is_exact() {
    let consortium = found(&["acme"]);
    let clock = "[clock]\nstands_at = \"2090-01-01T20:00:00Z\"\n[api]";
    consortium.nodes[0].edit("node.toml", "[api]", clock);
    let consortium = consortium.run(1).await;
    let acme = &consortium.nodes[0];
    register(
        acme,
        "00123,11010519491231002X,\n客户乙,999999199001010016,\n",
    );
    flag(acme, ANN, "HIGH", "=1+1");
    flag(acme, ANN, "LOW", "20260301000012345678");

    assert_eq!(
        text(acme, "export flags --out flags.csv"),
        "wrote 2 rows to flags.csv\n"
    );
    let file = acme.path("flags.csv");
    assert_eq!(
        file.metadata().expect("it exists").permissions().mode() & 0o777,
        0o600
    );
    let csv = std::fs::read_to_string(&file).expect("it is UTF-8");
    assert!(
        csv.starts_with("\u{feff}\"time\",\"case_ref\",\"customers\","),
        "{csv}"
    );
    for case in ["'=1+1", "20260301000012345678\t"] {
        let row = format!("\r\n\"2090-01-02 04:00:00\",\"{case}\",\"00123\t\",\"OVERDUE\",");
        assert!(csv.contains(&row), "{csv}");
    }
    assert_eq!(
        fields(&rows(acme, "flags"), &["case_ref", "customers"]),
        json!([["=1+1", ["00123"]], ["20260301000012345678", ["00123"]]])
    );
    assert_eq!(rows(acme, "flags --until 2090-01-01T20:00:00Z"), json!([]));
    assert_eq!(
        fields(
            &rows(acme, "decisions --customers"),
            &["customer", "announced"]
        ),
        json!([["00123", "REVIEW"], ["客户乙", "NONE"]])
    );
    assert_eq!(
        fields(&rows(acme, "decisions"), &["customers"]),
        json!([[["00123"]]])
    );

    let refused = cli(acme, "", "export audit --out flags.csv").expect_err("the file exists");
    assert!(refused.contains("already exists"), "{refused}");
    assert_eq!(
        std::fs::read_to_string(&file).expect("it is still there"),
        csv
    );
    let mut audit = rows(acme, "audit --by li --why @check");
    let entries = audit.as_array_mut().expect("rows");
    entries.retain(|it| it["act"] != "APPROVAL_BYPASSED");
    assert_eq!(entries.remove(0)["act"], "IMPORT");
    assert_eq!(
        fields(&audit, &["detail"]),
        json!([
            ["flags"],
            ["flags"],
            ["flags to 2090-01-01T20:00:00Z"],
            ["decisions on customers"],
            ["decisions"],
            ["audit log"]
        ])
    );
    assert_eq!(
        fields(&audit, &["act", "by", "why"])[5],
        json!(["EXPORT", "li", "@check"])
    );
}

#[tokio::test]
async fn no_export_has_another_lenders_records() {
    let mut consortium = found(&["acme", "bolt"]).run(2).await;
    let loan = granted("999999199001010016", "B-2");
    consortium.nodes[1].store_activity(&[loan]).await;
    let [acme, bolt] = &consortium.nodes[..] else {
        panic!("two nodes")
    };
    flag(acme, ANN, "HIGH", "A-1");
    flag(bolt, ANN, "HIGH", "B-1");
    consortium.agreed().await;
    assert_eq!(
        fields(&rows(acme, "flags"), &["case_ref"]),
        json!([["A-1"]])
    );
    assert_eq!(rows(acme, "decisions").as_array().map(Vec::len), Some(1));
    for kind in ["decisions", "flags", "audit"] {
        assert!(
            !text(acme, &format!("export {kind}")).contains("bolt"),
            "{kind}"
        );
    }
}

#[tokio::test]
async fn a_long_export_has_every_row_once() {
    let consortium = Consortium::found(&["acme"]).without_quota().run(1).await;
    let acme = &consortium.nodes[0];
    for batch in 0..2 {
        let flags = (0..600_u16).map(|number| {
            let mut tag = [batch; 32];
            tag[..2].copy_from_slice(&number.to_be_bytes());
            crate::support::calls::flag(SubjectTag(tag), v1::Severity::High)
        });
        let request = v1::RaiseFlagsRequest {
            flags: flags.collect(),
            ..Default::default()
        };
        acme.platform()
            .await
            .raise_flags(request)
            .await
            .expect("the node signs");
    }
    let exported = rows(acme, "flags");
    let subjects: Vec<_> = exported
        .as_array()
        .expect("a list")
        .iter()
        .map(|it| it["subject"].as_str())
        .collect();
    assert_eq!(subjects.len(), 1_200);
    assert!(subjects.is_sorted_by(|one, next| one < next));
}

#[tokio::test]
async fn each_call_needs_its_role_and_is_audited_under_the_token() {
    let (consortium, _) = guarded().await;
    let acme = &consortium.nodes[0];
    let roles = ["watch", "flag", "review", "lookup"];
    let tokens = roles.map(|role| create(acme, role, &["--role", role]));
    for (line, needed) in [
        ("export decisions", "watch"),
        ("export flags", "flag"),
        ("export audit", "review"),
        ("report person --device dev-7", "review"),
        ("report month 2020-01", "review"),
    ] {
        let before = audit_log(acme).await.len();
        for (role, token) in roles.iter().zip(&tokens) {
            assert_eq!(
                cli(acme, token, line).is_ok(),
                *role == needed,
                "{line} as {role}"
            );
        }
        let log = audit_log(acme).await;
        assert_eq!(
            log[before..].iter().map(|it| &*it.by).collect::<Vec<_>>(),
            [needed],
            "{line}"
        );
    }
}

#[tokio::test]
async fn a_degraded_node_is_reported_and_a_failed_export_leaves_no_file() {
    let consortium = Consortium::start(&["acme", "bolt", "coil"], 1).await;
    let acme = &consortium.nodes[0];
    acme.degraded(&[v1::DegradedReason::Isolated]).await;
    let run = |line: &str| {
        let mut command = program();
        command
            .args(line.split(' '))
            .args(["--node", &acme.api()])
            .current_dir(&acme.home);
        let output = command.output().expect("the program starts");
        assert!(
            String::from_utf8_lossy(&output.stderr).contains("degraded"),
            "{output:?}"
        );
        output.status.code()
    };
    for line in [
        "export decisions --out out",
        "export exposure --purpose test --out out",
        "report exposure --purpose test --lang en --out out",
        "report month 2020-01 --lang en --out out",
    ] {
        assert_eq!(run(&format!("{line} --require-ready")), Some(4));
        assert!(!acme.path("out").exists() && partial_files(acme) == 0);
        assert_eq!(run(line), Some(0));
        let written = std::fs::read_to_string(acme.path("out")).expect("it was written");
        assert_eq!(written.contains("degraded"), line.starts_with("report"));
        std::fs::remove_file(acme.path("out")).expect("the file is ours");
    }
}
