//! Validation of the settings. Nothing here connects.

use interlock_cluster::Settings;

fn settings(url: &str) -> Settings {
    Settings {
        url: url.to_owned(),
        password: None,
        ca_pem: None,
    }
}

fn refusal(settings: &Settings) -> String {
    let error = settings.check().expect_err("the settings are invalid");
    format!("{error} {error:?} {settings:?}")
}

#[test]
fn plain_connections_to_other_hosts_must_be_asked_for() {
    for url in [
        "postgresql://u@localhost/db",
        "postgres://u:p%40ss@127.0.0.1:5433,[::1]/db?options=-csearch_path%3Da",
        "postgresql:///db?host=/run/postgresql",
        "postgresql://u@db1.invalid,db2.invalid/db?sslmode=disable&target_session_attrs=read-write",
    ] {
        assert_eq!(settings(url).check(), Ok(()), "{url}");
    }
    for url in [
        "postgresql://u@localhost,db.invalid/db",
        "postgresql://db.invalid?sslmode=prefer",
    ] {
        assert!(
            refusal(&settings(url)).contains("would not be encrypted"),
            "{url}"
        );
    }
}

#[test]
fn refusals_name_the_cause_and_never_the_password() {
    for (url, cause) in [
        ("host=localhost password=hunter2", "must begin with"),
        ("postgresql://u:hunter2@/db", "no host"),
        ("postgresql://u:hunter2@localhost:x/db", "port"),
        ("postgresql://u:a@hunter2@localhost/db", "%40"),
        ("postgresql://localhost:5432/db?password=a@hunter2", "%40"),
        (
            "postgresql://u@localhost/db?password=a&hunter2=b",
            "invalid URL",
        ),
        (
            "postgresql://u:hunter2@localhost/db?sslmode=verify-ca",
            "needs ca_file",
        ),
        (
            "postgresql://u:hunter2@localhost/db?sslrootcert=ca.pem",
            "name that file in ca_file",
        ),
        (
            "postgresql://u:hunter2@localhost/db?connect_timeout=5",
            "connect_timeout",
        ),
        (
            "postgresql://u:hunter2@db.invalid/db",
            "would not be encrypted",
        ),
    ] {
        let text = refusal(&settings(url));
        assert!(
            text.contains(cause) && !text.contains("hunter2"),
            "{url}: {text}"
        );
    }
}

#[test]
fn contradictions_are_refused() {
    let password = Some("other".to_owned().into());
    let twice = Settings {
        password,
        ..settings("postgresql://u:p@localhost/db")
    };
    assert!(refusal(&twice).contains("both a password"));
    let with_ca = |url| Settings {
        ca_pem: Some(b"nothing".to_vec()),
        ..settings(url)
    };
    assert!(refusal(&with_ca("postgresql://localhost?sslmode=disable")).contains("contradicts"));
    assert!(refusal(&with_ca("postgresql://localhost")).contains("no certificate"));
}
