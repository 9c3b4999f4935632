//! The provider's signing keys, from a JSON Web Key Set (RFC 7517).

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use ring::signature::{
    ECDSA_P256_SHA256_FIXED, RSA_PKCS1_2048_8192_SHA256, RsaPublicKeyComponents, UnparsedPublicKey,
};
use serde::Deserialize;
use serde_json::Value;

use crate::Error;

/// Public keys for RS256 and ES256.
#[derive(Debug, Default)]
pub struct KeySet(Vec<(Option<String>, Key)>);

/// A key has exactly one algorithm, so a token cannot choose how it is verified.
#[derive(Debug)]
pub(crate) enum Key {
    Rs256(RsaPublicKeyComponents<Vec<u8>>),
    /// An uncompressed point.
    Es256(Vec<u8>),
}

impl KeySet {
    /// Reads a key set. As the RFC asks, it skips keys of other types and for other uses.
    ///
    /// # Errors
    /// [`Error::Unusable`] if it is not a key set.
    pub fn parse(json: &[u8]) -> Result<Self, Error> {
        #[derive(Deserialize)]
        struct Document {
            keys: Vec<Value>,
        }
        let Document { keys } = serde_json::from_slice(json)
            .map_err(|error| Error::Unusable(format!("expected a JSON Web Key Set: {error}")))?;
        let entry = |jwk: &Value| Some((jwk["kid"].as_str().map(str::to_owned), Key::new(jwk)?));
        Ok(Self(keys.iter().filter_map(entry).collect()))
    }

    /// Whether it has no usable key.
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The keys with this id, or all keys for a token that names none.
    pub(crate) fn matching(&self, id: Option<&str>) -> impl Iterator<Item = &Key> {
        self.0
            .iter()
            .filter(move |(own, _)| id.is_none() || own.as_deref() == id)
            .map(|it| &it.1)
    }
}

impl Key {
    fn new(jwk: &Value) -> Option<Self> {
        let bytes = |name: &str| {
            BASE64_URL_SAFE_NO_PAD
                .decode(jwk[name].as_str()?.trim_end_matches('='))
                .ok()
        };
        // Some providers publish a sign byte, which ring refuses.
        let integer = |name| {
            Some(
                bytes(name)?
                    .into_iter()
                    .skip_while(|byte| *byte == 0)
                    .collect(),
            )
        };
        let key = match (jwk["kty"].as_str()?, jwk["crv"].as_str()) {
            ("RSA", _) => Self::Rs256(RsaPublicKeyComponents {
                n: integer("n")?,
                e: integer("e")?,
            }),
            ("EC", Some("P-256")) => Self::Es256([vec![4], bytes("x")?, bytes("y")?].concat()),
            _ => return None,
        };
        let allows = |name: &str, value: &str| jwk[name].is_null() || jwk[name] == value;
        (allows("use", "sig") && allows("alg", key.algorithm())).then_some(key)
    }

    pub(crate) const fn algorithm(&self) -> &'static str {
        match self {
            Self::Rs256(_) => "RS256",
            Self::Es256(_) => "ES256",
        }
    }

    pub(crate) fn has_signed(&self, message: &[u8], signature: &[u8]) -> bool {
        let verified = match self {
            Self::Rs256(key) => key.verify(&RSA_PKCS1_2048_8192_SHA256, message, signature),
            Self::Es256(point) => {
                UnparsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, point).verify(message, signature)
            }
        };
        verified.is_ok()
    }
}
