//! A configuration with retired keys.

use crate::support::consortium::Consortium;

#[tokio::test]
async fn a_node_with_retired_keys_answers_and_warns_once() {
    let mut consortium = Consortium::found(&["acme"]);
    let acme = &mut consortium.nodes[0];
    acme.edit("node.toml", "charter = ", "compact_rows = 'no'\ncharter = ");
    acme.start_told(&[("INTERLOCK__BATCHED_ROWS", "false")]);
    acme.answers().await;

    let log = acme.log();
    let warnings: Vec<_> = log
        .lines()
        .filter(|it| it.contains("retired settings"))
        .collect();
    assert!(
        matches!(warnings[..], [line] if line.contains("batched_rows, compact_rows")),
        "{log}"
    );
}
