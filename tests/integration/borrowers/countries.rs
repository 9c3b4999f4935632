//! Lenders outside China.

use super::{FLAG, assert_applies, attempt, cli, lock, policy, register};
use crate::consortium::Consortium;
use crate::governed::word;
use crate::node::{Node, program};

fn set_country(node: &Node, code: &str) {
    node.edit("node.toml", "member =", &format!("country = \"{code}\"\nmember ="));
}

#[tokio::test]
async fn a_kenyan_lender_and_one_without_a_country_agree_on_a_borrower() {
    const LOCAL: &str = "--id-number 20261130";
    let consortium = Consortium::found_with(&["acme", "bolt"], &policy());
    set_country(&consortium.nodes[0], "KE");
    let mut consortium = consortium.run(2).await;
    lock(&consortium, "--id-number KEN:20261130").await;
    lock(&consortium, "--phone +254700000002").await;
    let [acme, bolt] = &mut consortium.nodes[..] else { panic!("two nodes") };
    register(acme, "C-1,,20261130,0700 000003");
    for who in [LOCAL, "--phone 0700000002", "--customer C-1"] {
        assert_applies(acme, who, "LOCK");
    }

    // The borrower's number is also a date, which other people's references may contain.
    cli(acme, &[FLAG, "--id-number 99000002 --case-ref L-20261130 --why due:20261130"]);
    cli(acme, &[FLAG, LOCAL, "--id-number 99000003 --why list:2026-11-30"]);
    // This amount would be a mobile number in China.
    cli(acme, &[FLAG, LOCAL, "--why KSh:15000000000 --rule-version 15000000000"]);
    cli(acme, &["override --device d --measure REVIEW --until 1d --by li --why KSh:15000000000"]);
    let lift = "override --until 1d --by li --measure NONE --why id:20261130";
    let record = "activity record --kind GRANTED";
    for (node, command, expected) in [
        (&*acme, [FLAG, LOCAL, "--case-ref L-20261130"], "expected no identifier"),
        (&*acme, [FLAG, LOCAL, "--why id:20261130"], "expected no identifier"),
        (&*acme, [FLAG, LOCAL, "--rule-version 20261130"], "expected no identifier"),
        (&*acme, [record, "--customer C-1", "--case-ref 20261130/1"], "expected no identifier"),
        (&*acme, [lift, "--customer C-1", ""], "expected no identifier"),
        (&*acme, ["cure --kind REPAID", LOCAL, "--id-number 99000002"], "got several"),
        (&*acme, [FLAG, "--id-number 999999199001010016", ""], "Kenya"),
        (
            &*acme,
            ["explain", "--id-number KEN:99000002", "--id-number UGA:99000002"],
            "got several",
        ),
        (&*acme, [FLAG, "--id-number 1990-03-12", ""], "Kenya"),
        (&*acme, [FLAG, "--phone +25470000002", ""], "got a length of 11"),
        (&*bolt, [FLAG, "--device d", "--why KSh:15000000000"], "expected no identifier"),
        (&*bolt, [FLAG, LOCAL, ""], "China"),
    ] {
        let refused = attempt(node, &command);
        assert!(refused.code != Some(0) && refused.stderr.contains(expected), "{refused:?}");
    }

    set_country(bolt, "KE");
    for (node, has_changed) in [(acme, false), (bolt, true)] {
        node.restart().await;
        let warning = "country has changed from CHN to KEN";
        assert_eq!(node.log().contains(warning), has_changed);
        let config = node.path("node.toml");
        let doctor =
            program().args(["doctor", "--config", word(&config)]).output().expect("it runs");
        assert_eq!(String::from_utf8_lossy(&doctor.stdout).contains(warning), has_changed);
    }
}
