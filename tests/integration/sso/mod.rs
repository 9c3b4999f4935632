//! ID tokens at the node's API. `tests/console` covers signing in at a real provider.

pub(crate) mod issuer;
mod verification;

use interlock_client::{Client, Options};
use interlock_wire::v1::{self, Role};
use serde_json::json;

use crate::eventually;
use crate::support::commands::{audit_log, cli};
use crate::support::consortium::Consortium;
use crate::support::curl::curl;
use crate::support::hostile::reason;
use crate::support::node::Node;
use crate::support::process::reserve_address;
use crate::support::tokens::{create, with_token};
use issuer::{ISSUER, Issuer, now};

/// An override that needs no second person.
const OVERRIDE: &str =
    "review override --device d-1 --measure REVIEW --until 1d --by desk --why theft";

fn configured(issuer: &Issuer) -> Consortium {
    let consortium = Consortium::found(&["acme"]);
    issuer.configure(&consortium.nodes[0]);
    consortium
}

async fn start(consortium: &mut Consortium) -> &Node {
    let node = &mut consortium.nodes[0];
    node.start();
    node.answers().await;
    node
}

/// Who the node takes a token's holder for, or the reason of its refusal.
pub(crate) async fn caller(node: &Node, token: &str) -> Result<v1::Token, String> {
    let mut client =
        v1::casework_client::CaseworkClient::new(node.channel().await.expect("it answers"));
    let answer = client
        .get_caller(with_token(v1::GetCallerRequest {}, token))
        .await;
    answer
        .map(|it| it.into_inner().token.expect("a token"))
        .map_err(|status| reason(&status))
}

#[tokio::test]
async fn groups_give_roles_and_the_audit_log_names_the_person() {
    let (issuer, metrics) = (Issuer::new("a"), reserve_address());
    let mut consortium = configured(&issuer);
    consortium.nodes[0].edit(
        "node.toml",
        "[sso]",
        &format!("[metrics]\nlisten = \"{metrics}\"\n[sso]"),
    );
    let acme = start(&mut consortium).await;
    let token = issuer.token(&json!({}));
    let shown = caller(acme, &token).await.expect("a valid token");
    assert_eq!(
        (&*shown.name, &*shown.person, shown.backend),
        ("sso/李娜", "李娜", false)
    );
    assert!(shown.roles().eq([Role::Watch, Role::Review]));
    cli(acme, &token, OVERRIDE).expect("a reviewer may override");
    assert_eq!(audit_log(acme).await[0].by, "sso/李娜: desk");
    let refused = cli(acme, &issuer.token(&json!({"groups": "desk"})), OVERRIDE);
    assert!(
        refused
            .expect_err("a clerk may not")
            .contains("needs the role review")
    );
    for (claims, expected) in [
        (json!({"groups": ["canteen"]}), "MISSING_ROLE"),
        (json!({"groups": null}), "MISSING_ROLE"),
        (json!({"iat": now() - 300}), "BAD_TOKEN"),
        (json!({"name": null}), "BAD_TOKEN"),
        (json!({"name": "li\nna"}), "BAD_TOKEN"),
        (json!({"name": "x".repeat(61)}), "BAD_TOKEN"),
    ] {
        assert_eq!(
            caller(acme, &issuer.token(&claims)).await,
            Err(expected.to_owned()),
            "{claims}"
        );
    }
    let metrics = curl(&[&format!("http://{metrics}/metrics")]).body;
    assert!(
        metrics.contains("token=\"sso/*\"") && !metrics.contains("李娜"),
        "{metrics}"
    );
}

/// The node has the keys in a file, so it does not contact the issuer.
#[tokio::test]
async fn the_allowance_for_backdating_extends_a_tokens_age_but_not_its_expiry() {
    const ENTRA: &str = "https://login.microsoftonline.com/tenant/v2.0";
    let issuer = Issuer::new("a");
    for (name, setting, max_age) in [
        (ENTRA, "", 600),
        (ENTRA, "backdating_allowance = \"0s\"", 300),
        (ISSUER, "backdating_allowance = \"2m\"", 420),
    ] {
        let mut consortium = configured(&issuer);
        consortium.nodes[0].edit(
            "node.toml",
            &format!("{ISSUER}\""),
            &format!("{name}\"\n{setting}"),
        );
        let acme = start(&mut consortium).await;
        let now = now();
        let ends = async |age: i64, exp: i64| {
            let token = issuer.token(&json!({"iss": name, "iat": now - age, "exp": now + exp}));
            caller(acme, &token)
                .await
                .map(|it| it.expires_at.expect("an end").seconds - now)
        };
        assert_eq!(ends(max_age - 300, 3600).await, Ok(300), "{name} {setting}");
        assert_eq!(ends(max_age - 300, 200).await, Ok(200), "{name} {setting}");
        assert_eq!(
            ends(max_age, 3600).await,
            Err("BAD_TOKEN".to_owned()),
            "{name} {setting}"
        );
    }
}

