//! The caller that a request without a token gets.

use tonic::Code;

use super::*;

const LOOKUP: &str = "/interlock.v1.Platform/Lookup";
const HEALTH: &str = "/grpc.health.v1.Health/Check";
const TCP: (bool, Time) = (false, Time::MIN);
const SOCKET: (bool, Time) = (true, Time::MIN);

fn admit(access: &Access, path: &str, listener: (bool, Time)) -> Result<Caller, Code> {
    let admitted = access.admit(path, &HeaderMap::new(), listener);
    admitted
        .map(|call| call.caller)
        .map_err(|status| status.code())
}

fn without_tokens() -> Access {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let file = directory.path().join("tokens.toml");
    Access::open(&file, SecretAccess::Owner).expect("no tokens yet")
}

#[test]
fn only_the_owner_of_the_socket_needs_no_token() {
    let access = without_tokens();
    assert!(matches!(
        admit(&access, LOOKUP, TCP),
        Err(Code::Unauthenticated)
    ));
    assert!(matches!(admit(&access, LOOKUP, SOCKET), Ok(Caller::Owner)));
    assert!(matches!(admit(&access, HEALTH, TCP), Ok(Caller::Guest)));
}

#[test]
fn a_method_without_an_access_rule_is_refused() {
    let access = without_tokens();
    let admitted = admit(&access, "/interlock.v1.Platform/Unlisted", TCP);
    assert!(matches!(admitted, Err(Code::Unimplemented)));
}
