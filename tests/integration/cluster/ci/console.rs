//! The web console beside a cluster without its database.

use std::process::Stdio;

use crate::cluster::fixture::Cluster;
use crate::consortium::Consortium;
use crate::governed::word;
use crate::json::curl;
use crate::node::program;
use crate::process::{Process, reserve_address};
use crate::tokens::create;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn staff_look_up_and_explain_while_the_database_is_down() {
    let mut consortium = Consortium::found(&["acme"]);
    let mut cluster = Cluster::start(&mut consortium).await;
    let token = create(&cluster.nodes[0], "li", &["--role", "review"]);
    let overriding =
        "override --phone 13912345678 --measure LOCK --until 1d --by li --why stolen-phone";
    cluster.nodes[0].ask(overriding).success();
    for node in &cluster.nodes {
        assert_eq!(node.ask("lookup --phone 13912345678").json["decisions"][0]["apply"], "LOCK");
    }
    cluster.postgres.kill();
    for node in &cluster.nodes {
        node.reports("the outage", |it| !it.database_error.is_empty()).await;
    }

    let (address, cookies) = (reserve_address(), consortium.path("cookies"));
    let nodes: Vec<_> = cluster.addresses.iter().map(|it| format!("http://{}", it.api)).collect();
    let mut command = program();
    command.args(["console", "--lang", "en", "--listen", &address, "--node", &nodes.join(",")]);
    let console = Process::spawn(command.stdout(Stdio::null()), consortium.path("console.log"));
    console.wait_for("the console listens", || std::net::TcpStream::connect(&address).ok()).await;
    let request = |path: &str, form: &[&str]| {
        let (url, origin) =
            (format!("http://{address}{path}"), format!("origin: http://{address}"));
        curl(&[&[&url, "-H", &origin, "-b", word(&cookies), "-c", word(&cookies)], form].concat())
    };
    assert_eq!(request("/sign-in", &["-d", &format!("token={token}")]).status, 303);
    let found = request("/borrower", &["-d", "q=13912345678&purpose=ENQUIRY"]);
    assert_eq!(found.status, 303, "{found:?}");
    for (path, text) in
        [("/", "You can still look up"), (&found.headers["location"], "stolen-phone")]
    {
        let page = request(path, &[]);
        let has_banner = page.body.contains("id=\"degraded\"");
        assert!(page.status == 200 && has_banner && page.body.contains(text), "{page:?}");
    }
}
