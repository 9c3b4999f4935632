//! The certificates that PostgreSQL's manual tells how to make, under "Creating Certificates".

use std::path::Path;
use std::process::Command;

use interlock_cluster::{Database, Settings};
use interlock_test_support::process::run;

use super::{Fixture, Outcome};

/// Makes `NAME.crt` and `NAME.key`. Without extensions, OpenSSL before 3.2 issues version 1.
const SCRIPT: &str = r#"
request() { openssl req -new -nodes -newkey "${key:-ec:curve}" -out $1.csr -keyout $1.key -subj "/CN=$2"; }
issue() {
    request $1 $2
    if [ $1 = $3 ]; then signer="-signkey $1.key"; else signer="-CA $3.crt -CAkey $3.key -CAcreateserial"; fi
    printf "$4" >extensions
    openssl x509 -req -in $1.csr -days ${days:-2} $signer ${4:+-extfile extensions} -out $1.crt
}
openssl ecparam -name prime256v1 -out curve
authority='basicConstraints=critical,CA:true\n'
openssl req -new -x509 -days 2 -nodes -out self.crt -keyout self.key -subj /CN=localhost
key=rsa:2048 issue root root root "$authority"
issue impostor root impostor "$authority"
issue intermediate intermediate root "$authority"
issue constrained constrained root "${authority}nameConstraints=permitted;DNS:example.org\n"
key=rsa:2048 issue direct localhost root
issue indirect localhost intermediate && cat intermediate.crt >>indirect.crt
issue evading localhost constrained && cat constrained.crt >>evading.crt
issue unnamed localhost root 'basicConstraints=CA:false\n'
issue by-leaf localhost unnamed && cat unnamed.crt >>by-leaf.crt
issue renamed localhost root 'subjectAltName=DNS:other.example.org\n'
days=-1 issue expired localhost root
"#;

fn read(directory: &Path, name: &str) -> std::io::Result<String> {
    std::fs::read_to_string(directory.join(name))
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and openssl"]
async fn the_manuals_certificates_are_accepted_and_wrong_ones_are_not() -> Outcome {
    let mut it = Fixture::new().await?;
    let directory = it.directory.path().to_owned();
    run(Command::new("bash")
        .args(["-ec", SCRIPT])
        .current_dir(&directory))?;
    let mut installed = ("", "");
    for (server, version, trusted, host, mode, error) in [
        ("self", "1.3", "self", "localhost", "full", ""),
        ("self", "1.3", "self", "127.0.0.1", "ca", ""),
        (
            "self",
            "1.3",
            "self",
            "127.0.0.1",
            "full",
            "use sslmode=verify-ca",
        ),
        (
            "self",
            "1.3",
            "root",
            "localhost",
            "ca",
            "add it to ca_file",
        ),
        ("direct", "1.3", "root", "localhost", "full", ""),
        (
            "direct",
            "1.3",
            "impostor",
            "localhost",
            "ca",
            "certificate",
        ),
        ("direct", "1.2", "root", "localhost", "full", ""),
        ("indirect", "1.2", "root", "localhost", "full", ""),
        (
            "indirect",
            "1.2",
            "impostor",
            "localhost",
            "full",
            "certificate",
        ),
        ("unnamed", "1.3", "root", "localhost", "full", ""),
        ("unnamed", "1.3", "root", "127.0.0.1", "full", "is for"),
        (
            "renamed",
            "1.3",
            "root",
            "localhost",
            "full",
            "not valid for name",
        ),
        ("renamed", "1.3", "root", "localhost", "ca", ""),
        ("by-leaf", "1.3", "root", "localhost", "ca", "certificate"),
        ("evading", "1.3", "root", "localhost", "full", "certificate"),
        ("expired", "1.3", "root", "localhost", "ca", "certificate"),
        ("expired", "1.3", "expired", "localhost", "ca", "Expired"),
    ] {
        if std::mem::replace(&mut installed, (server, version)) != installed {
            it.server
                .write_file("server.key", &read(&directory, &format!("{server}.key"))?)?;
            it.server
                .write_file("server.crt", &read(&directory, &format!("{server}.crt"))?)?;
            let settings = format!("ssl = on\nssl_max_protocol_version = 'TLSv{version}'\n");
            it.server.write_file("postgresql.auto.conf", &settings)?;
            it.server.restart()?;
        }
        let port = it.server.port();
        let database = Database::new(&Settings {
            url: format!("postgresql://interlock@{host}:{port}/postgres?sslmode=verify-{mode}"),
            password: None,
            ca_pem: Some(read(&directory, &format!("{trusted}.crt"))?.into_bytes()),
        })?;
        let got = database
            .exists()
            .await
            .err()
            .map_or_default(|it| it.to_string());
        let is_expected = got.contains(error) && got.is_empty() == error.is_empty();
        assert!(
            is_expected,
            "{server} by {trusted} at {host}, verify-{mode}: {got:?}"
        );
    }
    Ok(())
}
