//! What destinations receive: `CloudEvents` 1.0 in the structured JSON format.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use bytes::Bytes;
use interlock_client::view::EndedBecause;
use interlock_client::{Error, Measure, v1};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

pub(crate) const CONTENT_TYPE: &str = "application/cloudevents+json; charset=utf-8";
const MEASURE_TYPE: &str = "interlock.customer.measure.v1";
const RESET_TYPE: &str = "interlock.reset.v1";

/// A customer's current measure: the `data` of an event.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Change {
    pub reference: String,
    pub group: String,
    pub measure: Measure,
    pub removed: bool,
    /// Why the previous measure ended, if the node said so.
    #[serde(skip_serializing_if = "Option::is_none", skip_deserializing)]
    pub ended_because: Option<EndedBecause>,
}

/// An encoded event. Every attempt to deliver it sends the same bytes.
#[derive(Debug, Clone)]
pub(crate) struct Event {
    pub id: String,
    pub body: Bytes,
}

#[derive(Serialize)]
struct Envelope<'a> {
    specversion: &'a str,
    id: &'a str,
    source: &'a str,
    r#type: &'a str,
    time: String,
    sequence: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    subject: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    datacontenttype: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    data: Option<&'a Change>,
}

impl Change {
    pub(crate) const fn new(reference: String, group: String, measure: Measure) -> Self {
        Self {
            reference,
            group,
            measure,
            removed: false,
            ended_because: None,
        }
    }

    pub(crate) fn removal(reference: String) -> Self {
        Self {
            removed: true,
            ..Self::new(reference, String::new(), Measure::None)
        }
    }

    /// Reads the body of a measure event, with its sequence number.
    pub(crate) fn decode(body: &[u8]) -> Option<(u64, Self)> {
        #[derive(Deserialize)]
        struct Decoded {
            r#type: String,
            sequence: String,
            data: Change,
        }
        let event: Decoded = serde_json::from_slice(body).ok()?;
        let sequence = event.sequence.parse().ok()?;
        (event.r#type == MEASURE_TYPE).then_some((sequence, event.data))
    }
}

impl TryFrom<v1::CustomerDecision> for Change {
    type Error = Error;

    fn try_from(customer: v1::CustomerDecision) -> Result<Self, Error> {
        if customer.removed {
            return Ok(Self::removal(customer.reference));
        }
        // Reading a newer node's measure as NONE would lift it.
        let measure = u32::try_from(customer.apply)
            .ok()
            .and_then(Measure::from_number);
        let unknown = || format!("unknown measure {}: upgrade the forwarder", customer.apply);
        let measure = measure.ok_or_else(|| Error::InvalidResponse(unknown()))?;
        Ok(Self::new(customer.reference, customer.group, measure))
    }
}

impl Event {
    pub(crate) fn measure(source: &str, sequence: u64, change: &Change) -> Self {
        Self::encode(source, MEASURE_TYPE, sequence, Some(change))
    }

    /// Tells a receiver that every measure with a lower sequence number is obsolete.
    pub(crate) fn reset(source: &str, sequence: u64) -> Self {
        Self::encode(source, RESET_TYPE, sequence, None)
    }

    fn encode(source: &str, r#type: &str, sequence: u64, data: Option<&Change>) -> Self {
        // Forwarders with the same source can pick the same number for different events.
        let content = serde_json::to_vec(&(sequence, data)).expect("the data is valid JSON");
        let id = format!(
            "evt_{}",
            URL_SAFE_NO_PAD.encode(&Sha256::digest(content)[..18])
        );
        let envelope = Envelope {
            specversion: "1.0",
            id: &id,
            source,
            r#type,
            time: format!("{:.6}", jiff::Timestamp::now()),
            // The extension compares sequences as strings.
            sequence: format!("{sequence:020}"),
            subject: data.map(|change| change.reference.as_str()),
            datacontenttype: data.map(|_| "application/json"),
            data,
        };
        let body = serde_json::to_vec(&envelope)
            .expect("the envelope is valid JSON")
            .into();
        Self { id, body }
    }
}

/// The next sequence number. It follows the clock, so that it also grows when the last one was lost.
pub(crate) fn sequence_after(last: u64) -> u64 {
    let now = u64::try_from(jiff::Timestamp::now().as_microsecond()).unwrap_or(0);
    now.max(last.saturating_add(1))
}
