//! Signs ID tokens as an identity provider does.

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair as _};
use serde_json::{Value, json};

use crate::support::node::Node;

/// Only a name: every test gives the node another source of keys.
pub(super) const ISSUER: &str = "https://localhost/acme";

pub(crate) struct Issuer {
    key_id: &'static str,
    key: EcdsaKeyPair,
}

impl Issuer {
    pub(crate) fn new(key_id: &'static str) -> Self {
        let (algorithm, random) = (&ECDSA_P256_SHA256_FIXED_SIGNING, SystemRandom::new());
        let key = EcdsaKeyPair::generate_pkcs8(algorithm, &random).expect("randomness");
        let key = EcdsaKeyPair::from_pkcs8(algorithm, key.as_ref(), &random).expect("a new key");
        Self { key_id, key }
    }

    pub(crate) fn key_set(&self) -> String {
        let (x, y) = self.key.public_key().as_ref()[1..].split_at(32);
        let key = json!({"kty": "EC", "crv": "P-256", "use": "sig", "kid": self.key_id, "x": encode(x), "y": encode(y)});
        json!({"keys": [{"kty": "oct", "k": "AA"}, key]}).to_string()
    }

    /// Makes a stopped node trust this issuer.
    pub(crate) fn configure(&self, node: &Node) {
        std::fs::write(node.path("keys.json"), self.key_set()).expect("a writable directory");
        let table = format!(
            r#"[sso]
issuer = "{ISSUER}"
client_id = "console"
name_claim = "name"
groups_claim = "groups"
keys_file = "keys.json"
groups = {{ risk = ["review", "watch"], desk = ["lookup"] }}
[api]"#
        );
        node.edit("node.toml", "[api]", &table);
    }

    /// A valid token, but for these claims.
    pub(crate) fn token(&self, claims: &Value) -> String {
        self.sign(&json!({"alg": "ES256", "kid": self.key_id}), claims)
    }

    pub(super) fn sign(&self, header: &Value, changes: &Value) -> String {
        let mut claims = json!({
            "iss": ISSUER, "aud": "console", "sub": "7", "iat": now(), "exp": now() + 3600,
            "name": "李娜", "groups": ["risk", "canteen"],
        });
        for (name, value) in changes.as_object().expect("an object") {
            claims[name] = value.clone();
        }
        let signed = format!(
            "{}.{}",
            encode(header.to_string()),
            encode(claims.to_string())
        );
        let signature = self
            .key
            .sign(&SystemRandom::new(), signed.as_bytes())
            .expect("randomness");
        format!("{signed}.{}", encode(signature))
    }
}

pub(super) fn now() -> i64 {
    jiff::Timestamp::now().as_second()
}

fn encode(bytes: impl AsRef<[u8]>) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(bytes)
}
