//! Reads the streams of the `Reports` service, and says where their data came from.

use interlock_client::explanation::local_time;
use interlock_client::view::{ReadinessView, member_list, time};
use interlock_client::{Client, Error, Messages, Rpc, Time, v1};
use interlock_i18n::{Message, msg};
use jiff::fmt::temporal::DateTimeParser;
use jiff::tz::TimeZone;
use serde::Serialize;
use tonic::Streaming;

/// The node that an export or report came from, and its state at the time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Source {
    /// The node's member.
    pub member: String,
    /// Its name in the charter.
    pub member_name: String,
    /// The node's time zone, in which CSV and HTML show times: `Asia/Shanghai`, or else `UTC+08:00`.
    pub time_zone: String,
    #[serde(skip)]
    zone: TimeZone,
    /// The node's time when it began.
    pub as_of: Time,
    /// Degraded if the node was so at the start or at the end.
    pub readiness: ReadinessView,
    /// Whether the node has lost data, as after a restore. Exports ignore an acknowledged loss.
    pub data_lost: bool,
    /// Whether the node is in simulated mode.
    pub simulated: bool,
    /// The names of the members that the node has not heard from recently.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub members_unheard: Vec<String>,
    /// The signed-in account, which a printable report names. The caller sets it.
    #[serde(skip)]
    pub account: Option<String>,
}

/// A message of the `Reports` service.
pub(crate) trait Part {
    /// The fields `source` and `last`.
    fn frame(&mut self) -> (Option<v1::ReportSource>, bool);
}

macro_rules! parts {
    ($($message:ident),+) => {$(
        impl Part for v1::$message {
            fn frame(&mut self) -> (Option<v1::ReportSource>, bool) {
                (self.source.take(), self.last)
            }
        }
    )+};
}

parts!(
    ExportResponse,
    ReportPersonResponse,
    ReportMonthResponse,
    ReportResultsResponse
);

/// A response stream that fails unless it is complete.
#[derive(Debug)]
pub(crate) struct Parts<M> {
    pub source: Source,
    messages: Messages<M>,
    is_complete: bool,
}

impl<M: Part> Parts<M> {
    /// Starts a call and reads its first message, which has only the source.
    pub(crate) async fn open(
        client: &Client,
        request: &impl Rpc<Response = Streaming<M>>,
    ) -> Result<Self, Error> {
        let mut messages = client.stream(request).await?;
        let source = messages.next().await?.and_then(|mut first| first.frame().0);
        let source = required(source, "source")?.try_into()?;
        Ok(Self {
            source,
            messages,
            is_complete: false,
        })
    }

    pub(crate) async fn next(&mut self) -> Result<Option<M>, Error> {
        if self.is_complete {
            return Ok(None);
        }

        // A fast node always has a message ready, and the caller could never be interrupted.
        tokio::task::yield_now().await;
        let mut part = required(self.messages.next().await?, "last message")?;
        let (source, is_complete) = part.frame();
        self.is_complete = is_complete;

        self.source.data_lost |= source.as_ref().is_some_and(|later| later.data_lost);
        if self.source.readiness.ready
            && let Some(later) = source
        {
            self.source.readiness = Source::try_from(later)?.readiness;
        }
        Ok(Some(part))
    }
}

impl Source {
    /// The warning for a report on today's measures, if members' latest reports may be missing. A degraded
    /// node has its own warning.
    pub fn unheard(&self) -> Option<Message> {
        let names = member_list(&self.members_unheard).filter(|_| self.readiness.ready)?;
        Some(msg!(ui_members_out_of_contact, names))
    }

    /// The node's time zone.
    pub const fn zone(&self) -> &TimeZone {
        &self.zone
    }

    /// A time in the node's time zone, in a `strftime` format.
    pub(crate) fn local(&self, at: Time, format: &str) -> String {
        local_time(at, &self.zone, format)
    }
}

impl TryFrom<v1::ReportSource> for Source {
    type Error = Error;

    fn try_from(source: v1::ReportSource) -> Result<Self, Error> {
        let unknown = || format!("the node's time zone {:?} is unknown", source.time_zone);
        Ok(Self {
            zone: zone(&source.time_zone).ok_or_else(|| Error::InvalidResponse(unknown()))?,
            time_zone: source.time_zone,
            as_of: required(time(source.as_of), "time")?,
            readiness: required(source.readiness, "readiness")?.into(),
            member: source.member,
            member_name: source.member_name,
            data_lost: source.data_lost,
            simulated: source.simulated,
            members_unheard: source.members_unheard,
            account: None,
        })
    }
}

/// A part of the response that the API promises.
pub(crate) fn required<T>(value: Option<T>, what: &str) -> Result<T, Error> {
    value.ok_or_else(|| Error::InvalidResponse(format!("the node's response has no {what}")))
}

fn zone(name: &str) -> Option<TimeZone> {
    let offset = name.strip_prefix("UTC").filter(|offset| !offset.is_empty());
    DateTimeParser::new()
        .parse_time_zone(offset.unwrap_or(name))
        .ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_zone_is_a_name_or_an_offset() {
        let hours =
            |name| Some(zone(name)?.to_offset(jiff::Timestamp::UNIX_EPOCH).seconds() / 3_600);
        let names = [
            "Asia/Shanghai",
            "UTC+08:00",
            "UTC-05:00",
            "UTC",
            "Mars/Olympus",
        ];
        assert_eq!(
            names.map(hours),
            [Some(8), Some(8), Some(-5), Some(0), None]
        );
    }
}
