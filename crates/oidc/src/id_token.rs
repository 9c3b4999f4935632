//! Parses and verifies ID tokens. Times are in seconds since the Unix epoch.

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde::Deserialize;
use serde::de::{DeserializeOwned, IgnoredAny};
use serde_json::Value;

use crate::{Error, KeySet};

/// A token is refused at this age, however long the provider made it valid.
const MAX_AGE_SECS: i64 = 5 * 60;
/// How far the provider's clock may be ahead.
const MAX_SKEW_SECS: i64 = 30;

/// An ID token that has not been verified.
pub struct IdToken<'a> {
    header: Header,
    payload: &'a str,
    signed: &'a str,
    signature: Vec<u8>,
}

/// What a verified ID token says.
#[derive(Debug)]
pub struct Identity {
    /// The provider's permanent id of the account.
    pub subject: String,
    /// When the token expires or becomes too old.
    pub valid_until: i64,
    claims: Value,
}

#[derive(Deserialize)]
struct Header {
    alg: String,
    kid: Option<String>,
    typ: Option<String>,
    crit: Option<IgnoredAny>,
}

#[derive(Deserialize)]
pub(crate) struct Claims {
    iss: String,
    aud: Value,
    azp: Option<String>,
    exp: i64,
    nbf: Option<i64>,
    pub sub: String,
    pub iat: i64,
    pub auth_time: Option<i64>,
    pub nonce: Option<String>,
}

impl<'a> IdToken<'a> {
    /// Splits a token into its parts.
    ///
    /// # Errors
    /// [`Error::InvalidToken`] unless it is a JSON Web Token with an RS256 or ES256 signature.
    pub fn parse(text: &'a str) -> Result<Self, Error> {
        let (signed, signature) = text.rsplit_once('.').ok_or_else(malformed)?;
        let (header, payload) = signed.split_once('.').ok_or_else(malformed)?;
        let header: Header = serde_json::from_slice(&decode(header)?).map_err(|_| malformed())?;
        if !matches!(&*header.alg, "RS256" | "ES256") {
            return Err(Error::invalid_token("expected the algorithm RS256 or ES256"));
        }
        // Access and logout tokens may have the same key, issuer and audience.
        let is_plain = header.typ.as_ref().is_none_or(|it| it.eq_ignore_ascii_case("JWT"));
        if !is_plain || header.crit.is_some() {
            return Err(Error::invalid_token("expected the type JWT, without critical extensions"));
        }
        Ok(Self { header, payload, signed, signature: decode(signature)? })
    }

    /// Whether the key that it names is in the set. If not, the provider may have a new key.
    pub fn has_key_in(&self, keys: &KeySet) -> bool {
        keys.matching(self.header.kid.as_deref()).next().is_some()
    }

    /// Checks the signature, and then the issuer, the audience and the age.
    ///
    /// # Errors
    /// [`Error::InvalidToken`], with the check that failed.
    pub fn verify(
        &self,
        keys: &KeySet,
        issuer: &str,
        client_id: &str,
        now: i64,
    ) -> Result<Identity, Error> {
        let is_signed = keys.matching(self.header.kid.as_deref()).any(|key| {
            key.algorithm() == self.header.alg
                && key.has_signed(self.signed.as_bytes(), &self.signature)
        });
        if !is_signed {
            return Err(Error::invalid_token("it is not signed by a known key of the provider"));
        }
        let claims: Claims = self.unverified_claims()?;
        let valid_until = claims.valid_until();
        let why = if claims.iss != issuer {
            format!("expected the issuer {issuer:?}, got {:?}", claims.iss)
        } else if !claims.is_for(client_id) {
            format!("its audience or authorised party is not {client_id:?}")
        } else if claims.iat.max(claims.nbf.unwrap_or(i64::MIN)) > now + MAX_SKEW_SECS {
            "it is dated in the future: check the clocks".to_owned()
        } else if now >= valid_until {
            format!("it has expired, or is older than {MAX_AGE_SECS} seconds")
        } else {
            return Ok(Identity {
                subject: claims.sub,
                valid_until,
                claims: self.unverified_claims()?,
            });
        };
        Err(Error::InvalidToken(why))
    }

    pub(crate) fn unverified_claims<T: DeserializeOwned>(&self) -> Result<T, Error> {
        serde_json::from_slice(&decode(self.payload)?)
            .map_err(|error| Error::InvalidToken(error.to_string()))
    }
}

impl Identity {
    /// A claim's value, if it is a string.
    pub fn text(&self, claim: &str) -> Option<&str> {
        self.claims[claim].as_str()
    }

    /// The values of a claim that is a string or a list of strings.
    pub fn texts(&self, claim: &str) -> Vec<&str> {
        texts(&self.claims[claim])
    }
}

impl Claims {
    pub(crate) fn valid_until(&self) -> i64 {
        self.exp.min(self.iat.saturating_add(MAX_AGE_SECS))
    }

    /// A token with several audiences must also have been issued to this client.
    fn is_for(&self, client_id: &str) -> bool {
        let audiences = texts(&self.aud);
        audiences.contains(&client_id)
            && self.azp.as_ref().map_or(audiences.len() == 1, |party| party == client_id)
    }
}

fn texts(value: &Value) -> Vec<&str> {
    let values = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
    values.iter().filter_map(Value::as_str).collect()
}

fn decode(part: &str) -> Result<Vec<u8>, Error> {
    BASE64_URL_SAFE_NO_PAD.decode(part).map_err(|_| malformed())
}

fn malformed() -> Error {
    Error::invalid_token("expected a signed JSON Web Token")
}
