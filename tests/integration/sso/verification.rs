//! Each check of an ID token, without a node.

use interlock_oidc::{IdToken, KeySet, known_backdating_secs, secure_url};
use serde_json::json;

use super::issuer::{ISSUER, Issuer, now};

fn verify(key_set: &str, token: &str, now: i64) -> Result<i64, String> {
    let keys = KeySet::parse(key_set.as_bytes()).expect("a key set");
    let identity = IdToken::parse(token).and_then(|it| it.verify(&keys, ISSUER, "console", 0, now));
    identity
        .map(|it| it.valid_until)
        .map_err(|error| error.to_string())
}

#[test]
fn an_id_token_needs_the_right_issuer_audience_and_age() {
    let (issuer, now) = (Issuer::new("a"), now());
    let check = |claims| verify(&issuer.key_set(), &issuer.token(&claims), now);
    assert_eq!(check(json!({"iat": now - 299})), Ok(now + 1));
    assert_eq!(
        check(json!({"iat": now + 30, "exp": now + 60})),
        Ok(now + 60)
    );
    assert!(check(json!({"aud": ["console"]})).is_ok());
    assert!(check(json!({"aud": ["wiki", "console"], "azp": "console"})).is_ok());
    for (claims, expected) in [
        (json!({"iss": format!("{ISSUER}/")}), "issuer"),
        (json!({"aud": "wiki", "azp": "console"}), "audience"),
        (json!({"aud": ["wiki", "console"]}), "audience"),
        (json!({"azp": "wiki"}), "audience"),
        (json!({"iat": now - 300}), "older than 300"),
        (json!({"exp": now}), "expired"),
        (json!({"iat": now + 31}), "future"),
        (json!({"iat": i64::MAX}), "future"),
        (json!({"nbf": now + 31}), "future"),
        (json!({"iat": null}), "invalid type"),
        (json!({"exp": null}), "invalid type"),
        (json!({"sub": null}), "invalid type"),
    ] {
        let error = check(claims).expect_err(expected);
        assert!(error.contains(expected), "{expected}: {error}");
    }
}

#[test]
fn only_entras_issuers_are_known_to_date_tokens_back() {
    for (issuer, expected) in [
        ("https://login.microsoftonline.com/tenant/v2.0", 300),
        ("https://login.partner.microsoftonline.cn/tenant/v2.0", 300),
        ("https://sts.windows.net/tenant/", 300),
        ("https://login.microsoftonline.com.example/tenant/v2.0", 0),
        ("https://login.microsoftonline.com@a.example", 0),
        ("https://a.example/login.microsoftonline.com", 0),
    ] {
        assert_eq!(known_backdating_secs(issuer), expected, "{issuer}");
    }
}

#[test]
fn a_path_leads_into_nested_claims_whose_names_may_have_dots() {
    let issuer = Issuer::new("a");
    let keys = KeySet::parse(issuer.key_set().as_bytes()).expect("a key set");
    let token = issuer.token(&json!({
        "realm_access": {"roles": ["risk", "desk"]},
        "https://a.example/apps": {"risk.console": {"name": "li"}},
        "a.b": "literal",
        "_claim_names": {"teams": "src1"},
        "a": {"b": "nested"},
    }));
    let identity =
        IdToken::parse(&token).and_then(|it| it.verify(&keys, ISSUER, "console", 0, now()));
    let identity = identity.expect("a valid token");
    assert_eq!(identity.texts("realm_access.roles"), ["risk", "desk"]);
    assert_eq!(
        identity.text("https://a.example/apps.risk.console.name"),
        Some("li")
    );
    assert_eq!(identity.text("a.b"), Some("literal"));
    assert!(identity.is_withheld("teams") && !identity.is_withheld("roles"));
    for path in [
        "realm_access",
        "realm_access.",
        "realm_access.roles.0",
        "roles",
        ".",
    ] {
        assert!(identity.texts(path).is_empty(), "{path}");
    }
}

#[test]
fn only_the_providers_signature_makes_an_id_token() {
    let (issuer, claims) = (Issuer::new("a"), json!({}));
    let (keys, token) = (issuer.key_set(), issuer.token(&claims));
    let is_valid = |token: &str| verify(&keys, token, now()).is_ok();
    assert!(
        is_valid(&token) && is_valid(&issuer.sign(&json!({"alg": "ES256", "typ": "JWT"}), &claims))
    );
    assert!(!is_valid(&Issuer::new("a").token(&claims)));
    assert!(verify(&keys.replace("\"sig\"", "\"enc\""), &token, now()).is_err());
    for header in [
        json!({"alg": "none"}),
        json!(["ES256", "a", null, null]),
        json!({"alg": "HS256"}),
        json!({"alg": "RS256"}),
        json!({"alg": "ES256", "kid": "b"}),
        json!({"alg": "ES256", "typ": "at+jwt"}),
        json!({"alg": "ES256", "crit": ["b64"]}),
    ] {
        assert!(!is_valid(&issuer.sign(&header, &claims)), "{header}");
    }
    for at in 0..token.len() {
        let mut changed = token.clone();
        changed.replace_range(at..=at, if &token[at..=at] == "A" { "B" } else { "A" });
        assert!(!is_valid(&changed) && !is_valid(&token[..at]), "byte {at}");
    }
}

#[test]
fn a_provider_needs_tls_except_on_loopback() {
    for url in [
        "https://a.example/x",
        "http://localhost:1",
        "http://127.0.0.2",
        "http://[::1]",
    ] {
        assert!(secure_url(url).is_ok(), "{url}");
    }
    for url in [
        "http://a.example",
        "http://localhost@a.example",
        "http://192.0.2.1",
        "a.example",
    ] {
        assert!(secure_url(url).is_err(), "{url}");
    }
}
