//! Symmetric signatures as specified by Standard Webhooks (<https://www.standardwebhooks.com>).

use std::ops::RangeInclusive;

use anyhow::{Context as _, Result};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use hmac::{Hmac, KeyInit as _, Mac as _};
use sha2::Sha256;

use crate::event::Event;

const SECRET_BYTES: RangeInclusive<usize> = 24..=64;

/// Signs with every configured secret, so that they can be rotated without downtime.
#[derive(Clone)]
pub(super) struct Signer(Vec<Hmac<Sha256>>);

impl Signer {
    /// Reads one secret per line.
    pub(super) fn parse(text: &str) -> Result<Self> {
        let lines = (1..)
            .zip(text.lines().map(str::trim))
            .filter(|(_, line)| !line.is_empty());
        let keys = lines.map(|(number, line): (u32, &str)| {
            line.strip_prefix("whsec_")
                .and_then(|encoded| STANDARD.decode(encoded).ok())
                .filter(|key| SECRET_BYTES.contains(&key.len()))
                .and_then(|key| Hmac::new_from_slice(&key).ok())
                .with_context(|| {
                    format!("line {number}: expected whsec_ and 24 to 64 bytes in base64")
                })
        });
        keys.collect::<Result<_>>().map(Self)
    }

    /// The value of the `webhook-signature` header.
    pub(super) fn sign(&self, event: &Event, timestamp: i64) -> String {
        let prefix = format!("{}.{timestamp}.", event.id);
        let signatures = self.0.iter().map(|key| {
            let mac = key
                .clone()
                .chain_update(&prefix)
                .chain_update(&event.body)
                .finalize();
            format!("v1,{}", STANDARD.encode(mac.into_bytes()))
        });
        signatures.collect::<Vec<_>>().join(" ")
    }
}
