//! Lenders outside China.

use std::io::{BufRead as _, BufReader};
use std::process::Stdio;

use super::{FLAG, assert_applies, attempt, cli, lock, policy, register};
use crate::support::backups::{back_up, restored};
use crate::support::consortium::Consortium;
use crate::support::doctor::doctor_output;
use crate::support::node::program;

#[tokio::test]
async fn a_kenyan_lender_and_a_chinese_one_agree_on_a_borrower() {
    const LOCAL: &str = "--id-number 20261130";
    let consortium = Consortium::found_with(&["acme", "bolt"], &policy());
    consortium.nodes[0].set("country", "KE");
    let mut consortium = consortium.with_counter().run(2).await;
    lock(&consortium, "--id-number KEN:20261130").await;
    lock(&consortium, "--phone +254700000002").await;
    let [acme, bolt] = &mut consortium.nodes[..] else {
        panic!("two nodes")
    };
    register(acme, "C-1,,20261130,0700 000003");
    for who in [LOCAL, "--phone 0700000002", "--customer C-1"] {
        assert_applies(acme, who, "LOCK");
    }

    // The borrower's number is also a date, which other people's references may contain.
    cli(
        acme,
        &[
            FLAG,
            "--id-number 99000002 --case-ref L-20261130 --why due:20261130",
        ],
    );
    cli(
        acme,
        &[FLAG, LOCAL, "--id-number 99000003 --why list:2026-11-30"],
    );
    // This amount would be a mobile number in China.
    cli(
        acme,
        &[
            FLAG,
            LOCAL,
            "--why KSh:15000000000 --rule-version 15000000000",
        ],
    );
    cli(
        acme,
        &["review override --device d --measure REVIEW --until 1d --by li --why KSh:15000000000"],
    );
    let lift = "review override --until 1d --by li --measure NONE --why id:20261130";
    let record = "activity record --kind GRANTED";
    for (node, command, expected) in [
        (
            &*acme,
            [FLAG, LOCAL, "--case-ref L-20261130"],
            "expected no identifier",
        ),
        (
            &*acme,
            [FLAG, LOCAL, "--why id:20261130"],
            "expected no identifier",
        ),
        (
            &*acme,
            [FLAG, LOCAL, "--rule-version 20261130"],
            "expected no identifier",
        ),
        (
            &*acme,
            [record, "--customer C-1", "--case-ref 20261130/1"],
            "expected no identifier",
        ),
        (
            &*acme,
            [lift, "--customer C-1", ""],
            "expected no identifier",
        ),
        (
            &*acme,
            ["flag cure --kind REPAID", LOCAL, "--id-number 99000002"],
            "got several",
        ),
        (
            &*acme,
            [FLAG, "--id-number 999999199001010016", ""],
            "Kenya",
        ),
        (
            &*acme,
            [
                "explain",
                "--id-number KEN:99000002",
                "--id-number UGA:99000002",
            ],
            "got several",
        ),
        (&*acme, [FLAG, "--id-number 1990-03-12", ""], "Kenya"),
        (
            &*acme,
            [FLAG, "--phone +25470000002", ""],
            "got a length of 11",
        ),
        (
            &*bolt,
            [FLAG, "--device d", "--why KSh:15000000000"],
            "expected no identifier",
        ),
        (&*bolt, [FLAG, LOCAL, ""], "China"),
    ] {
        let refused = attempt(node, &command);
        assert!(
            refused.code != Some(0) && refused.stderr.contains(expected),
            "{refused:?}"
        );
    }

    bolt.set("country", "KE");
    for (node, has_changed) in [(acme, false), (bolt, true)] {
        node.restart().await;
        let warning = "country has changed from CHN to KEN";
        assert_eq!(node.log().contains(warning), has_changed);
        assert_eq!(doctor_output(node).1.contains(warning), has_changed);
    }
}

#[tokio::test]
async fn lenders_find_a_pan_and_a_bvn() {
    let consortium = Consortium::found_with(&["acme", "bolt"], &policy());
    consortium.nodes[0].set("country", "IN");
    consortium.nodes[1].set("country", "NG");
    let consortium = consortium.with_counter().run(2).await;
    let [indian, nigerian] = &consortium.nodes[..] else {
        panic!("two nodes")
    };
    for (node, country, label, number) in [
        (indian, "IND", "", "ZZZPZ0001Z"),
        (nigerian, "NGA", "BVN:", "99000000901"),
    ] {
        lock(
            &consortium,
            &format!("--id-number {country}:{label}{number}"),
        )
        .await;
        register(node, &format!("C-1,,{label}{number},+234 0803 000 0001"));
        for who in [&format!("--id-number {label}{number}"), "--customer C-1"] {
            assert_applies(node, who, "LOCK");
            let refused = attempt(
                node,
                &["activity record --kind GRANTED", who, "--case-ref", number],
            );
            assert!(
                refused.stderr.contains("expected no identifier"),
                "{refused:?}"
            );
        }
    }
    assert_applies(nigerian, "--id-number 99000000901", "NONE");
    let labelled = attempt(indian, &["lookup --id-number PAN:ZZZPZ0001Z"]);
    assert!(labelled.stderr.contains("PAN is Panama"), "{labelled:?}");
}

#[tokio::test]
async fn a_restored_node_questions_its_country() {
    let mut consortium = Consortium::found_with(&["acme"], &policy()).run(1).await;
    let node = &mut consortium.nodes[0];
    let backup = back_up(node, "acme.backup");
    node.terminate().await;
    std::fs::remove_dir_all(node.path("data")).expect("the store exists");
    restored(&backup, node, &[]);
    node.set("country", "KE");
    node.start();
    node.answers().await;
    assert!(
        node.log()
            .contains("check that this one was made with country = KEN")
    );
    node.set("country", "BR");
    node.restart().await;
    assert!(node.log().contains("country has changed from KEN to BRA"));
}

#[tokio::test]
async fn a_watched_list_is_read_in_the_nodes_country() {
    let consortium = Consortium::found_with(&["acme"], &policy());
    consortium.nodes[0].set("country", "BR");
    let consortium = consortium.run(1).await;
    let node = &consortium.nodes[0];
    let list = node.path("list.csv");
    // A spreadsheet has dropped this CPF's leading zero.
    std::fs::write(&list, "id_number\n9900000013\n").expect("writable");
    let mut watch = program()
        .args([
            "watch",
            "-o",
            "json",
            "--id-number",
            "-",
            "--node",
            &node.api(),
        ])
        .stdin(std::fs::File::open(&list).expect("readable"))
        .stdout(Stdio::piped())
        .spawn()
        .expect("it runs");
    let first = BufReader::new(watch.stdout.take().expect("piped"))
        .lines()
        .next();
    watch.kill().and_then(|()| watch.wait()).expect("it ends");
    assert!(first.is_some_and(|line| line.is_ok_and(|it| it.contains("\"kind\""))));
}
