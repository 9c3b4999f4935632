//! The web console beside a cluster without its database.

use crate::cluster::fixture::Cluster;
use crate::support::commands::CONSENT;
use crate::support::console_session::ConsoleSession;
use crate::support::consortium::Consortium;
use crate::support::tokens::create;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn staff_look_up_and_explain_while_the_database_is_down() {
    let mut consortium = Consortium::found(&["acme"]);
    let mut cluster = Cluster::start(&mut consortium).await;
    let token = create(
        &cluster.nodes[0],
        "li",
        &["--role", "review", "--person", "li"],
    );
    let overriding =
        "review override --phone 13912345678 --measure LOCK --until 1d --by li --why stolen-phone";
    cluster.nodes[0].ask(overriding).success();
    for node in &cluster.nodes {
        assert_eq!(
            node.ask(&format!("lookup --phone 13912345678 {CONSENT}"))
                .json["decisions"][0]["apply"],
            "LOCK"
        );
    }
    cluster.postgres.kill();
    for node in &cluster.nodes {
        node.reports("the outage", |it| !it.database_error.is_empty())
            .await;
    }

    let nodes: Vec<_> = cluster
        .addresses
        .iter()
        .map(|it| format!("http://{}", it.api))
        .collect();
    let console = ConsoleSession::start(&consortium, &nodes.join(","), &token).await;
    let found = console.post("/borrower", "q=13912345678&purpose=ENQUIRY&consent=K-1");
    assert_eq!(found.status, 303, "{found:?}");
    for (path, text) in [
        ("/", "You can still look up"),
        (&found.headers["location"], "stolen-phone"),
    ] {
        let page = console.get(path);
        let has_banner = page.body.contains("id=\"degraded\"");
        assert!(
            page.status == 200 && has_banner && page.body.contains(text),
            "{page:?}"
        );
    }
}
