//! TLS, passwords and Unix sockets.

use std::sync::{Arc, Mutex};

use interlock_cluster::{Database, Error, Settings};
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, IsCa, KeyPair};

use super::{Fixture, Outcome, connect, eventually};

fn authority() -> Outcome<CertifiedIssuer<'static, KeyPair>> {
    let mut parameters = CertificateParams::new([])?;
    parameters.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    Ok(CertifiedIssuer::self_signed(
        parameters,
        KeyPair::generate()?,
    )?)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn tls_is_verified_and_passwords_stay_out_of_errors() -> Outcome {
    let mut it = Fixture::new().await?;
    let (trusted, other, port) = (authority()?, authority()?, it.server.port());
    let open = |credentials: &str, host: &str, password: Option<&str>, ca: Option<String>| {
        Database::new(&Settings {
            url: format!(
                "postgresql://{credentials}@{host}:{port}/postgres?sslmode={}",
                if ca.is_some() {
                    "verify-full&channel_binding=require"
                } else {
                    "disable"
                }
            ),
            password: password.map(|it| it.to_owned().into()),
            ca_pem: ca.map(String::into_bytes),
        })
    };
    let refusal = async |database: Database| {
        let error = database.exists().await.expect_err("refused");
        let text = format!("{error} {database:?}");
        assert!(!text.contains("hunter"), "{text}");
        text
    };
    let downgraded = open("interlock", "127.0.0.1", None, Some(trusted.pem()))?;
    assert!(refusal(downgraded).await.contains("does not support TLS"));

    let key = KeyPair::generate()?;
    let certificate =
        CertificateParams::new(["127.0.0.1".to_owned()])?.signed_by(&key, &trusted)?;
    it.server.write_file("server.key", &key.serialize_pem())?;
    it.server.write_file("server.crt", &certificate.pem())?;
    it.server.write_file(
        "pg_hba.conf",
        "hostssl all all 127.0.0.1/32 scram-sha-256\n",
    )?;
    // An ordinary role that only owns its schema.
    it.sql("CREATE ROLE member LOGIN PASSWORD 'hunter@2'; CREATE SCHEMA AUTHORIZATION member")?;
    it.sql("ALTER SYSTEM SET ssl = on")?;
    it.server.restart()?;

    for (credentials, password) in [("member:hunter%402", None), ("member", Some("hunter@2"))] {
        it.database = open(credentials, "127.0.0.1", password, Some(trusted.pem()))?;
        if password.is_none() {
            it.database.create(&it.keys, false).await?;
        }
        it.lead("a").await?.append(&vec![1; 100_000], b"").await?;
        it.database.prune(std::time::Duration::from_secs(2)).await?;
        it.database.roster().await?;
    }
    assert_eq!(it.payloads(it.start).await?.len(), 2);
    for (credentials, host, ca, cause) in [
        (
            "member:hunter3",
            "127.0.0.1",
            Some(trusted.pem()),
            "password authentication failed",
        ),
        (
            "member:hunter%402",
            "127.0.0.1",
            Some(other.pem()),
            "invalid peer certificate",
        ),
        (
            "member:hunter%402",
            "localhost",
            Some(trusted.pem()),
            "not valid for name",
        ),
        ("member:hunter%402", "127.0.0.1", None, "pg_hba.conf"),
    ] {
        let text = refusal(open(credentials, host, None, ca)?).await;
        assert!(text.contains(cause), "{text}");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn a_unix_socket_needs_no_tls() -> Outcome {
    let mut it = Fixture::new().await?;
    let directory = it.sql("SHOW data_directory")?;
    it.server.set("unix_socket_directories", &directory)?;
    it.server.restart()?;
    let port = it.server.port();
    let database = connect(&format!(
        "postgresql://interlock@/postgres?host={directory}&port={port}"
    ))?;
    assert!(
        eventually(async || database.exists().await)
            .await?
            .is_some()
    );
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn each_connection_uses_the_password_of_that_moment() -> Outcome {
    let mut it = Fixture::new().await?;
    it.sql("CREATE ROLE member SUPERUSER LOGIN PASSWORD 'new'")?;
    it.server
        .write_file("pg_hba.conf", "host all all 127.0.0.1/32 scram-sha-256\n")?;
    it.server.restart()?;
    let url = it.server.url("postgres").replace("interlock@", "member@");
    let with = |password: &str| Settings {
        url: url.clone(),
        password: Some(password.to_owned().into()),
        ca_pem: None,
    };
    let file = Arc::new(Mutex::new(Ok(with("old"))));
    let read = Arc::clone(&file);
    let database =
        Database::with_reload(&with("old"), move || read.lock().expect("no panic").clone())?;
    assert!(matches!(
        database.exists().await,
        Err(Error::WrongPassword(_))
    ));
    for content in [
        Ok(with("new")),
        Err("the file is being replaced".to_owned()),
    ] {
        *file.lock().expect("no panic") = content;
        it.server.restart()?;
        assert!(
            eventually(async || database.exists().await)
                .await?
                .is_some()
        );
    }
    Ok(())
}
