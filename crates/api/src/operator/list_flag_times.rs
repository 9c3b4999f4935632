//! `ListFlagTimes`: when each flag was raised. The store is read in parts, each sent before the
//! next is read, so that neither a large store nor a slow client costs the node memory or delays
//! the writer.

use interlock_engine::ledger::{Column, Result, Row};
use interlock_record::{Statement, SubjectTag};
use interlock_wire::{timestamp, v1};
use tonic::Status;

use crate::queries::journal_stream::{MessageSender, Messages, send_message, stream};
use crate::{ReadContext, SubjectScan, read_for_stream, shutting_down};

/// How many messages are queued for a client.
const MAX_WAITING: usize = 4;
/// How many subjects' evidence is read at once.
const SUBJECTS_AT_ONCE: usize = 64;
/// How many flags are in one message, at most: about 90 KiB of them.
const MAX_FLAGS: usize = 1_000;

/// The issuers, then every flag.
pub(super) fn list_flag_times(
    context: &ReadContext,
    issuers: Vec<v1::Issuer>,
) -> Messages<v1::ListFlagTimesResponse> {
    let context = context.clone();
    stream(MAX_WAITING, async move |sender| {
        tokio::select! {
            sent = send_flags(&context, issuers, &sender) => sent.err(),
            () = context.shutdown.cancelled() => Some(shutting_down()),
        }
    })
}

async fn send_flags(
    context: &ReadContext,
    issuers: Vec<v1::Issuer>,
    sender: &MessageSender<v1::ListFlagTimesResponse>,
) -> Result<(), Status> {
    let first = v1::ListFlagTimesResponse {
        issuers,
        flags: Vec::new(),
    };
    send_message(sender, first).await?;

    let mut scan = SubjectScan::new(&context.store, Column::Evidence, SUBJECTS_AT_ONCE);
    loop {
        let context = context.clone();
        let flags;
        (scan, flags) = read_for_stream(move || {
            let rows = scan.next()?;
            let flags = rows.map(|rows| flags_on(&context, &rows)).transpose()?;
            Ok((scan, flags))
        })
        .await?;
        let Some(flags) = flags else { return Ok(()) };

        for message in messages(flags) {
            send_message(sender, message).await?;
        }
    }
}

fn messages(mut flags: Vec<v1::FlagTime>) -> Vec<v1::ListFlagTimesResponse> {
    let mut messages = Vec::new();
    while !flags.is_empty() {
        let rest = flags.split_off(flags.len().min(MAX_FLAGS));
        messages.push(v1::ListFlagTimesResponse {
            issuers: Vec::new(),
            flags,
        });
        flags = rest;
    }
    messages
}

/// The flags on the subjects whose evidence is in these rows.
fn flags_on(context: &ReadContext, rows: &[Row]) -> Result<Vec<v1::FlagTime>> {
    let mut flags = Vec::new();
    for subject in rows
        .iter()
        .filter_map(|(key, _)| SubjectTag::from_slice(key))
    {
        for placed in context.evidence_on(subject)?.statements {
            if let Statement::Flag(flag) = placed.statement {
                flags.push(v1::FlagTime {
                    issuer: placed.position.member.to_string(),
                    time: Some(timestamp(placed.position.time)),
                    subject: subject.to_vec(),
                    echo: !flag.derived_from.is_empty(),
                });
            }
        }
    }
    Ok(flags)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_has_so_many_flags_at_most() {
        for (flags, expected) in [
            (0, vec![]),
            (1, vec![1]),
            (MAX_FLAGS, vec![MAX_FLAGS]),
            (MAX_FLAGS + 1, vec![MAX_FLAGS, 1]),
        ] {
            let messages = messages(vec![v1::FlagTime::default(); flags]);
            let sizes: Vec<usize> = messages.iter().map(|message| message.flags.len()).collect();
            assert_eq!(sizes, expected);
        }
    }
}
