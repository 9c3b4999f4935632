//! Who flagged whom when, from a node or from a file of events.

use std::collections::BTreeMap;
use std::path::Path;

use interlock_admin::exit::{Exit, Failure};
use interlock_client::Client;
use interlock_sim::events::{Events, Op, Purpose, Reading};
use interlock_sim::independence::Observed;
use interlock_sim::plain::SAID;
use interlock_tables::Zone;
use interlock_wire::v1;

use crate::event_file;

/// The most flags that are looked at; they are all kept in memory.
const MAX_FLAGS: u64 = 20_000_000;

/// What was seen.
#[derive(Debug, Default)]
pub(super) struct Seen {
    /// First flags that are no echoes.
    pub observed: Observed,
    /// How many flags each issuer raised.
    pub counts: BTreeMap<String, Count>,
}

/// How many flags an issuer raised.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Count {
    /// Echoes included.
    pub flags: u64,
    /// Those that say themselves that they were derived from others.
    pub echoes: u64,
}

impl Seen {
    pub(super) fn of_events(events: &Events) -> Self {
        let mut seen = Self::default();
        for (issuer, events) in events {
            let count = seen.counts.entry(issuer.clone()).or_default();
            for event in events.iter().filter(|event| event.op == Op::Add) {
                count.flags += 1;
                seen.observed
                    .flag(issuer, event.subject.as_bytes(), event.at, event.batch);
            }
        }
        seen
    }

    /// Asks a node; also gives what the charter says of its members.
    ///
    /// # Errors
    /// When the node refuses or is gone, or knows more flags than are looked at.
    pub(super) async fn of_node(node: &Client) -> Result<(Self, Vec<v1::Issuer>), Failure> {
        let request = v1::ListFlagTimesRequest {};
        let mut stream = node.stream(&request).await?;
        let mut seen = Self::default();
        let mut issuers = Vec::new();
        let mut flags = 0;
        while let Some(message) = stream.next().await? {
            issuers.extend(message.issuers);
            flags += message.flags.len() as u64;
            if flags > MAX_FLAGS {
                let message = format!(
                    "the node has more flags than the {MAX_FLAGS} that this command can analyse"
                );
                return Err(Failure::new(Exit::Failed, message));
            }
            message.flags.iter().for_each(|flag| seen.add(flag));
        }
        Ok((seen, issuers))
    }

    fn add(&mut self, flag: &v1::FlagTime) {
        let count = self.counts.entry(flag.issuer.clone()).or_default();
        count.flags += 1;
        if flag.echo {
            count.echoes += 1;
        } else if let Some(at) = flag.time.and_then(|at| interlock_wire::time(&at).ok()) {
            self.observed.flag(&flag.issuer, &flag.subject, at, 1);
        }
    }
}

/// Reads a file of events.
///
/// # Errors
/// With file and line for the first event that is not understood.
pub(super) fn read(path: &Path) -> anyhow::Result<Events> {
    // What flags say plays no part.
    Ok(event_file::read(
        path,
        &Reading {
            said: SAID,
            zone: &Zone::UTC,
            purpose: Purpose::LookingAt,
        },
    )?
    .events)
}

#[cfg(test)]
mod tests {
    use interlock_sim::independence::Report;

    use super::*;

    #[test]
    fn echoes_are_counted_and_are_no_evidence() {
        let mut seen = Seen::default();
        for (issuer, echo) in [("acme", false), ("acme", true), ("bolt", true)] {
            let time = Some(interlock_wire::timestamp(interlock_record::Time::MIN));
            seen.add(&v1::FlagTime {
                issuer: issuer.to_owned(),
                time,
                subject: vec![1],
                echo,
            });
        }
        assert_eq!(
            seen.counts["acme"],
            Count {
                flags: 2,
                echoes: 1
            }
        );
        assert_eq!(
            seen.counts["bolt"],
            Count {
                flags: 1,
                echoes: 1
            }
        );
        let members = Report::of(&seen.observed).members;
        assert_eq!(
            members
                .iter()
                .map(|one| one.issuer.as_str())
                .collect::<Vec<_>>(),
            ["acme"]
        );
    }
}
