//! Today's commands at a released node, and that node's customers, actions and keys after an upgrade.

use super::{
    CUSTOMER, FLAG, ID, PHONE, assert_applies, attempt, cli, length, lift, register, set_override,
};
use crate::released::releases::RELEASE_C1959F6;
use crate::support::consortium::Consortium;

#[tokio::test]
#[ignore = "needs an older release: runs in `scripts/test full`"]
async fn a_released_node_works_or_fails_clearly_and_its_rows_survive() {
    let Some(released) = RELEASE_C1959F6.program() else {
        return;
    };
    let mut consortium =
        Consortium::found(&["acme"]).rewrite_charter(|text| text.replace("rules = 3", "rules = 2"));
    let acme = &mut consortium.nodes[0];
    acme.start_program(&released);
    acme.answers().await;
    acme.signs().await;
    register(acme, CUSTOMER);
    let write = [FLAG, "--device dev-7 --idempotency-key k"];
    cli(acme, &write);
    set_override(acme, PHONE, "LOCK");
    assert_eq!(length(&cli(acme, &["review local", ID])["subjects"]), 0);
    for command in [
        "lookup",
        "explain",
        "flag get",
        "flag get --case-ref L-1",
        "review local",
        "cure --kind REPAID",
        "lift override --by li --why test",
    ] {
        let done = attempt(acme, &[command, "--customer C-1"]);
        assert!(
            done.code == Some(5) && done.stderr.contains("upgrade"),
            "{command}: {done:?}"
        );
    }

    acme.terminate().await;
    acme.start();
    acme.answers().await;
    acme.signs().await;
    assert_eq!(cli(acme, &write)["repeated_request"], true);
    assert_applies(acme, ID, "LOCK");
    set_override(acme, ID, "REVIEW");
    assert_applies(acme, "--customer C-1", "REVIEW");
    lift(acme, "--customer C-1");
    assert_applies(acme, ID, "NONE");
    assert_eq!(register(acme, CUSTOMER)["unchanged"], 1);
}
