//! ID tokens. The target signs its input, because a fuzzer would never get past the signature.

use std::sync::LazyLock;

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD as BASE64;
use interlock_oidc::{IdToken, Identity, KeySet};
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair as _};
use serde_json::{Value, json};

use crate::first_line;

const ISSUER: &str = "https://sso.test";
const CLIENT: &str = "console";
const VALID: &[u8] = include_bytes!("../corpus/id_token/valid");
const NOW: i64 = 1_000;
const BACKDATING_SECS: u32 = 60;
/// Five minutes, the allowance for backdating, and 30 seconds for the provider's clock.
const MAX_VALIDITY_SECS: i64 = 390;

/// No verdict depends on which key this is.
static PROVIDER: LazyLock<(EcdsaKeyPair, KeySet)> = LazyLock::new(|| {
    let algorithm = &ECDSA_P256_SHA256_FIXED_SIGNING;
    let random = SystemRandom::new();
    let key = EcdsaKeyPair::generate_pkcs8(algorithm, &random).expect("randomness");
    let key = EcdsaKeyPair::from_pkcs8(algorithm, key.as_ref(), &random).expect("a new key");
    let (x, y) = key.public_key().as_ref()[1..].split_at(32);
    let [x, y] = [x, y].map(|coordinate| BASE64.encode(coordinate));
    let keys = json!({ "keys": [{ "kty": "EC", "crv": "P-256", "kid": "k", "x": x, "y": y }] });
    (
        key,
        KeySet::parse(keys.to_string().as_bytes()).expect("a key set"),
    )
});

/// A token's header on one line, and then its claims. The input is also tried as a whole token, and as a
/// key set.
///
/// - Nothing is accepted without the provider's signature, or with other keys.
/// - An accepted token is from the issuer and for this client, has begun, and ends within minutes.
pub fn id_token(bytes: &[u8]) {
    assert!(verify(&String::from_utf8_lossy(bytes), &PROVIDER.1).is_none());
    if let Ok(keys) = KeySet::parse(bytes) {
        assert!(verify(&sign(VALID), &keys).is_none());
    }
    let Some(identity) = verify(&sign(bytes), &PROVIDER.1) else {
        return;
    };
    let claims: Value = serde_json::from_slice(first_line(bytes).1).expect("JSON");
    assert_eq!(claims["iss"], ISSUER);
    assert_eq!(claims["sub"], identity.subject);
    assert!(identity.texts("aud").contains(&CLIENT));
    assert!(claims["azp"].is_null() || claims["azp"] == CLIENT);
    assert!(claims["nbf"].as_i64() <= Some(NOW + 30));
    assert!(claims["exp"].as_i64() >= Some(identity.valid_until));
    assert!((1..=MAX_VALIDITY_SECS).contains(&(identity.valid_until - NOW)));
    // The subject doubles as an arbitrary claim path.
    let path = &identity.subject;
    assert!(
        identity
            .text(path)
            .is_none_or(|text| identity.texts(path) == [text])
    );
}

fn sign(input: &[u8]) -> String {
    let (header, claims) = first_line(input);
    let signed = format!("{}.{}", BASE64.encode(header), BASE64.encode(claims));
    let signature = PROVIDER
        .0
        .sign(&SystemRandom::new(), signed.as_bytes())
        .expect("randomness");
    format!("{signed}.{}", BASE64.encode(signature))
}

fn verify(token: &str, keys: &KeySet) -> Option<Identity> {
    IdToken::parse(token)
        .ok()?
        .verify(keys, ISSUER, CLIENT, BACKDATING_SECS, NOW)
        .ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_valid_seed_is_accepted() {
        assert!(verify(&sign(VALID), &PROVIDER.1).is_some());
    }
}