#[tokio::test]
async fn a_stream_ends_with_its_id_token_and_a_renewal_reaches_running_work() {
    let issuer = Issuer::new("a");
    let mut consortium = configured(&issuer);
    let address = start(&mut consortium)
        .await
        .api()
        .parse()
        .expect("an address");
    let session = Client::connect(&address, Options::default())
        .await
        .expect("it answers");
    let import = session.clone();
    let mut stream = eventually("a stream opens before its token is too old", async || {
        session
            .replace_token(&issuer.token(&json!({"iat": now() - 298})))
            .expect("plain text");
        import
            .stream(&v1::WatchDecisionsRequest::default())
            .await
            .map_err(|it| it.to_string())
    })
    .await;
    let ended = loop {
        match stream.next().await {
            Ok(message) => assert!(message.is_some(), "it says why it ends"),
            Err(error) => break error,
        }
    };
    assert_eq!(ended.code(), Some(tonic::Code::Unauthenticated));
    import
        .call(&v1::GetCallerRequest {})
        .await
        .expect_err("the token is too old");
    session
        .replace_token(&issuer.token(&json!({})))
        .expect("plain text");
    import
        .call(&v1::GetCallerRequest {})
        .await
        .expect("the token was renewed");
}

#[tokio::test]
async fn a_new_key_replaces_the_old_one_and_a_damaged_file_does_not() {
    let (old, new) = (Issuer::new("a"), Issuer::new("b"));
    let mut consortium = configured(&old);
    let acme = start(&mut consortium).await;
    let [old_token, new_token] = [&old, &new].map(|it| it.token(&json!({})));
    std::fs::write(acme.path("keys.json"), "{").expect("a writable file");
    caller(acme, &new_token)
        .await
        .expect_err("its key is unknown");
    let is_logged = || {
        acme.log()
            .contains("cannot load the identity provider's keys")
    };
    eventually("the reload fails", async || {
        is_logged().then_some(()).ok_or_else(|| acme.log())
    })
    .await;
    caller(acme, &old_token).await.expect("its key was kept");
    std::fs::write(acme.path("keys.json"), new.key_set()).expect("a writable file");
    eventually("the new key is loaded", async || {
        caller(acme, &new_token).await
    })
    .await;
    caller(acme, &old_token)
        .await
        .expect_err("its key was withdrawn");
}

#[tokio::test]
async fn a_provider_that_never_answers_does_not_affect_backends() {
    let silent = std::net::TcpListener::bind("127.0.0.1:0").expect("a free port");
    let url = format!(
        "keys_url = \"http://{}/jwks\"",
        silent.local_addr().expect("it is bound")
    );
    let mut consortium = configured(&Issuer::new("a"));
    consortium.nodes[0].edit("node.toml", "keys_file = \"keys.json\"", &url);
    let acme = start(&mut consortium).await;
    let backend = create(acme, "loans", &["--role", "review", "--backend"]);
    cli(acme, &backend, OVERRIDE).expect("stored tokens need no provider");
    assert!(consortium.nodes[0].terminate().await.success());
}

#[test]
fn unusable_settings_are_refused() {
    let consortium = configured(&Issuer::new("a"));
    let acme = &consortium.nodes[0];
    for (from, to, expected) in [
        (
            "name_claim",
            "backdating_allowance = \"11m\"\nname_claim",
            "at most 10m",
        ),
        (ISSUER, "http://login.example", "sso.issuer"),
        (
            "[sso]",
            "[sso]\nproxy = 'http://u:p@localhost:1'",
            "sso.proxy: expected http://",
        ),
        (
            "[sso]",
            "[sso]\nproxy = 'http://localhost:1'",
            "sso.proxy: it has no effect",
        ),
        ("\"watch\"", "\"admin\"", "expected a role"),
        ("keys.json", "missing.json", "missing.json"),
        (
            "keys_file",
            "keys_url = \"https://localhost\"\nkeys_file",
            "neither keys_url",
        ),
    ] {
        acme.edit("node.toml", from, to);
        let error = cli(acme, "", "node run --check --config node.toml").expect_err(to);
        assert!(error.contains(expected), "{error}");
        acme.edit("node.toml", to, from);
    }
}
