//! Parses and verifies ID tokens. Times are in seconds since the Unix epoch.

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde::Deserialize;
use serde::de::{DeserializeOwned, IgnoredAny};
use serde_json::Value;

use crate::{Error, KeySet, secure_url};

/// A token is refused at this age, however long the provider made it valid.
const MAX_AGE_SECS: i64 = 5 * 60;
/// How far the provider's clock may be ahead.
const MAX_SKEW_SECS: i64 = 30;

/// The hosts of Microsoft Entra ID's issuers in its global, Chinese and US government clouds.
const ENTRA_HOSTS: [&str; 6] = [
    "login.microsoftonline.com",
    "sts.windows.net",
    "login.partner.microsoftonline.cn",
    "login.chinacloudapi.cn",
    "sts.chinacloudapi.cn",
    "login.microsoftonline.us",
];
const ENTRA_BACKDATING_SECS: u32 = 5 * 60;

/// How far this issuer is known to date its tokens back.
pub fn known_backdating_secs(issuer: &str) -> u32 {
    let is_entra = secure_url(issuer).is_ok_and(|url| {
        url.host_str()
            .is_some_and(|host| ENTRA_HOSTS.contains(&host))
    });
    if is_entra { ENTRA_BACKDATING_SECS } else { 0 }
}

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
        let header: Header = decode_object(header).map_err(|_| malformed())?;
        if !matches!(&*header.alg, "RS256" | "ES256") {
            return Err(Error::invalid_token(
                "expected the algorithm RS256 or ES256",
            ));
        }
        // Access and logout tokens may have the same key, issuer and audience.
        let is_plain = header
            .typ
            .as_ref()
            .is_none_or(|it| it.eq_ignore_ascii_case("JWT"));
        if !is_plain || header.crit.is_some() {
            return Err(Error::invalid_token(
                "expected the type JWT, without critical extensions",
            ));
        }
        Ok(Self {
            header,
            payload,
            signed,
            signature: decode(signature)?,
        })
    }

    /// Whether the key that it names is in the set. If not, the provider may have a new key.
    pub fn has_key_in(&self, keys: &KeySet) -> bool {
        keys.matching(self.header.kid.as_deref()).next().is_some()
    }

    /// Checks the signature, and then the issuer, the audience and the age. The age counts from
    /// `backdating_secs` after the time of issue that the token states.
    ///
    /// # Errors
    /// [`Error::InvalidToken`], with the check that failed.
    pub fn verify(
        &self,
        keys: &KeySet,
        issuer: &str,
        client_id: &str,
        backdating_secs: u32,
        now: i64,
    ) -> Result<Identity, Error> {
        let is_signed = keys.matching(self.header.kid.as_deref()).any(|key| {
            key.algorithm() == self.header.alg
                && key.has_signed(self.signed.as_bytes(), &self.signature)
        });
        if !is_signed {
            return Err(Error::invalid_token(
                "it is not signed by a known key of the provider",
            ));
        }

        let claims: Claims = self.unverified_claims()?;
        let valid_until = claims.valid_until(backdating_secs);
        let why = if claims.iss != issuer {
            format!("expected the issuer {issuer:?}, got {:?}", claims.iss)
        } else if !claims.is_for(client_id) {
            format!("its audience or authorised party is not {client_id:?}")
        } else if claims.iat.max(claims.nbf.unwrap_or(i64::MIN)) > now + MAX_SKEW_SECS {
            "it is dated in the future: check the clocks".to_owned()
        } else if now >= valid_until {
            let max_age = MAX_AGE_SECS + i64::from(backdating_secs);
            format!("it has expired, or is older than {max_age} seconds")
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
        decode_object(self.payload)
    }
}

impl Identity {
    /// A claim's value, if it is a string. `claim` is a name, or a path such as `account.name`.
    pub fn text(&self, claim: &str) -> Option<&str> {
        find(&self.claims, claim)?.as_str()
    }

    /// The values of a claim that is a string or a list of strings.
    pub fn texts(&self, claim: &str) -> Vec<&str> {
        find(&self.claims, claim).map_or_default(texts)
    }

    /// Whether the provider says that it left this claim out, as Entra does with over 200 groups.
    pub fn is_withheld(&self, claim: &str) -> bool {
        self.claims["_claim_names"].get(claim).is_some()
    }
}

impl Claims {
    pub(crate) fn valid_until(&self, backdating_secs: u32) -> i64 {
        self.exp.min(
            self.iat
                .saturating_add(MAX_AGE_SECS + i64::from(backdating_secs)),
        )
    }

    /// A token with several audiences must also have been issued to this client.
    fn is_for(&self, client_id: &str) -> bool {
        let audiences = texts(&self.aud);
        audiences.contains(&client_id)
            && self
                .azp
                .as_ref()
                .map_or(audiences.len() == 1, |party| party == client_id)
    }
}

/// Follows a path of names that are separated by dots. A name may contain dots itself, as a URL does,
/// and the longest one wins.
fn find<'a>(claims: &'a Value, path: &str) -> Option<&'a Value> {
    claims.get(path).or_else(|| {
        path.rmatch_indices('.')
            .find_map(|(at, _)| find(claims.get(&path[..at])?, &path[at + 1..]))
    })
}

fn texts(value: &Value) -> Vec<&str> {
    let values = value
        .as_array()
        .map_or(std::slice::from_ref(value), Vec::as_slice);
    values.iter().filter_map(Value::as_str).collect()
}

fn decode_object<T: DeserializeOwned>(part: &str) -> Result<T, Error> {
    let json = decode(part)?;
    // Serde would also read a struct from an array.
    if !json.trim_ascii_start().starts_with(b"{") {
        return Err(malformed());
    }
    serde_json::from_slice(&json).map_err(|error| Error::InvalidToken(error.to_string()))
}

fn decode(part: &str) -> Result<Vec<u8>, Error> {
    BASE64_URL_SAFE_NO_PAD.decode(part).map_err(|_| malformed())
}

fn malformed() -> Error {
    Error::invalid_token("expected a signed JSON Web Token")
}
