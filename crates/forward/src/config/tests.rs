use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use super::*;

const NODE: &str = "source = '/acme'\n[node]\naddress = 'http://127.0.0.1:7200'\n";
const KAFKA: &str = "[kafka]\nbrokers = 'localhost:9092'\ntopic = 't'\n";
const WEBHOOK: &str = "[webhook]\nstate_directory = 's'\nsecret_file = 'webhook.secret'\n";

fn parse(text: &str) -> Result<(), String> {
    let directory = tempfile::tempdir().expect("a directory");
    let secret = format!("whsec_{}\n", "A".repeat(32));
    for (name, text, mode) in [
        ("webhook.secret", secret.as_str(), 0o640),
        ("watch.token", "hunter2\n", 0o600),
        ("kafka.password", "hunter2\n", 0o600),
        ("public", "hunter2\n", 0o644),
    ] {
        let path = directory.path().join(name);
        fs::write(&path, text).expect("the directory is writable");
        fs::set_permissions(path, fs::Permissions::from_mode(mode)).expect("the file exists");
    }
    Config::parse(text, Directory(directory.path()))
        .map(drop)
        .map_err(|it| format!("{it:#}"))
}

#[test]
fn deep_keys_are_refused() {
    let error = parse(&format!("{NODE}{}b = 1", "a.".repeat(20))).expect_err("it is too deep");
    assert!(
        error.contains("line 4") && error.contains("16 deep"),
        "{error}"
    );
}

#[tokio::test]
async fn the_samples_are_valid() {
    assert_eq!(
        parse(include_str!("../../../../node-config/forward/kafka.toml")),
        Ok(())
    );
    assert_eq!(
        parse(include_str!("../../../../node-config/forward/webhook.toml")),
        Ok(())
    );
}

#[tokio::test]
async fn errors_name_the_key_and_never_quote_a_secret() {
    let plain = format!("{KAFKA}security_protocol = 'PLAINTEXT'\n");
    let sasl =
        "sasl_mechanism = 'PLAIN'\nsasl_username = 'u'\nsasl_password_file = 'kafka.password'";
    let proxied = |url: &str, proxy: &str| format!("{WEBHOOK}url = '{url}'\nproxy = '{proxy}'\n");
    for (rest, expected) in [
        (String::new(), "either [kafka] or [webhook]"),
        (
            format!("{plain}{WEBHOOK}url = 'https://a.example'"),
            "either [kafka] or [webhook]",
        ),
        (KAFKA.to_owned(), "missing field `security_protocol`"),
        (
            format!("{plain}sasl_password = 'hunter2'"),
            "line 8: unknown field `sasl_password`",
        ),
        (format!("token_file = 'public'\n{plain}"), "run chmod o="),
        (
            format!("token_file = 'absent'\n{plain}"),
            "node.token_file: cannot read",
        ),
        (
            format!("resync_interval = 'soon'\n{plain}"),
            "node.resync_interval: expected a dur",
        ),
        (
            format!("resync_interval = '0s'\n{plain}"),
            "node.resync_interval: expected more",
        ),
        (format!("{plain}cursor_topic = 't'"), "kafka.cursor_topic"),
        (format!("{plain}cursor_topic = 'a b'"), "kafka.cursor_topic"),
        (
            format!("{plain}ca_file = 'public'"),
            "need security_protocol SSL or SASL_SSL",
        ),
        (format!("{plain}{sasl}"), "need security_protocol SASL_SSL"),
        (
            format!("{KAFKA}security_protocol = 'SASL_SSL'"),
            "SASL needs sasl_mechanism",
        ),
        (
            format!("{KAFKA}security_protocol = 'SASL_PLAINTEXT'\n{sasl}"),
            "unencrypted",
        ),
        (
            format!("{KAFKA}security_protocol = 'SSL'\nkey_file = 'watch.token'"),
            "both",
        ),
        (
            format!("{WEBHOOK}url = 'ftp://a.example'"),
            "webhook.url: expected https://",
        ),
        (
            format!("{WEBHOOK}url = 'http://a.example'"),
            "allow_private_addresses",
        ),
        (
            format!("{WEBHOOK}url = 'https://u:hunter2@a.example'"),
            "user name",
        ),
        (format!("{WEBHOOK}url = 'https://a.example:99999'"), "port"),
        (
            format!("{WEBHOOK}url = 'https://127.0.0.1/hunter2'"),
            "allow_private_addresses",
        ),
        (
            format!("{WEBHOOK}url = 'https://[::1]/'"),
            "allow_private_addresses",
        ),
        (
            format!("{WEBHOOK}url = 'https://a.example'\nmax_in_flight = 0"),
            "max_in_flight",
        ),
        (
            proxied("https://a.example", "http://u:hunter2@p:1"),
            "webhook.proxy: expected http://",
        ),
        (
            proxied("https://a.example", "http://p:1"),
            "set allow_private_addresses",
        ),
        (
            proxied("http://a.example", "http://p:1") + "allow_private_addresses = true",
            "webhook.proxy: it has no effect",
        ),
        (
            format!("{WEBHOOK}url = 'https://a.example'").replace("webhook.secret", "watch.token"),
            "webhook.secret_file: line 1",
        ),
    ] {
        let error = parse(&format!("{NODE}{rest}")).expect_err(&rest);
        assert!(
            error.contains(expected) && !error.contains("hunter2"),
            "{rest}\n{error}"
        );
    }
}
